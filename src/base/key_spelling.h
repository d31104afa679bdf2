#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "base/text.h"

namespace murmur {

/// Returns the text with its ASCII letters in lower case.
[[nodiscard]] inline std::string lowered(std::string_view text) {
  std::string small(text);
  for (char& c : small) {
    if (c >= 'A' && c <= 'Z') { c = static_cast<char>(c - 'A' + 'a'); }
  }
  return small;
}

/// Returns whether `tagged` is Ollama's way to write a model's name, with the size after a colon:
/// "qwen3.5:4b" for "Qwen3.5-4B", or "llama3.2:1b" for "llama-3.2-1b-instruct".
[[nodiscard]] inline bool is_tag_for(std::string_view tagged, std::string_view name) {
  const auto plain = [](std::string_view it) {  // gives "llama3.2-1b-"
    std::string parts = lowered(it) + '-';
    std::ranges::replace(parts, ':', '-');
    const std::size_t hyphen = parts.find('-');
    return parts.find_first_of("0123456789") == hyphen + 1 ? parts.erase(hyphen, 1) : parts;
  };
  const std::string wanted = plain(tagged);
  std::string whole = plain(name);
  // A tag may leave out that the model is tuned for chats, and the size of its active experts.
  for (const std::string_view part : {"-instruct-", "-it-", "-a3b-"}) {
    const std::size_t at = std::min(whole.find(part), whole.size());
    if (wanted.find(part) == std::string::npos) { whole.erase(at, part.size() - 1); }
  }
  return tagged.find(':') != std::string_view::npos && whole == wanted;
}

/// Returns whether two keys in a file are the same, apart from capitals, spaces around them, and
/// "_" for "-".
[[nodiscard]] inline bool is_same_key(std::string_view one, std::string_view other) {
  const auto plain = [](char letter) { return letter == '_' ? '-' : letter; };
  return std::ranges::equal(lowered(trimmed(one)), lowered(trimmed(other)), {}, plain, plain);
}

/// Returns the value of a key in a Boost.JSON object, or null. The exact spelling has priority over
/// those that is_same_key() accepts.
template <class Object>
[[nodiscard]] auto value_of_key(const Object& object, std::string_view key)
    -> decltype(object.if_contains(key)) {
  if (const auto* const exact = object.if_contains(key)) { return exact; }
  for (const auto& member : object) {
    if (is_same_key(member.key(), key)) { return &member.value(); }
  }
  return nullptr;
}

}  // namespace murmur
