#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "cli/ask/question.h"

namespace murmur::cli {

/// A flag of a question that its plan would ignore.
struct UnusedFlag {
  std::string name;                   ///< without dashes: "fan-out"
  std::string why;                    ///< the rest of a sentence that begins with the name
  void (*unset)(Question& question);  ///< leaves its value to the node
};

/// Returns the first such flag. If the question leaves the plan to the node, only the node can
/// tell.
[[nodiscard]] std::optional<UnusedFlag> unused_flag(const Question& question);

/// Refuses a question with such a flag.
[[nodiscard]] Result<void> check_plan_flags(const Question& question);

}  // namespace murmur::cli
