#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace murmur::openai {

/// Returns whether a chat completion has `"truncation": "auto"`, as in OpenAI's responses: its
/// client prefers forgetting the oldest turns to an error.
[[nodiscard]] bool allows_truncation(std::string_view body);

struct TruncatedChat {
  std::string body;
  bool lost_turns = false;
};

/// Returns a chat completion without the member `truncation`, and without so many of its oldest
/// turns that its texts and tools have at most `bytes_max` bytes. A turn begins with a user
/// message, so a tool call stays with its result. System messages and the last turn always stay.
///
/// Drops about half of `bytes_max` at a time. The following requests of the conversation then begin
/// with the same message, and the engine finds it in its prompt cache. Requires
/// allows_truncation().
[[nodiscard]] TruncatedChat truncated(std::string_view body, std::size_t bytes_max);

}  // namespace murmur::openai
