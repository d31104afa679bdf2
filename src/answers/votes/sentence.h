#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

// The parts of a text in which an answer may stand. They are found by shape, in plain text.
namespace murmur::moa {

/// Only this many bytes of a sentence are searched for an answer.
inline constexpr std::size_t kSentenceBytesMax = 300;

/// Returns the first sentence or line, without its last sign.
[[nodiscard]] std::string_view first_sentence(std::string_view text);

struct SentenceParts {
  std::string_view subject;
  std::string_view predicate;
};

/// Splits an English sentence at its last "is"; without one, all of it is predicate. An "is" in a
/// relative clause does not count: "a thing that is new".
[[nodiscard]] SentenceParts parts_of(std::string_view sentence);
/// Returns the text behind the last `mark`, or all of it.
[[nodiscard]] std::string_view behind_last(std::string_view text, std::string_view mark);
/// These return the text before and behind `part`, which must be a view of it.
[[nodiscard]] std::string_view text_before(std::string_view text, std::string_view part);
[[nodiscard]] std::string_view text_behind(std::string_view text, std::string_view part);
/// Returns a text without a first sentence such as "Natürlich!", unless that is all of it.
[[nodiscard]] std::string_view without_exclamation(std::string_view text);
[[nodiscard]] std::string_view last_line(std::string_view text);
/// Returns the last line that says something. Skips a closing wish or offer of more help: a line
/// without digits and labels that ends in "!" or "?".
[[nodiscard]] std::string_view closing_line(std::string_view text);
/// Returns whether a text begins with a few words and a colon.
[[nodiscard]] bool begins_with_label(std::string_view text);
/// Returns the unit "万" or "亿" with which a text begins after the end of some markup, or an empty
/// text. It belongs to the number in that markup.
[[nodiscard]] std::string_view myriads_behind(std::string_view text);
/// Returns the value of a closing line such as "Antwort: 42", which may stand in the next line.
/// Returns an empty text if there is none, or if the line only ends a list of such lines.
[[nodiscard]] std::string_view labelled_value(std::string_view text);
/// Returns the first 100 short parts of a text in Markdown that are bold, except for labels such as
/// "**Step 1:**".
[[nodiscard]] std::vector<std::string_view> bold_parts(std::string_view markdown);

}  // namespace murmur::moa
