#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace murmur::sim {

/// The shape of a run: M layers with one own proposal and k of others each, then one aggregation.
struct RunShape {
  std::uint32_t layers = 1;   ///< M
  std::uint32_t fan_out = 3;  ///< k
};

/// Returns (k+1)M + 1: the generations that a prompt takes.
[[nodiscard]] constexpr std::size_t jobs_per_prompt(const RunShape& shape) {
  return (std::size_t{shape.fan_out} + 1) * shape.layers + 1;
}

// The stable_rate functions return the arrival rate, in prompts per second and node, below which
// queues are bounded; at the rate itself they are not. Every node has a user, all users have the
// same rate, peers are drawn anew for each layer, and queues are first come, first served. Service
// means are in seconds and > 0. Functions that tell n nodes apart require fan_out < n.

/// For like nodes: 1 / (alpha ((k+1) M + 1)). Source: DMoA Theorem 1.
[[nodiscard]] double stable_rate(const RunShape& shape, double service_mean_s);

/// For unlike nodes whose peers are drawn uniformly. Each node is asked equally often, kM lambda in
/// all, so node j has the load alpha_j ((k+1) M + 1) lambda, whatever the others are. The slowest
/// one overflows first. Source: DMoA Remark 1. Requires at least one node.
[[nodiscard]] double stable_rate_uniform(const RunShape& shape,
                                         std::span<const double> service_means_s);

/// Returns the share of arriving prompts that is answered in the long run, for a load rho of
/// Theorem 1. Up to a load of 1, that is all of them. Beyond it, waits grow in proportion to time:
/// a job that is served at time t arrived at c t. A run's next job arrives when its last one was
/// served. So the m-th layer is served c^m times as often as prompts arrive, and answers c^(M+1)
/// times as often. A server that is never idle serves one job per service time:
///   rho / ((k+1) M + 1) ((k+1) (c + c^2 + ... + c^M) + c^(M+1)) = 1
/// This gives c, and so the share c^(M+1). It is less than 1 / rho, because much work goes into
/// runs that do not end yet. Requires load > 0.
[[nodiscard]] double answered_share(const RunShape& shape, double load);

/// Mean service times by what a job reads.
struct ClassMeans {
  double propose;    ///< the conversation alone: layer 1, and the answer of M = 0
  double refine;     ///< k+1 proposals too: layers 2 to M
  double aggregate;  ///< the same, and its answer is the run's
};

/// For like nodes where the classes take different times. Per prompt, a node serves k+1 jobs in
/// layer 1, (k+1)(M-1) in the later layers and one aggregation, its own and others' together. In a
/// queue that is first come, first served, the order of classes does not change the work that
/// arrives per second. So the queue is bounded if that is below 1:
///   lambda (alpha_propose (k+1) + alpha_refine (k+1)(M-1) + alpha_aggregate) < 1, for M >= 1.
/// For M = 0 it is lambda alpha_propose < 1. With equal means it is Theorem 1's condition.
[[nodiscard]] double stable_rate_by_class(const RunShape& shape, const ClassMeans& means_s);

/// For like nodes whose engines serve up to `slots` jobs at a time, each of which takes `slowdown`
/// times as long while all slots are taken. An overloaded queue never leaves a slot empty, so its
/// engine ends slots / (alpha slowdown) jobs per second. The queue is bounded if fewer arrive:
///   lambda alpha ((k+1) M + 1) slowdown / slots < 1.
/// The speed with fewer jobs does not matter, even if it is higher in total: a waiting job takes a
/// slot as soon as there is one. Requires slots >= 1 and slowdown >= 1 (slowdown = slots if
/// batching gains nothing).
[[nodiscard]] double stable_rate_batching(const RunShape& shape, double service_mean_s,
                                          std::size_t slots, double slowdown);

/// Returns the largest rate in (0, highest] at which `holds` is true, to 1e-12 of itself. `holds`
/// must be true near 0 and, once it is false, must stay false.
template <class Holds>
[[nodiscard]] double largest_rate(double highest, const Holds& holds) {
  if (holds(highest)) { return highest; }
  double low = 0;
  double high = highest;
  while (high - low > 1e-12 * high) {
    const double middle = low + (high - low) / 2;
    (holds(middle) ? low : high) = middle;
  }
  return low;
}

}  // namespace murmur::sim
