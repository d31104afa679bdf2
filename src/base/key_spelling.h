#pragma once

#include <algorithm>
#include <string_view>

#include "base/text.h"

namespace murmur {

/// Returns whether two keys in a file are the same, apart from capitals, spaces around them, and
/// "_" for "-".
[[nodiscard]] constexpr bool is_same_key(std::string_view one, std::string_view other) {
  const auto plain = [](char letter) {
    if (letter >= 'A' && letter <= 'Z') { return static_cast<char>(letter - 'A' + 'a'); }
    return letter == '_' ? '-' : letter;
  };
  return std::ranges::equal(trimmed(one), trimmed(other), {}, plain, plain);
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
