#pragma once

#include <cstdint>
#include <span>

#include "base/result.h"
#include "cli/ask/node_address.h"
#include "cli/terminal/command_context.h"
#include "lab/eval/ruler/ruler_summary.h"

namespace murmur::study {

struct RulerRun {
  const eval::RulerDesign& design;
  std::uint32_t seed = 0;
  std::span<const eval::RulerPassage> passages;
};

/// Asks a node the trials that the journal lacks, one at a time, and records each. A refusal or a
/// failed answer is a result. Fails if the node is gone or cannot count tokens, and on a signal.
[[nodiscard]] Result<void> run_ruler(cli::CommandContext& command, const cli::NodeAddress& node,
                                     const RulerRun& run, eval::RulerJournal& journal);

}  // namespace murmur::study
