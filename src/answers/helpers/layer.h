#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "answers/run/machine.h"
#include "answers/run/task.h"
#include "answers/trust/vote.h"
#include "base/failure.h"
#include "base/say.h"
#include "base/time.h"

namespace murmur::moa {

/// Starts proposals together, and waits for them as long as that is worth it.
///
/// Unless the strategy runs as in the paper or the client wants all proposals, a layer waits for
/// missing ones only in proportion to the time that the others took (layer_wait.h). While it has
/// nothing to answer with, the node's own model gets all the time that it needs.
class Layer {
 public:
  struct Rules {
    /// The layer's part of the time until the run's deadline, as a fraction.
    std::int64_t parts = 1;
    std::int64_t of = 2;
    bool has_fallback = false;  ///< there is something to answer with if the layer brings nothing
    Duration at_least = {};     ///< its time, if that is longer than its part
  };

  /// Starts the tasks, and sets their Task::due. Requires at least one.
  Layer(const RunView& run, Orders& orders, std::vector<Task> tasks, Rules rules);
  /// Does the same with half of the time that is left.
  Layer(const RunView& run, Orders& orders, std::vector<Task> tasks)
      : Layer(run, orders, std::move(tasks), Rules{}) {}

  /// Call it in every step. Returns true while the layer is open. When it closes, it cancels the
  /// missing proposals.
  [[nodiscard]] bool waits(const RunView& run, const Event& event, Orders& orders);
  void close(Orders& orders, CancelReason reason = CancelReason::Late);

  [[nodiscard]] const std::vector<TaskPtr>& tasks() const { return tasks_; }

 private:
  [[nodiscard]] Instant closes_at(const RunView& run) const;

  std::vector<TaskPtr> tasks_;
  Rules rules_;
  Instant opened_at_;
  Instant share_ends_at_;
  Instant closes_at_;
  bool is_open_ = true;
};

/// For members that write the answer themselves. A little time stays to deliver it.
inline constexpr Layer::Rules kNearlyAllTime{.parts = 19, .of = 20};

/// Returns the time that a step may take if it gets this part of what is left.
[[nodiscard]] Duration share_of_time(const RunView& run, std::int64_t parts, std::int64_t of);

/// The layers of the paper's Algorithm 1: each is written by this node and peers that are drawn
/// anew, and refines the proposals of the one before. Differences from the paper: a layer may close
/// without all of its proposals, and if it brought nothing, the one before it counts.
class Layers {
 public:
  /// Call it in every step. Returns true if the strategy has nothing to do: a layer is open, or
  /// this has ended the run because there is no proposal. Otherwise, once a layer was opened,
  /// proposals() is not empty.
  [[nodiscard]] bool waits(const RunView& run, const Event& event, Orders& orders);
  /// Returns whether the plan has another layer, and there is reason and time for it.
  [[nodiscard]] bool can_open(const RunView& run) const;
  /// Opens it. Without a peer to ask, it hands the run over to the node's own model, unless the
  /// strategy runs as in the paper. `live`: see Task.
  void open(const RunView& run, Orders& orders, bool live = false);

  /// Returns how many layers were opened.
  [[nodiscard]] std::uint32_t count() const { return count_; }
  /// Returns the tasks of the newest layer. Requires that one was opened.
  [[nodiscard]] const std::vector<TaskPtr>& newest() const { return layer_->tasks(); }
  /// Returns the usable proposals of the last layer that has any, in their recorded order.
  [[nodiscard]] const std::vector<TaskPtr>& proposals() const { return proposals_; }
  /// Returns the newest own proposal or, if there is none, the first of proposals().
  [[nodiscard]] const TaskState& draft() const { return own_ ? *own_ : *proposals_.front(); }
  /// Returns the draft as the answer if the own model can't judge the proposals, or need not.
  [[nodiscard]] std::optional<Answer> draft_if_no_choice(const RunView& run) const;

 private:
  std::optional<Layer> layer_;
  std::uint32_t count_ = 0;
  bool is_open_ = false;
  bool brought_any_ = true;  // the newest layer
  std::vector<TaskPtr> proposals_;
  TaskPtr own_;
};

/// Returns the failure if the node's own engine refused the client's request. It would refuse a
/// synthesis too, so the run ends with this failure, even if peers are still writing.
[[nodiscard]] std::optional<Failure> own_refusal(const std::vector<TaskPtr>& first_layer);

/// Returns the needs of a run in layers: every proposal at its longest, and one own job.
[[nodiscard]] Needs needs_of_layers(const Plan& plan, std::size_t peers);

// Functions on proposals that have ended.

/// Returns those that left text for the next step, in the same order.
[[nodiscard]] std::vector<TaskPtr> usable_of(std::span<const TaskPtr> proposals);
/// Returns whether a proposal of this member has ended without such text. Others may be open.
[[nodiscard]] bool has_failed_in(std::span<const TaskPtr> proposals, NodeId member);
/// Returns their texts as a prompt has them.
[[nodiscard]] prompt::ProposalsPtr texts_of(std::span<const TaskPtr> proposals);
/// Returns the result of a weighted vote; those that were cut do not count.
[[nodiscard]] std::optional<Verdict> verdict_of(std::span<const TaskPtr> proposals,
                                                const Asked& asked);

/// Returns what became of each but `except`.
[[nodiscard]] std::vector<Sentence> outcomes_of(std::span<const TaskPtr> proposals,
                                                const TaskPtr& except = nullptr);
/// Returns the failure of a run in which none of `all` is usable. Its kind follows from `last`,
/// those that were tried last.
[[nodiscard]] Failure no_proposals(std::span<const TaskPtr> all, std::span<const TaskPtr> last,
                                   bool is_out_of_time);

}  // namespace murmur::moa
