#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/backoff.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/say.h"
#include "base/time.h"
#include "node/batch/roster.h"
#include "node/batch/terms.h"
#include "node/batch/window.h"
#include "node/batch/workers.h"

namespace murmur::batch {

/// Measures how fast lines end: over the last half minute, or the last 20 lines if they took
/// longer.
class Pace {
 public:
  explicit Pace(Instant now) : began_at_(now), marks_{{now, 0}} {}

  void count(Instant now) {
    constexpr std::uint32_t kLinesMin = 20;
    ++lines_;
    if (now - marks_.back().at >= 1s) { marks_.push_back({now, lines_}); }
    while (marks_.size() > 1 && now - marks_[1].at >= 30s &&
           lines_ - marks_[1].lines >= kLinesMin) {
      marks_.pop_front();
    }
  }

  [[nodiscard]] std::uint32_t lines() const { return lines_; }
  /// These return lines per second.
  [[nodiscard]] double lately(Instant now) const { return since(marks_.front(), now); }
  [[nodiscard]] double overall(Instant now) const { return since({began_at_, 0}, now); }

 private:
  struct Mark {
    Instant at;
    std::uint32_t lines;
  };

  [[nodiscard]] double since(const Mark& mark, Instant now) const {
    return now > mark.at ? (lines_ - mark.lines) / to_seconds(now - mark.at) : 0;
  }

  Instant began_at_;
  std::deque<Mark> marks_;
  std::uint32_t lines_ = 0;
};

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

/// One open batch of the pump.
class Batch {
 public:
  /// `workers` and `write_ids` are those of all batches, and must outlive it.
  Batch(Instant now, const BatchOpened& opened, Workers& workers, IdSequence<WriteId>& write_ids);

  // Facts (batch.cc).
  void on(Instant now, const MembersListed& listed);
  void on(Instant now, const LinesRead& read, Orders& out) { window_.on(now, read, out); }
  /// Requires has(ended.write).
  void on(Instant now, const WriteEnded& ended);
  /// Stops all work, and ends the batch once its results are durable. The first ending counts.
  void end(Instant now, Ending ending, Orders& out);
  /// Stops all work, and forgets all lines.
  void abandon(Instant now, Orders& out);
  /// Orders all that is due, except for attempts. `batches` share the memory for lines.
  void settle(Instant now, std::size_t batches, Orders& out);

  /// Requires that the attempt is an open one of this batch (batch_outcome.cc).
  void on(Instant now, const AttemptEnded& ended, Orders& out);

  /// Gives the member a line, if the batch has one for it. Requires that the member takes one.
  /// `turn` is higher than in any call before (batch_outcome.cc).
  bool start_line(Instant now, const std::string& member, std::uint64_t turn, Orders& out);

  [[nodiscard]] Progress progress(Instant now) const;  // batch_outcome.cc
  [[nodiscard]] Instant next_deadline(Instant now) const;
  [[nodiscard]] bool has(WriteId write) const { return writes_.has(write); }
  /// Returns whether its end is durable.
  [[nodiscard]] bool is_over() const { return is_over_; }
  [[nodiscard]] ClientId client() const { return client_; }
  [[nodiscard]] const Roster& roster() const { return roster_; }

 private:
  enum class Purpose {
    Result,
    Sample,  // the answer is only compared
    Probe,   // the answer only makes the member's model known
  };
  struct Attempt {
    LineNumber line = 0;
    Purpose purpose = Purpose::Result;
    std::string member = {};  // with Reach::AllMembers, the one whose place it takes
    std::string model = {};
    std::string best = {};  // the batch's best model when it began
    Instant sent_at = {};
    bool is_compared = false;
    Reference reference = {};  // of a sample
  };

  // batch.cc
  void stop(Instant now, AttemptId attempt, Orders& out);
  Attempt close(Instant now, AttemptId attempt);
  void stop_all(Instant now, Orders& out);
  void forget_stored(Orders& out);
  void store_memory(Orders& out);

  // batch_outcome.cc
  [[nodiscard]] bool may_answer(const Seat& seat, Reach reach) const;
  /// Returns whether the member has failed the line, or has too small a context for it.
  [[nodiscard]] static bool is_hopeless(const Seat& seat, const Entry& entry);
  /// Returns whether a sound member that may still succeed is there, or was lately.
  [[nodiscard]] bool has_alternative(Instant now, const Entry& entry) const;
  [[nodiscard]] Entry* next_line(Instant now, const Seat& seat);
  [[nodiscard]] Entry* line_to_repeat(Instant now, const Seat& seat);
  [[nodiscard]] double seconds_to_go(Instant now, AttemptId attempt) const;
  [[nodiscard]] std::optional<Attempt> next_attempt(Instant now, const Seat& seat);
  [[nodiscard]] std::vector<std::string> members_for_plan(const Seat& first) const;

  // batch_outcome.cc
  void on_answer(Instant now, AttemptId id, const Attempt& attempt, const Answer& answer,
                 Orders& out);
  void on_gave_way(Instant now, const Attempt& attempt);
  /// These return whether the failure is the line's result.
  [[nodiscard]] bool on_loss(Instant now, const Attempt& attempt);
  [[nodiscard]] bool on_failure(Instant now, const Attempt& attempt, const Failure& failure);
  void store(Instant now, Entry& entry, AttemptId attempt, const std::string& member, Orders& out);

  // batch_outcome.cc
  [[nodiscard]] Share share_of(Instant now, const Seat& seat) const;
  [[nodiscard]] Sentence trouble(Instant now) const;

  BatchId id_;
  ClientId client_;
  Instant expires_at_;
  std::uint32_t lines_left_;
  Workers& workers_;
  Roster roster_;
  Window window_;
  Writes writes_;
  Pace pace_;
  std::map<AttemptId, Attempt> attempts_;
  /// After a line of Reach::AllMembers gave way. It is not known at which member.
  Backoff rest_of_all_{std::chrono::milliseconds(250), std::chrono::seconds(2)};
  Instant lists_at_;
  bool is_listing_ = false;
  std::string memory_;                       // as last ordered
  std::optional<std::string> storing_best_;  // the best model in an open StoreMemory
  std::string durable_best_;
  std::optional<Ending> ending_;
  bool is_closing_ = false;  // EndBatch is ordered
  bool is_over_ = false;
};

}  // namespace murmur::batch
