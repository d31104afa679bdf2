#pragma once

#include <cstddef>
#include <optional>

#include "answers/run/strategy.h"
#include "answers/run/task.h"
#include "base/byte_count.h"
#include "base/failure.h"
#include "base/say.h"
#include "base/time.h"
#include "node/events.h"
#include "node/queueing/demand.h"
#include "node/queueing/service_times.h"
#include "node/run_cluster.h"

// The room in the queue that each kind of request needs.

namespace murmur::node {

[[nodiscard]] queueing::Demand demand_of(const PlainSubmitted& plain);
[[nodiscard]] queueing::Demand demand_of(const wire::Propose& propose);
/// Returns the room for a whole run, with the texts that it may collect.
[[nodiscard]] queueing::Demand demand_of(const prompt::ChatGeneration& chat, const moa::Plan& plan,
                                         const moa::Needs& needs);

/// Returns the client whose turns the jobs of a run take, here and at peers. The paper's plan has
/// none of its own, so all its jobs are served in the order of their arrival.
[[nodiscard]] ClientId client_for_turns(const moa::Plan& plan);

// The rules for runs that are part of a batch (moa::Background).

/// Gives the plan the patience that such a run needs. Returns why it cannot start now, if none of
/// its members is there. Requires that the plan has a background.
[[nodiscard]] std::optional<Failure> prepare_background(Instant now, const NodeParts& node,
                                                        moa::Plan& plan);

/// Returns why the node's own model may not work for this run, if its batch does not permit it.
/// Every strategy has that model as its last resort.
[[nodiscard]] std::optional<Failure> own_model_barred(const NodeParts& node, const moa::Plan& plan);

/// Returns the failure with which an attempt's result ends its run. Returns nothing if the strategy
/// decides, as it does in every other run. The kind is EngineUnavailable if the run's only member
/// was lost after the line had been sent to it, because the line may be the cause.
[[nodiscard]] std::optional<Failure> background_failure(const moa::Plan& plan,
                                                        const moa::GenerationResult& result,
                                                        ByteCount traffic = {});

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
