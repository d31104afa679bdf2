#pragma once

#include <cstddef>
#include <string_view>

#include "answers/prompt/generation.h"

namespace murmur::prompt {

/// Returns about how many tokens a UTF-8 text has, for use where no tokenizer can be asked. A token
/// is taken to be four Latin letters, two digits or signs, two letters of another alphabet, or one
/// Chinese character. Tokenizers differ from this by a factor of two or more, in both directions.
[[nodiscard]] std::size_t estimated_tokens(std::string_view text);

/// The tokens that chat templates put around a message, roughly.
inline constexpr std::size_t kTokensAroundMessage = 5;

/// Does the same for the messages of a conversation, in a chat template.
[[nodiscard]] std::size_t estimated_tokens(const Conversation& conversation);

/// After so many tokens, attention usually halves the speed of reading.
inline constexpr double kHalfSpeedAt = 6000;

/// Returns the work of reading a prompt, in tokens of a short one, at which speeds are measured.
[[nodiscard]] inline double reading_work(double tokens) {
  const double deep = tokens > 1000 ? tokens - 1000 : 0;
  return tokens + (deep * deep / (2 * kHalfSpeedAt));
}

}  // namespace murmur::prompt
