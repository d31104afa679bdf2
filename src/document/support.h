#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "document/collection.h"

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

/// Returns the share of a claim's terms that are in `text`, or 0 if it has none. Terms of `given`,
/// such as the instruction, are not counted unless the text has them.
[[nodiscard]] double share_in(std::string_view claim, std::string_view text,
                              std::string_view given = {});

}  // namespace murmur::document
