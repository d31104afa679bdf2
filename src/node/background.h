#pragma once

#include <optional>

#include "answers/run/plan.h"
#include "answers/run/task.h"
#include "base/byte_count.h"
#include "base/failure.h"
#include "base/time.h"
#include "node/run_cluster.h"

// The rules for runs that are part of a batch (moa::Background).
namespace murmur::node {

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

}  // namespace murmur::node
