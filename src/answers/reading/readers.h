#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "answers/language/search.h"
#include "answers/reading/inquiry.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// Returns the members whose models are near the leader's, by the exam or else by size. It notes
/// the others in the report. Never empty. If their text `is_final`, no model reads it again, so
/// they must be nearer.
[[nodiscard]] std::vector<Member> readers_for(Inquiry& inquiry, const RunView& run, bool is_final);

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
