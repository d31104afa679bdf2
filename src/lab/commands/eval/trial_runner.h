#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/chat/run_report.h"
#include "base/result.h"
#include "cli/demo/local_nodes.h"
#include "lab/eval/dataset.h"
#include "lab/eval/journal.h"
#include "lab/eval/summary.h"

namespace murmur::study {

/// Sampling options for all questions.
struct TrialSampling {
  std::uint32_t seed = 1;
  double temperature = 0.7;
  std::uint32_t max_tokens = 256;
};

/// Returns how many proposals a run in this setting lacks because a node was late, refused, failed,
/// or was not known to be up.
[[nodiscard]] std::uint64_t missing_proposals(const openai::RunReport& report,
                                              const eval::Setting& setting);

/// Returns whether the journal already has every trial of the design.
[[nodiscard]] bool has_all_trials(const eval::Design& design,
                                  const std::vector<eval::Question>& questions,
                                  const eval::Journal& journal);

/// Runs the design's trials: one at a time on each node, all nodes in parallel or, with
/// `in_turn`, one after the other, so that their times can be recorded. Records each trial
/// before the next one begins; skips those in the journal. Shows the progress on standard error.
/// Fails if a node cannot be reached or cannot work, or if the journal cannot be written. If a node
/// refuses a question, records that and continues.
[[nodiscard]] Result<void> run_trials(cli::CommandContext& command, const cli::LocalNodes& nodes,
                                      const eval::Design& design,
                                      const std::vector<eval::Question>& questions,
                                      const TrialSampling& sampling, eval::Journal& journal,
                                      bool in_turn);

}  // namespace murmur::study
