#pragma once

#include <string>
#include <string_view>

#include "answers/votes/asked.h"
#include "answers/votes/notation.h"

namespace murmur::moa {

/// All that decides how the text of one answer is read.
struct Setting {
  Asked asked;  ///< its words have plain numerals
  Notation notation;

  [[nodiscard]] bool is_english() const { return notation.tongue == Tongue::English; }
};

/// Returns the setting for a text. Its decimal sign is the one that the text shows, else the one
/// that the question shows, else the point. It stays unknown in scripts whose languages use both.
[[nodiscard]] Setting setting_for(std::string_view text, const Asked& asked);

/// Returns a text as plain_with_case() does, with plain numerals and Latin labels.
[[nodiscard]] std::string as_read(std::string_view text, const Setting& setting);

/// Returns a text without the thoughts between `<think>` tags, which some servers leave in it.
[[nodiscard]] std::string_view without_thoughts(std::string_view text);

}  // namespace murmur::moa
