#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "answers/helpers/layer.h"
#include "answers/run/machine.h"

namespace murmur::moa {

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

}  // namespace murmur::moa
