#pragma once

#include <cstddef>
#include <vector>

#include "lab/sim/experiment.h"

// The load of an experiment according to theory, before it runs. The rates of its users must be
// known (no ArrivalKind::Trace), and its peers must be drawn uniformly among all. With M layers and
// k others, host j serves M proposals and an answer for each prompt of its own user, and k / (n-1)
// of each layer of everybody else's.
namespace murmur::sim {

/// Returns whether the loads below hold for the experiment: its plan is the paper's, or has no
/// layers, and no engine reads ahead. With other plans, who writes what depends on what happens.
[[nodiscard]] bool has_theory(const ExperimentOptions& options);

/// Returns a load that the busiest host has at least, with any plan: that of the generations that
/// each prompt needs, if they were shared out ideally.
[[nodiscard]] double least_load(const ExperimentOptions& options);

/// Returns the mean seconds of a generation while `jobs` run, including itself. Refinements and
/// aggregations read the proposals too.
[[nodiscard]] double service_mean_s(const ExperimentOptions& options, std::size_t host,
                                    queueing::JobClass job_class, std::size_t jobs = 1);

/// Returns the mean seconds of a proposal that runs alone, at the slowest engine.
[[nodiscard]] double slowest_service_s(const ExperimentOptions& options);

/// Returns the prompts per second of a user, as a mean over all.
[[nodiscard]] double mean_rate(const ExperimentOptions& options);

/// Returns Theorem 1's load if nodes and users are alike, else the largest load of a host (Remark
/// 1). Every job counts as a proposal. Per slot.
[[nodiscard]] double theorem_load(const ExperimentOptions& options);

/// Returns the same, but with the times of each class, and with jobs that slow each other down.
[[nodiscard]] double corrected_load(const ExperimentOptions& options);

/// Returns the hosts with that load.
[[nodiscard]] std::vector<std::size_t> busiest_hosts(const ExperimentOptions& options);

/// Returns the share of a host's slot time that the runs of its own user take.
[[nodiscard]] double own_share(const ExperimentOptions& options, std::size_t host);

}  // namespace murmur::sim
