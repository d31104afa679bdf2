#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "lab/eval/ruler/ruler_summary.h"

namespace murmur::study {

/// The results of `murmur eval --ruler`.
struct RulerReport {
  std::string subject;
  eval::RulerDesign design;
  std::vector<eval::RulerSystem> systems;
};

/// Returns the scores by length and by task, and the effective lengths.
[[nodiscard]] std::string ruler_tables(const RulerReport& report, std::size_t columns);
/// Returns the same as one object; docs/research/evaluation.md lists its members.
[[nodiscard]] std::string ruler_json(const RulerReport& report);

}  // namespace murmur::study
