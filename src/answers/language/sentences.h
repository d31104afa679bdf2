#pragma once

#include <string_view>

// The rules for the end of a sentence and for quotations. sentences_in() splits a text by them.
namespace murmur::document {

/// Returns whether the '.', '!' or '?' with which `rest` begins ends the sentence `before` it. The
/// points of "J. Watson", "Dr. Watson" and "8. Mai" do not. The text may be all in lower case.
[[nodiscard]] bool ends_sentence(std::string_view before, std::string_view rest);

/// Returns whether a text begins like the date "17. April".
[[nodiscard]] bool begins_with_day(std::string_view text);

/// Returns the marks that can close a quotation; none if this character opens none.
[[nodiscard]] std::u32string_view closing_marks(char32_t opening);
/// Returns the last character of a text if it can open a quotation, or else an empty text.
[[nodiscard]] std::string_view opening_mark_at_end(std::string_view text);
[[nodiscard]] bool ends_within_quotation(std::string_view text);
/// Returns the words of the first quotation, or an empty text.
[[nodiscard]] std::string_view quoted_in(std::string_view text);

}  // namespace murmur::document
