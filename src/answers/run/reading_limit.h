#pragma once

#include "answers/prompt/token_estimate.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// Returns how long a slow device reads the task's prompt. Many engines show nothing meanwhile.
/// It is 0 if the plan has a short layer deadline, which means a hurry.
[[nodiscard]] inline Duration reading_limit(const Plan& plan, const Task& task) {
  constexpr double kSlowTokensPerS = 4;
  if (plan.layer_deadline < Plan().layer_deadline || !task.prompt.conversation) { return {}; }
  const auto tokens = static_cast<double>(prompt::estimated_tokens(*task.prompt.conversation));
  return from_seconds(prompt::reading_work(tokens) / kSlowTokensPerS);
}

}  // namespace murmur::moa
