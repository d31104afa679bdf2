#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "api/chat/chat_request.h"
#include "base/failure.h"
#include "base/say.h"

// A prompt that is too long for the model's context. Libraries and agents recognise this error by
// the words of each API's own server, and then shorten the conversation or choose another model.
namespace murmur::openai {

struct Overflow {
  std::uint64_t prompt_tokens = 0;
  std::uint64_t context_tokens = 0;
};

/// Returns the node's own words for it, which its peers get, too.
[[nodiscard]] Sentence to_message(const Overflow& overflow);
/// Finds the numbers in a message with those words. If it tells of several models, returns those of
/// the largest context.
[[nodiscard]] std::optional<Overflow> overflow_in(std::string_view message);

/// Returns a failure for a client of this API. The message of an overflow begins with the words of
/// that API's own server. Other failures, and those on llama.cpp's own routes, stay as they are.
[[nodiscard]] Failure in_words_of(ApiFormat api_format, Failure failure);

}  // namespace murmur::openai
