#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "answers/document/document.h"

// Sentences and words in any script, by ICU. All functions require UTF-8.
namespace murmur::document {

/// Returns the sentences, without the white space around them. A line break ends a sentence only if
/// the next line does not go on in lower case.
[[nodiscard]] std::vector<Span> sentences_in(std::string_view text);

/// Returns the words and numbers. Scripts without spaces are split by a dictionary.
[[nodiscard]] std::vector<Span> words_in(std::string_view text);

/// Returns the smallest pieces that can be searched for: words without the punctuation within them,
/// as in "cfg.timeout", "17,2024" and "Anna's", and single ideographs. Decimals stay whole.
[[nodiscard]] std::vector<Span> atoms_in(std::string_view text);

/// Returns the text in the form in which it is compared: without case and compatibility forms.
[[nodiscard]] std::string comparable(std::string_view text);

/// Returns the terms under which a text is indexed and searched, in order and with repetitions.
[[nodiscard]] std::vector<Term> terms_in(std::string_view text);

}  // namespace murmur::document
