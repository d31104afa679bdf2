#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <vector>

#include "answers/language/document.h"

namespace murmur::document {

/// The weight of words that accompany a question. A complete match does not need them.
inline constexpr double kAsideWeight = 0.05;

/// The terms of a search, with their weights.
class Query {
 public:
  /// Adds the terms of a text. A term that is there keeps the greater weight.
  Query& add(std::string_view text, double weight = 1);
  [[nodiscard]] const std::map<Term, double>& terms() const { return terms_; }

  bool is_foreign = false;  ///< it is in another language than the documents, which have vectors

 private:
  std::map<Term, double> terms_;
};

struct Hit {
  std::uint32_t passage = 0;
  double score = 0;  ///< >= 0; the best of a search has 1, unless nothing matches
};

/// Returns the passages that have a term. It stops after the file with which they exceed `most`.
[[nodiscard]] std::vector<std::uint32_t> passages_with(const Collection& collection, Term term,
                                                       std::size_t most);

/// Returns how much a term tells, by the number of passages that have it (BM25's IDF); > 0.
[[nodiscard]] double rarity(const Collection& collection, Term term);

/// Returns the best `count` passages that are not in `seen`, the best first, by BM25 and by
/// Named::closeness. Words of a
/// neighbour in the same paragraph count a little, and the opening of a file counts more. Passages
/// that match nothing follow in their order.
[[nodiscard]] std::vector<Hit> search(const Collection& collection, const Query& query,
                                      std::size_t count, const std::set<std::uint32_t>& seen = {});

/// Returns the passages that a model should read, the best first, with at most `tokens` in all, but
/// at least one. It follows links: a passage that is headed by a name from a chosen one, or shares
/// a rare word with it, may answer the second step of a question. Requires a hit.
[[nodiscard]] std::vector<std::uint32_t> choose(const Collection& collection,
                                                std::span<const Hit> hits, const Query& query,
                                                std::uint64_t tokens);

/// Returns the share of a text's terms that occur anywhere in the collection, weighted by rarity.
[[nodiscard]] double share_known(const Collection& collection, std::string_view text);

/// Returns the passages in the order of the documents, with neighbours joined.
[[nodiscard]] std::vector<Range> as_ranges(const Collection& collection,
                                           std::vector<std::uint32_t> passages);

}  // namespace murmur::document
