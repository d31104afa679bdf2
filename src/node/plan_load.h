#pragma once

#include <cstddef>
#include <optional>

#include "answers/run/plan.h"
#include "base/sentence.h"
#include "base/time.h"
#include "node/effects.h"
#include "node/queueing/arrival_rate.h"
#include "node/run_cluster.h"

namespace murmur::node {

/// Measures the load that a node's runs offer to the cluster. Lines of batches are none.
class PlanLoad {
 public:
  /// Counts a run that begins. If its M and k are fixed, returns a warning when such runs bring
  /// more work than the node can do. Gives that as a notice too, at most once a minute.
  [[nodiscard]] std::optional<Sentence> begin(Instant now, const moa::Plan& plan,
                                              const NodeParts& node, Effects& out);
  void end(Instant now, const moa::Plan& plan);
  /// Returns the most runs that were open at once in the last moments. Runs that began together
  /// often end together, and the members are then idle only until their clients ask again.
  [[nodiscard]] std::size_t runs_at_once(Instant now) const;

 private:
  queueing::ArrivalRate runs_{std::chrono::seconds(30)};
  std::optional<Instant> warned_at_;
  std::size_t open_ = 0;
  std::size_t peak_ = 0;
  Instant peak_until_;
};

}  // namespace murmur::node
