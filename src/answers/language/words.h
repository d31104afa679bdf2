#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/document.h"

// Sentences and words in any script, and the script of a text, by ICU. All functions require UTF-8.

namespace murmur::document {

/// Returns the sentences, without the white space around them. A line break ends a sentence only if
/// the next line does not go on in lower case.
[[nodiscard]] std::vector<Span> sentences_in(std::string_view text);

[[nodiscard]] bool has_question_mark(std::string_view request);

/// Returns the words and numbers. Scripts without spaces are split by a dictionary.
[[nodiscard]] std::vector<Span> words_in(std::string_view text);

/// Returns the smallest pieces that can be searched for: words without the punctuation within them,
/// as in "cfg.timeout", "17,2024" and "Anna's", and single ideographs. Decimals stay whole.
[[nodiscard]] std::vector<Span> atoms_in(std::string_view text);

/// Returns the text in the form in which it is compared: without case and compatibility forms.
[[nodiscard]] std::string comparable(std::string_view text);

/// Returns the terms under which a text is indexed and searched, in order and with repetitions.
[[nodiscard]] std::vector<Term> terms_in(std::string_view text);

/// A writing system. Small models differ far more between these than between kinds of questions.
enum class Script { Latin, Chinese, Japanese, Korean, Cyrillic, Arabic, Devanagari, Thai, Other };
inline constexpr std::array kScripts{Script::Latin,      Script::Chinese,  Script::Japanese,
                                     Script::Korean,     Script::Cyrillic, Script::Arabic,
                                     Script::Devanagari, Script::Thai,     Script::Other};

/// Returns "latin", "chinese" and so on.
[[nodiscard]] std::string_view to_string(Script script);

/// Returns the script in which a text is written. Names, formulas and code are in Latin letters in
/// every language, so another script needs only a tenth of the letters. Requires UTF-8.
[[nodiscard]] Script script_of(std::string_view text);

}  // namespace murmur::document
