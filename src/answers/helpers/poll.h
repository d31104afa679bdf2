#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "answers/helpers/layer.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// A vote on a closed question, in rounds. It ends as soon as its answer is sure, or cannot change.
/// A number with a clear lead gets no further round.
///
/// Each model's first text is drawn at temperature 0, and wins a tie. Further texts are samples.
/// Reasonings that differ and meet in one result are evidence for it (self-consistency: Wang et al.
/// 2022). Short answers are not, so those of one device count once.
class Poll {
 public:
  struct Order {
    /// The members of a round, the best first. One that draws several texts at once has as many
    /// seats.
    std::vector<Member> seats;
    std::vector<NodeId> learners = {};  ///< they are asked only to learn how reliable they are
    bool decides_early = true;          ///< a round closes once the vote is settled
    std::vector<TaskPtr> earlier = {};  ///< texts of another run, which count too
  };
  struct Outcome {
    TaskPtr winner;
    VoteCount vote;
  };

  explicit Poll(Order order) : order_(std::move(order)), tasks_(order_.earlier) {}

  /// Starts a round as this layer of the trace, and returns its tasks. After the first one,
  /// requires needs_round().
  const std::vector<TaskPtr>& open(const RunView& run, Orders& orders, std::uint32_t layer);
  /// Call it in every step. Returns true while a round is open.
  [[nodiscard]] bool waits(const RunView& run, const Event& event, Orders& orders);
  /// Returns whether another round is worth its time. Requires a usable text.
  [[nodiscard]] bool needs_round(const RunView& run) const;
  /// Requires a usable text.
  [[nodiscard]] Outcome result(const Asked& asked) const;
  [[nodiscard]] bool has_learners() const { return !order_.learners.empty(); }

 private:
  [[nodiscard]] const TaskState& first_of(NodeId member) const;
  [[nodiscard]] bool may_reason(NodeId member) const;
  [[nodiscard]] std::vector<TaskPtr> ballots() const;
  [[nodiscard]] std::vector<Member> seats_left(const RunView& run) const;
  [[nodiscard]] bool is_settled(const RunView& run) const;

  Order order_;
  std::vector<TaskPtr> tasks_;  // of all rounds
  std::optional<Layer> round_;
};

/// Returns the seats of `panel`, whose first member is the best, and further ones for reasonings:
/// the free slots of all `members` that are good enough and quick enough. With Effort::Balanced,
/// those must be idle, and done when the best member alone would be.
[[nodiscard]] Poll::Order with_more_seats(const RunView& run, const std::vector<Member>& panel,
                                          const std::vector<Member>& members);

/// Returns whether `member` draws reasonings one after the other, if it has only one seat.
[[nodiscard]] bool has_time_for_rounds(const RunView& run, const Member& member);

}  // namespace murmur::moa
