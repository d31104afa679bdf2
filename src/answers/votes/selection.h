#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "answers/prompt/generation.h"

namespace murmur::moa {

/// Returns the proposal that a model's reply names, as an index into `offered`, or nothing if it
/// names none.
///
/// By number, it is the first number in the reply, counted from 1. By text, it is the first
/// proposal with the same text or, if there is none, with the same final answer (final_answer.h).
[[nodiscard]] std::optional<std::size_t> selected_index(std::string_view reply,
                                                        const prompt::Proposals& offered,
                                                        prompt::SelectionMode selection_mode);

}  // namespace murmur::moa
