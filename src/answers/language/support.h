#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/document.h"

// Finds the places in a document from which a model's text came.
namespace murmur::document {

/// A piece of a passage.
struct Quote {
  std::uint32_t passage = 0;
  Span span;  ///< in the text of its file

  friend bool operator==(Quote, Quote) = default;
};

/// Returns up to `count` sentences of these passages that together hold most of what the answer
/// says beyond the question, the best first. If none does, it returns the one that is closest to
/// the question, if there is one. That shows where an answer came from, not that it is true.
[[nodiscard]] std::vector<Quote> support_for(const Collection& collection,
                                             std::span<const Range> passages,
                                             std::string_view question, std::string_view answer,
                                             std::size_t count);

/// Returns the runs of digits without zeros at their start, so that "1,050.5" and "1.050,5" give
/// the same.
[[nodiscard]] std::multiset<std::string> digit_runs_in(std::string_view text);

/// The words of a text, for checking that claims were copied from it.
class Wording {
 public:
  /// Words of `given`, such as an instruction, count neither for nor against a claim.
  explicit Wording(std::string_view text, std::string_view given = {});
  /// Returns the share of a claim's terms that are in the text, or 0 if it has none.
  [[nodiscard]] double share_of(std::string_view claim) const;
  /// Returns the sentences of a claim without those that have a number which the text lacks.
  [[nodiscard]] std::string without_foreign_numbers(std::string_view claim) const;

 private:
  std::set<Term> text_;
  std::set<Term> given_;
};

}  // namespace murmur::document
