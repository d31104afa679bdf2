#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "answers/kind/sentence_model.h"
#include "answers/kind/wanted.h"

namespace murmur::moa {

/// Returns the kind of answer that a prompt asks for, given how many `options` it lists.
/// Wanted::Option without listed options means yes or no. In doubt, a prompt is open.
[[nodiscard]] Wanted wanted_by(std::string_view prompt, std::size_t options,
                               const SentenceModel& model);

inline constexpr char32_t kQuotation = U'\uFFFC';

/// A sentence of a prompt, with kQuotation for each quotation and "0" for each piece of LaTeX.
struct PromptSentence {
  std::u32string text;
  bool has_question_mark = false;
  bool introduces = false;  ///< material follows it, after a colon or a blank line
};

/// The properties of a prompt that need no knowledge of its language.
struct Signs {
  /// Whether it is longer than a page. Then nothing else is filled in.
  bool is_document = false;
  std::vector<PromptSentence> sentences;
  std::size_t numbers = 0;  ///< in numerals of any script; years and labels are none, a list is one
  bool has_formula = false;  ///< LaTeX, or an operator between two numbers
  bool has_code = false;
};

/// Returns a prompt without what its client has added in tags, such as <chat_history> or
/// <system-reminder>. Questions in there are not the one that is asked. A prompt that has nothing
/// else stays whole.
[[nodiscard]] std::string without_tagged_parts(std::string_view prompt);

/// Returns the signs of a prompt.
[[nodiscard]] Signs signs_of(std::string_view prompt);
/// Returns its sentences as one, which is how the examples of a sentence model are read.
[[nodiscard]] std::u32string as_one_sentence(std::string_view prompt);

}  // namespace murmur::moa
