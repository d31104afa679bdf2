#pragma once

#include <string>
#include <string_view>

// The names of months, from ICU. A language is a code of language_of().
namespace murmur::document {

struct MonthWord {
  unsigned month = 0;     ///< from 1; 0: the word names none
  bool is_whole = false;  ///< it is no abbreviation
  std::string languages = {};

  [[nodiscard]] bool is_of(std::string_view language) const {
    return languages.find(language) != std::string::npos;
  }
};

[[nodiscard]] const MonthWord& month_word(std::string_view word);
/// Returns the month that a word names in any language, or 0. If the word is from a sentence in
/// `language`, a short one must fit that: the German "Sie" is also a Polish August.
[[nodiscard]] unsigned month_named(std::string_view word, std::string_view language = {});
/// Requires a month from 1 to 12.
[[nodiscard]] std::string name_of_month(unsigned month, std::string_view language);

}  // namespace murmur::document
