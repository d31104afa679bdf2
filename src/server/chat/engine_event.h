#pragma once

#include <string_view>

namespace murmur::http {

// Quick checks of an engine's event, for code that every token passes: finding a key is some ten
// times faster than parsing. A quote inside a JSON string is written \", so a search text that ends
// in `":` matches only keys.

/// Returns whether the event has no choices: the chunk that stream_options.include_usage requests.
[[nodiscard]] bool is_usage_event(std::string_view json);
/// Returns whether it is llama.cpp's progress in reading the prompt, which return_progress
/// requests.
[[nodiscard]] bool is_progress_event(std::string_view json);
/// Returns whether a request's body asks for progress itself.
[[nodiscard]] bool asks_for_progress(std::string_view body);
/// Returns the text after the first member with this name in quotes, at any depth, and unread.
[[nodiscard]] std::string_view text_after(std::string_view json, std::string_view name);

}  // namespace murmur::http
