#pragma once

#include <functional>
#include <string>
#include <vector>

#include "../together/channel.h"
#include "answers/prompt/job_context.h"
#include "slots.h"

namespace murmur::states {

/// Returns a member's state for a beginning of the request's prompt, or null if none has one that
/// would arrive before this engine has read those tokens. Members see only hashes of the prompt.
[[nodiscard]] StatePtr fetch(Slots& slots, const Summary& request, const prompt::Tickets& holders,
                             const std::function<bool()>& has_hung_up);

/// Answers a member's fetch().
void give(Slots& slots, const together::Channel& channel);

}  // namespace murmur::states
