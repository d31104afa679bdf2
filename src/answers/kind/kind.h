#pragma once

#include <cstddef>
#include <string_view>

#include "answers/kind/sentence_model.h"
#include "answers/votes/asked.h"

namespace murmur::moa {

/// Returns the kind of answer that a prompt asks for, given how many `options` it lists.
/// Wanted::Option without listed options means yes or no. In doubt, a prompt is open.
[[nodiscard]] Wanted wanted_by(std::string_view prompt, std::size_t options,
                               const SentenceModel& model);

}  // namespace murmur::moa
