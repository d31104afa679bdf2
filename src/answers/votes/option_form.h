#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/votes/asked.h"

namespace murmur::moa {

// These read the options of multiple choice from lower-case text. The normal form of an option is
// its letter.

/// Returns the texts of the options that a question lists, from "a)" on, each as words_of() gives
/// it. The labels may be of another alphabet, such as "а) б) в)" or "甲. 乙. 丙.". Returns none if
/// there are fewer than two.
[[nodiscard]] std::vector<std::string> listed_options(std::string_view question);
/// Returns a plain text with Latin capitals for the labels that its question has in another
/// alphabet. The text may have capitals.
[[nodiscard]] std::string with_latin_labels(std::string_view text, const Asked& asked);

/// Reads the start of a phrase: "b", "(b)", "b) paris", "b - paris", "b because" or "option b".
[[nodiscard]] std::optional<std::string> as_option(std::string_view phrase);
/// Reads a phrase that names several options and nothing else. "b,a and (d)" gives "a, b, d".
[[nodiscard]] std::optional<std::string> as_options(std::string_view phrase,
                                                    std::span<const std::string> options);
/// Returns the option whose letter a line names last: "b)", "(b)", "option b" or "antwort: b".
/// Skips labels that the line rejects: "not (d)".
[[nodiscard]] std::optional<std::string> last_option(std::string_view line);
/// Returns the only option whose letter a sentence has as a capital, and does not deny: "Richtig
/// ist B", "选 B". Requires the sentence with its case.
[[nodiscard]] std::optional<std::string> lone_option(std::string_view sentence,
                                                     std::span<const std::string> options);
/// Returns the option with whose letter a sentence ends, after clauses about at least two others:
/// "A is wrong, B is wrong, so choose C". Requires the sentence with its case.
[[nodiscard]] std::optional<std::string> concluded_option(std::string_view sentence,
                                                          std::span<const std::string> options);
/// Returns the option whose text a sentence contains. If it contains several, one of them must
/// include the others, as "red and blue" includes "red".
[[nodiscard]] std::optional<std::string> quoted_option(std::string_view sentence,
                                                       std::span<const std::string> options);

}  // namespace murmur::moa
