#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/rng.h"
#include "base/sentence.h"
#include "base/time.h"
#include "batch/backoff.h"
#include "batch/facts.h"
#include "batch/orders.h"
#include "batch/terms.h"

namespace murmur::batch {

/// A line whose text the driver keeps.
struct Entry {
  enum class State {
    Open,
    Storing,  ///< it has its result, which is not durable yet
    Stored,   ///< a sample still needs its text
  };

  [[nodiscard]] bool waits() const { return state == State::Open && attempts.empty(); }

  Line line;
  State state = State::Open;
  std::vector<AttemptId> attempts = {};  ///< the open ones that may give its result
  bool is_drawn = false;                 ///< at random, for a sample
  bool is_answered = false;              ///< its result is no error

  // Its failures.
  std::uint32_t tries = 0;  ///< those that count against it
  Instant not_before = {};
  std::vector<std::string> failed_at = {};  ///< members, each once
  std::uint32_t context_exceeded = 0;       ///< the largest context that was too small
  std::string refused_by = {};              ///< the member that called it a bad request
  Sentence refusal = {};
};

/// The lines of a batch that are in memory. It reads them in order, and a few at random.
class Window {
 public:
  explicit Window(const BatchOpened& opened)
      : batch_(opened.batch),
        last_line_(opened.last_line),
        rng_(opened.batch.value) {}

  struct Wish {
    std::size_t lines = 0;  ///< that wait, at most
    std::size_t bytes = 0;
    bool draws = false;  ///< a few of those are drawn from all lines that are left
  };
  /// Orders a read if less than half of the wish is there.
  void fill(Instant now, const Wish& wish, Orders& out);
  void on(Instant now, const LinesRead& read, Orders& out);
  /// Removes a line. Requires that it is there.
  void forget(LineNumber line, Orders& out);

  [[nodiscard]] std::map<LineNumber, Entry>& entries() { return entries_; }
  [[nodiscard]] const std::map<LineNumber, Entry>& entries() const { return entries_; }
  /// Returns whether every line without a result is in the window.
  [[nodiscard]] bool has_all() const { return has_all_; }
  /// Returns whether any line so far had this reach.
  [[nodiscard]] bool has_seen(Reach reach) const { return reaches_.contains(reach); }
  /// Returns why the last read failed; empty if it did not.
  [[nodiscard]] const Sentence& failure() const { return failure_; }

 private:
  enum class Reading { Nothing, InOrder, Drawn };

  /// Marks a waiting line, or orders a read of one that is not here yet. Returns whether another
  /// one can be drawn at once.
  bool draw(Orders& out);

  BatchId batch_;
  LineNumber last_line_;
  Rng rng_;
  std::map<LineNumber, Entry> entries_;
  LineNumber read_until_ = 0;
  std::set<LineNumber> read_ahead_;  // drawn lines beyond that
  std::size_t draws_ = 0;
  bool has_all_ = false;
  std::set<Reach> reaches_;
  Reading reading_ = Reading::Nothing;
  Sentence failure_;
  Backoff rest_{std::chrono::seconds(1), std::chrono::seconds(8)};
};

}  // namespace murmur::batch
