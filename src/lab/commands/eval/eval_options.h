#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "lab/commands/eval/trial_runner.h"
#include "lab/eval/folder_format.h"
#include "lab/eval/setting.h"

namespace murmur::study {

/// The settings to compare, as the user wrote them.
struct SweepOptions {
  std::vector<moa::Strategy> plans;
  std::string shapes;                        ///< empty: the default ones
  std::vector<std::uint32_t> samples;        ///< likewise
  std::vector<moa::Aggregator> aggregators;  ///< likewise

  /// Combines all of them. The error begins with the flag that is wrong.
  [[nodiscard]] Result<std::vector<eval::Setting>> settings(
      const std::string& usual_shapes, const eval::SettingLimits& limits) const;
};

/// The options of `murmur eval`. Some are only for real nodes, others only for recorded answers;
/// those that cannot apply are refused.
struct EvalOptions {
  SweepOptions sweep;
  TrialSampling sampling;  ///< for recorded answers, only its seed
  std::string folder = "murmur-eval";
  bool json = false;

  // --- With real nodes
  std::string dataset;
  std::uint32_t nodes = 0;
  std::vector<std::string> models;   ///< distributed in turn; empty: the bundled ones
  std::vector<std::string> scripts;  ///< instead of models
  std::vector<eval::Setting> settings;
  std::optional<std::size_t> limit;
  std::uint32_t repeats = 1;
  std::string record;                            ///< file for each model's answers; empty: none
  std::optional<eval::StoredEvaluation> stored;  ///< the evaluation that `folder` already has

  // --- With recorded answers
  std::vector<std::string> recordings;  ///< files; empty: asks real nodes
  std::vector<std::string> exams;       ///< recordings that are the exam; empty: there is none
  std::size_t learn = 100;              ///< questions at the start that do not count
  bool writes_files = false;            ///< a folder was named
};

[[nodiscard]] Result<EvalOptions, cli::Stop> parse_eval(const cli::CommandLine& line);

}  // namespace murmur::study
