#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

// The few words whose meaning no shape shows. Numbers and months come from ICU's locales. All
// functions require plain text in lower case.
namespace murmur::moa {

/// The languages in which a word is looked up. English texts need their own: "once" is 11 in
/// Spanish.
enum class Tongue { English, Any };

/// Returns English for a text with English question words or several English particles. Requires
/// the text as words_of() gives it.
[[nodiscard]] Tongue tongue_of(std::string_view words);

/// Returns the value of a word for 0 to 99 or for hundreds. The parts of a word such as
/// "vingt-quatre" must be given as their word_keys(), joined without spaces.
[[nodiscard]] std::optional<unsigned> number_named(std::string_view keys, Tongue tongue);
/// Returns the power of ten for a word such as "million", "mio" or "тысяч"; 0 for other words.
[[nodiscard]] std::size_t power_named(std::string_view word, Tongue tongue);
/// Returns whether a word is the name of a month, or the abbreviation of an English one.
[[nodiscard]] bool names_month(std::string_view word, Tongue tongue);

/// Returns "yes" or "no" for a phrase that is only such a word.
[[nodiscard]] std::optional<std::string> as_yes_or_no(std::string_view phrase);
/// Returns whether a text has a word such as "not".
[[nodiscard]] bool has_denial(std::string_view text);
/// Returns whether a text has a word such as "or".
[[nodiscard]] bool has_alternatives(std::string_view text);

}  // namespace murmur::moa
