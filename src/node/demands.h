#pragma once

#include "answers/run/plan.h"
#include "answers/run/strategy.h"
#include "node/input.h"
#include "node/queueing/demand.h"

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

}  // namespace murmur::node
