#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/backoff.h"
#include "base/rng.h"
#include "base/say.h"
#include "base/time.h"
#include "node/batch/terms.h"

namespace murmur::batch {

/// A line whose text the driver keeps.
struct Entry {
  enum class State {
    Open,
    Storing,  ///< it has its result, which is not durable yet
    Stored,   ///< a sample still needs its text
  };

  /// Returns whether it may end an engine or a peer, and the other lines there with it.
  [[nodiscard]] bool is_suspect() const { return tries > 0 || losses > 1; }
  [[nodiscard]] bool waits() const { return state == State::Open && attempts.empty(); }

  Line line;
  State state = State::Open;
  std::vector<AttemptId> attempts = {};  ///< the open ones that may give its result
  bool is_drawn = false;                 ///< at random, for a sample
  bool is_answered = false;              ///< its result is no error

  // Its failures.
  std::uint32_t tries = 0;       ///< those that count against it
  std::uint32_t losses = 0;      ///< how often a peer was lost with it, as far as that counts
  std::uint32_t lost_after = 0;  ///< so many lines of the batch had ended at the last loss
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
    /// Lines that have failed make room for others, and are read again after the last one.
    bool skips_failed = false;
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
  /// Returns whether every line has been in the window.
  [[nodiscard]] bool has_seen_all() const { return has_seen_all_; }
  /// Returns whether any line so far had this reach.
  [[nodiscard]] bool has_seen(Reach reach) const { return reaches_.contains(reach); }
  /// Returns why the last read failed; empty if it did not.
  [[nodiscard]] const Sentence& failure() const { return failure_; }

 private:
  enum class Reading { Nothing, InOrder, Drawn };

  void skip_failed(const Wish& wish, Orders& out);
  void order(Reading reading, const ReadLines& read, Orders& out);
  /// Marks a waiting line, or orders a read of one that is not here yet. Returns whether another
  /// one can be drawn at once.
  bool draw(Orders& out);

  BatchId batch_;
  LineNumber last_line_;
  Rng rng_;
  std::map<LineNumber, Entry> entries_;
  LineNumber read_until_ = 0;
  std::size_t draws_ = 0;
  std::set<LineNumber> here_at_read_;  // the open read may be older than their results
  std::optional<LineNumber> first_skipped_;
  bool has_all_ = false;
  bool has_seen_all_ = false;
  std::set<Reach> reaches_;
  Reading reading_ = Reading::Nothing;
  Sentence failure_;
  Backoff rest_{std::chrono::seconds(1), std::chrono::seconds(8)};
};

}  // namespace murmur::batch
