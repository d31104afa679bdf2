#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "answers/document/search.h"
#include "answers/reading/inquiry.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// One search: BM25 finds passages, and the node's reranker, if it has one, refines their order.
class Finder {
 public:
  /// `words` is the query as the reranker reads it.
  Finder(Inquiry& inquiry, document::Query query, std::string words,
         const std::set<std::uint32_t>& seen, const RunView& run, Orders& orders);

  /// Call it in every step. Returns true while the reranker works.
  [[nodiscard]] bool waits(Inquiry& inquiry, const RunView& run, Orders& orders);

  [[nodiscard]] const document::Query& query() const { return query_; }
  /// Returns the best first. Empty if all passages were seen.
  [[nodiscard]] const std::vector<document::Hit>& hits() const { return hits_; }

 private:
  document::Query query_;
  std::vector<document::Hit> hits_;
  RankingPtr ranking_;
  Instant gives_up_at_;
};

}  // namespace murmur::moa
