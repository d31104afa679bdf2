#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "lab/eval/plot.h"
#include "lab/eval/ruler/ruler_journal.h"
#include "lab/eval/ruler/tasks.h"
#include "lab/intervals/interval.h"

namespace murmur::eval {

/// RULER's bar for a length that a model can use: the score of Llama 2 7B at 4,096 tokens.
inline constexpr double kRulerThreshold = 0.856;

/// The trials of an evaluation: every combination of these.
struct RulerDesign {
  std::vector<std::string> systems;
  std::vector<const RulerTask*> tasks;
  std::vector<std::uint32_t> lengths;  ///< ascending
  std::uint32_t samples = 0;
};

/// The results of one system at one length.
struct RulerRow {
  std::uint32_t length = 0;
  Interval score = {};
  std::vector<Interval> by_task = {};  ///< in the design's order
  double seconds = 0;                  ///< the mean of the trials that got an answer
  std::size_t refused = 0;
  std::size_t failed = 0;
};

struct RulerSystem {
  std::string name;
  std::vector<RulerRow> rows = {};
  /// The largest length with a score above kRulerThreshold.
  std::optional<std::uint32_t> effective_length = {};
};

/// Requires all trials of the design.
[[nodiscard]] std::vector<RulerSystem> summarise_ruler(const RulerDesign& design,
                                                       const RulerTrials& trials);

/// Returns "one model" for "local", and otherwise "cluster (PLAN)".
[[nodiscard]] std::string ruler_label(const std::string& system);
[[nodiscard]] Plot ruler_plot(const std::vector<RulerSystem>& systems);

}  // namespace murmur::eval
