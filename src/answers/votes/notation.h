#pragma once

#include <string>
#include <string_view>

#include "answers/votes/asked.h"
#include "answers/votes/vocabulary.h"

namespace murmur::moa {

/// The sign before the decimals. It decides whether "1.250" and "1,250" are thousands.
enum class DecimalSign { Unknown, Point, Comma };

/// The conventions by which the numbers of a text are read.
struct Notation {
  Tongue tongue = Tongue::English;
  DecimalSign sign = DecimalSign::Point;
  bool is_japanese = false;
};

/// Returns the sign that the unambiguous numerals of a plain text use, if they all use the same.
[[nodiscard]] DecimalSign decimal_sign_in(std::string_view text);

/// Returns a plain text in which the numerals with digits have a decimal point and no grouping:
/// "1.200,50", "1'200.50" and "1 200,50" become "1200.50", and "3 万 5 千" becomes "35000". Lists,
/// dates and pairs such as "(3,5)" stay as they are.
///
/// If the sign is unknown, "1,250" is 1250 and "1.250" is 1.25, but "1.200" is 1200.
[[nodiscard]] std::string with_plain_numerals(std::string_view text, Notation notation);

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
