#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/document.h"
#include "answers/reading/conclusion.h"
#include "answers/reading/inquiry.h"
#include "answers/reading/prompts.h"
#include "answers/run/machine.h"
#include "base/say.h"

namespace murmur::moa {

/// Has readers do jobs on many texts, each as it becomes free. A text goes where it is cached if
/// that is faster. A reader that fails costs only its texts, which go to others.
class Sweep {
 public:
  struct Piece {
    std::vector<document::Range> passages = {};
    std::string text = {};  ///< instead of passages: notes that models wrote
    std::size_t job = 0;    ///< an index into the jobs
    std::size_t rank = 0;   ///< the caller's order
  };
  struct Result {
    Piece piece;
    std::string reply;
    double judgement = 0;  ///< see judgement_of()
    bool is_cut = false;   ///< the reply has reached its limit of tokens
  };

  /// With `needs_whole_replies`, a piece whose reply was cut is read again in halves. So is any
  /// piece that is too long for its reader.
  Sweep(std::vector<Job> jobs, std::vector<Piece> pieces, const std::vector<Member>& readers,
        bool needs_whole_replies = false);

  /// Call it in every step. Returns true while pieces are open. It leaves a third of the time until
  /// the run's deadline for the answer.
  [[nodiscard]] bool waits(Inquiry& inquiry, const RunView& run, const Event& event,
                           Orders& orders);

  /// Returns the replies by rank, and within one in the order of the documents.
  [[nodiscard]] const std::vector<Result>& results() const { return results_; }
  /// Returns the pieces that nobody could read.
  [[nodiscard]] const std::vector<Piece>& missed() const { return missed_; }
  /// Returns the cause of the last of them.
  [[nodiscard]] const Failure& failure() const { return failure_; }

 private:
  struct Open {
    TaskPtr task;
    Piece piece;
  };

  void begin(const Inquiry& inquiry, const RunView& run, Orders& orders);
  void start(const Inquiry& inquiry, Piece piece, const RunView& run, Orders& orders);
  void take(Inquiry& inquiry, Open ended, const RunView& run);
  void give_up(Failure cause, Orders& orders);

  std::vector<Job> jobs_;
  std::deque<Piece> waiting_;
  std::shared_ptr<const std::vector<NodeId>> readers_;
  double read_per_s_ = 0;  // of all readers; 0: not known
  double write_per_s_ = 0;
  bool needs_whole_replies_;
  Allowances allowances_;
  std::optional<Instant> ends_at_;
  std::map<TaskId, Open> open_;
  std::size_t misses_in_a_row_ = 0;
  std::vector<Result> results_;
  std::vector<Piece> missed_;
  Failure failure_;
};

/// Returns all passages in pieces of whole parts. They do not depend on the question, so that the
/// readers' caches serve the next one.
[[nodiscard]] std::vector<Sweep::Piece> pieces_of(const document::Collection& collection);

/// Joins the readers' lists. It drops duplicates, and items whose words are not in their passages.
class ItemList {
 public:
  void add(const Inquiry& inquiry, std::span<const document::Range> passages,
           std::string_view reply);
  /// Returns the numbered list, or one without text if it has no item. Notes what was left out.
  [[nodiscard]] Finding finding(Inquiry& inquiry) const;

 private:
  Finding finding_{.reason = say("items_listed")};
  std::set<std::string> known_;
  std::size_t invented_ = 0;
  std::size_t repeated_ = 0;
};

}  // namespace murmur::moa
