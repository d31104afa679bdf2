#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "answers/reading/inquiry.h"
#include "answers/reading/memory.h"
#include "answers/reading/text/search.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// The things that a model may do for others.
enum class Craft { Judge, Note, List, Query };

/// Finds the members that can do a job. A model that the node does not know yet gets a few short
/// texts with planted answers; the node remembers how it did.
class Readers {
 public:
  explicit Readers(Craft craft) : craft_(craft) {}

  /// Call it in every step, from the first on. Returns true while probes are open. The
  /// model `exempt` is not probed.
  [[nodiscard]] bool waits(const RunView& run, Orders& orders, const std::string& exempt = {});
  /// Returns the members that passed, and those with the leader's model. It notes the others in the
  /// report. Never empty.
  [[nodiscard]] std::vector<Member> able(Inquiry& inquiry, const RunView& run) const;

 private:
  void start(const Member& member, Orders& orders);

  Craft craft_;
  std::map<std::string, std::vector<TaskPtr>> probes_;  // by Member::model
  std::optional<Instant> ends_at_;
};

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
