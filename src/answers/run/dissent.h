#pragma once

#include <optional>
#include <span>

#include "answers/run/task.h"
#include "answers/votes/asked.h"
#include "base/sentence.h"

namespace murmur::moa {

/// Returns a remark that names the members whose final answer differs from that of `answer`, or
/// nothing if there is none or the question is open. `generations` are in the order of their
/// layers. A member's last layer with a final answer counts; it agrees if any text there does.
[[nodiscard]] std::optional<Sentence> dissent_from(const TaskState& answer,
                                                   std::span<const TaskPtr> generations,
                                                   const Asked& asked);

}  // namespace murmur::moa
