#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/votes/asked.h"
#include "answers/votes/notation.h"

// A fact is what an answer adds to its question. Functions that take one `text` require that
// as_read() gave it.

namespace murmur::moa {

/// A final answer has at most this many words.
inline constexpr std::size_t kFactWordsMax = 5;

struct StatedWord {
  std::string_view text;
  std::string key;        ///< its word_key()
  bool is_asked = false;  ///< the question has it
  bool is_new = false;    ///< the question does not have it, and it is no mere particle
  bool is_name = false;   ///< it is new, and has a capital
  bool ends_clause = false;
};

/// Returns the words that state the fact of a text: its beginning, up to the clause that repeats
/// the question and answers it. Earlier clauses belong to it, because "Natürlich!" cannot be told
/// from "Canberra!".
[[nodiscard]] std::vector<StatedWord> statement_in(std::string_view text, const Setting& setting);

/// Returns the new words of that statement in lower case: "canberra" of "Die Hauptstadt ist
/// Canberra". Returns nothing if they are too many for an answer. Outside English it also returns
/// nothing if the statement denies something, or picks one of the question's alternatives: its new
/// words would be the same for opposite answers.
[[nodiscard]] std::optional<std::string> fact_in(std::string_view text, const Setting& setting);

/// Returns whether a phrase has few enough words for a final answer.
[[nodiscard]] bool is_brief(std::string_view phrase);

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
