#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/votes/asked.h"

namespace murmur::moa {

/// Returns the kind of question that has a right answer of this normal form.
[[nodiscard]] Wanted wanted_for(std::string_view form);

/// Returns the final answer of a text in a normal form, in which equal answers are equal texts: a
/// number, the letter of an option, or a few words. Returns nothing for an open answer.
///
/// The final answer is what the text marks as its answer (`\boxed{42}`, "The answer is 42.",
/// "#### 42", a last line "Antwort: 42", bold type), or all of a short text. If the question asks
/// for a fact, a single sentence also has one ("The capital of Australia is Canberra."). If it asks
/// for a number or an option, the last one in the last line of a reasoned text counts. An option's
/// text stands for its letter.
///
/// Script, case, markup, LaTeX, currency, units, articles and surrounding punctuation do not
/// matter. "(B)", "b." and "B) Paris" are the option "b"; "1,200.50" and "1.200,5" are one number,
/// as are "15/2" and "7.5". Thoughts in `<think>` tags do not count.
[[nodiscard]] std::optional<std::string> final_answer(std::string_view text,
                                                      const Asked& asked = {});

/// Returns both numbers that the final answer may be if neither the text nor the question shows its
/// decimal sign: "1.25" and "1250" for "1.250 Euro". Returns none for other answers.
[[nodiscard]] std::vector<std::string> possible_numbers(std::string_view text, const Asked& asked);

/// Returns whether a text is only dots or dashes, or is a short refusal in English: "I don't know."
[[nodiscard]] bool declines(std::string_view text);

/// Returns whether the first sentence of a text contains this answer of a few words, given in its
/// normal form: "Canberra is the capital of Australia."
[[nodiscard]] bool first_sentence_gives(std::string_view text, std::string_view form,
                                        const Asked& asked = {});

}  // namespace murmur::moa
