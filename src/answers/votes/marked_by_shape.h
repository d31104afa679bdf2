#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "answers/votes/setting.h"

// Answers that a text marks in a way that all languages share.
namespace murmur::moa {

/// Returns the answer that a text prints in bold. It must be the only one, and stand in the first
/// line or, unless it is a fact, in the closing one.
[[nodiscard]] std::optional<std::string> bold_answer(std::string_view markdown,
                                                     const Setting& setting);

/// Returns the answer in a closing line such as "Antwort: 42". Requires the text with its case.
[[nodiscard]] std::optional<std::string> labelled_answer(std::string_view cased,
                                                         const Setting& setting);

}  // namespace murmur::moa
