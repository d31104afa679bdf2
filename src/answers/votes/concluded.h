#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "answers/votes/notation.h"

// The number or the option to which a text comes. These three functions require text that
// as_read() gave, in lower case unless they say otherwise.

namespace murmur::moa {

/// Returns the number that a sentence concludes: "3 boxes hold 4 pens each, so there are 12 pens in
/// 3 boxes", "12 times 12 equals 144".
[[nodiscard]] std::optional<std::string> number_in(std::string_view sentence,
                                                   const Setting& setting);

/// Returns the number of a reasoned text that marks no answer. An open answer seldom ends with a
/// line that has a number, so earlier lines do not count, except for an answer before its reasons
/// and a result before one last remark.
[[nodiscard]] std::optional<std::string> unmarked_number(std::string_view text,
                                                         const Setting& setting);

/// Returns the option of a reasoned text that marks no answer. Requires the text with its case.
[[nodiscard]] std::optional<std::string> unmarked_option(std::string_view cased,
                                                         const Asked& asked);

// Answers that a text marks in a way that all languages share.

/// Returns the answer that a text prints in bold. It must be the only one, and stand in the first
/// line or, unless it is a fact, in the closing one.
[[nodiscard]] std::optional<std::string> bold_answer(std::string_view markdown,
                                                     const Setting& setting);

/// Returns the answer in a closing line such as "Antwort: 42". Requires the text with its case.
[[nodiscard]] std::optional<std::string> labelled_answer(std::string_view cased,
                                                         const Setting& setting);

}  // namespace murmur::moa
