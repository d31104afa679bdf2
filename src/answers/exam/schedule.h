#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "answers/trust/reliability.h"
#include "answers/votes/asked.h"

namespace murmur::moa {

/// Returns the topic of the next question for `members[index]`, or nothing if it needs none now.
///
/// Every member answers one round of each of the `topics`. After that, one member with each
/// model goes on while its order against another model is unclear. It waits for that model if it is
/// ahead, so that both have answered the same questions when their order becomes clear.
[[nodiscard]] std::optional<Topic> next_exam_topic(const Reliability& reliability,
                                                   std::span<const Source> members,
                                                   std::size_t index,
                                                   std::span<const Topic> topics);

/// Returns whether `members[index]` needs no more questions, even when the others have caught up.
[[nodiscard]] bool is_exam_over(const Reliability& reliability, std::span<const Source> members,
                                std::size_t index, std::span<const Topic> topics);

/// A question that shows whether thinking helps a model.
struct ThinkingTrial {
  Topic topic;
  bool thinks = false;
};
/// Returns the next one for `members[index]`, whose model can think; nothing if it needs none. One
/// member with that model answers the same first questions without thoughts and with them.
[[nodiscard]] std::optional<ThinkingTrial> next_thinking_trial(const Reliability& reliability,
                                                               std::span<const Source> members,
                                                               std::size_t index);

}  // namespace murmur::moa
