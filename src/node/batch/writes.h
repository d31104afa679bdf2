#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "base/sentence.h"
#include "base/time.h"
#include "node/batch/backoff.h"
#include "node/batch/facts.h"
#include "node/batch/orders.h"

namespace murmur::batch {

/// The writes of one batch that are not durable yet. It repeats each until it is.
class Writes {
 public:
  using Write = std::variant<StoreResult, StoreMemory, EndBatch>;

  /// `ids` must outlive it.
  explicit Writes(IdSequence<WriteId>& ids) : ids_(&ids) {}

  /// Gives the write its id, and orders it.
  void order(Write write, Orders& out) {
    const WriteId id = ids_->next();
    std::visit(
        [&](auto& order) {
          order.write = id;
          out.emplace_back(order);
        },
        write);
    open_.emplace(id, std::move(write));
  }

  /// Returns the write if it is durable now. Requires has(ended.write).
  [[nodiscard]] std::optional<Write> on(Instant now, const WriteEnded& ended) {
    Write write = std::move(open_.extract(ended.write).mapped());
    if (!ended.failure.empty()) {
      failure_ = ended.failure;
      failed_.push_back(std::move(write));
      rest_.fail(now);
      return std::nullopt;
    }
    if (size() == 0) {
      failure_ = {};
      rest_.succeed();
    }
    return write;
  }

  /// Orders the failed writes again, once their pause is over.
  void repeat(Instant now, Orders& out) {
    if (rest_.holds(now)) { return; }
    for (Write& write : std::exchange(failed_, {})) { order(std::move(write), out); }
  }

  [[nodiscard]] bool has(WriteId write) const { return open_.contains(write); }
  [[nodiscard]] std::size_t size() const { return open_.size() + failed_.size(); }
  /// Returns why a write has failed, until all are durable; else an empty sentence.
  [[nodiscard]] const Sentence& failure() const { return failure_; }
  [[nodiscard]] Instant next_deadline(Instant now) const { return rest_.end(now); }

 private:
  IdSequence<WriteId>* ids_;
  std::map<WriteId, Write> open_;
  std::vector<Write> failed_;
  Sentence failure_;
  Backoff rest_{std::chrono::seconds(1), std::chrono::seconds(8)};
};

}  // namespace murmur::batch
