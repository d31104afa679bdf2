#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/votes/asked.h"

namespace murmur::moa {

/// Returns the final answers of some texts with one spelling for each fact. `answers` has the
/// final_answer() of each text, or an empty text.
///
/// Facts agree if one has all words of the other ("Marple", "Miss Marple"), unless it is also part
/// of a third that differs ("Korea"), or the longer one denies it. Sentences agree if that holds
/// for their names, unless they differ by one word in the same place ("north of Paris", "south of
/// Paris"). A sentence that is too long to be a fact agrees with the fact that it contains.
[[nodiscard]] std::vector<std::string> with_facts_joined(std::vector<std::string> answers,
                                                         std::span<const std::string_view> texts,
                                                         const Asked& asked);

}  // namespace murmur::moa
