#include "lab/sim/fluid_bound.h"

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <numeric>
#include <utility>
#include <vector>

#include "answers/trust/spare_weights.h"
#include "base/result.h"
#include "lab/sim/stability.h"

namespace murmur::sim {
namespace {

/// Returns what each node's own runs leave of its capacity, in jobs per second.
std::vector<double> spares(const RunShape& shape, std::span<const double> service_means_s,
                           double lambda) {
  std::vector<double> result;
  for (const double mean : service_means_s) {
    result.push_back(1 / mean - (shape.layers + 1.0) * lambda);
  }
  return result;
}

/// Returns the rate at which its own runs fill the slowest node.
double own_work_limit(const RunShape& shape, std::span<const double> service_means_s) {
  MURMUR_ASSERT(shape.fan_out < service_means_s.size());
  MURMUR_ASSERT(std::all_of(service_means_s.begin(), service_means_s.end(),
                            [](double mean) { return mean > 0; }));
  const double slowest = *std::max_element(service_means_s.begin(), service_means_s.end());
  return 1 / (slowest * (shape.layers + 1.0));
}

/// Returns the sums of `values` from each index on; 0 at the end.
std::vector<double> sums_from(std::span<const double> values) {
  std::vector<double> sums(values.size() + 1, 0.0);
  for (std::size_t i = values.size(); i-- > 0;) { sums[i] = sums[i + 1] + values[i]; }
  return sums;
}

/// Returns sum_j min(d_j, s - [j < s]) for d in falling order, with `sums` = sums_from(d). It adds
/// only numbers below s, so that a huge d_j elsewhere costs no precision. Requires 1 <= s <=
/// d.size().
double cut_through_sinks(std::span<const double> d, std::span<const double> sums, std::size_t s) {
  const auto at_least = [&](std::size_t bound) {
    const auto end = std::partition_point(
        d.begin(), d.end(), [&](double value) { return value >= static_cast<double>(bound); });
    return static_cast<std::size_t>(end - d.begin());
  };
  const std::size_t full_inside = std::min(s, at_least(s - 1));
  const std::size_t full_outside = std::max(s, at_least(s));
  return static_cast<double>(full_inside * (s - 1)) + (sums[full_inside] - sums[s]) +
         static_cast<double>((full_outside - s) * s) + sums[full_outside];
}

/// Returns the weights by which peers are drawn at this rate.
std::vector<double> weights_of(const RunShape& shape, std::span<const double> service_means_s,
                               PeerWeight weight, double lambda) {
  std::vector<moa::Capacity> nodes;
  std::vector<double> weights;
  for (const double mean : service_means_s) {
    const double own_share = (shape.layers + 1.0) * lambda * mean;
    const double spare = std::max(0.0, 1 - own_share) / mean;
    nodes.push_back({.total = 1 / mean, .own_share = own_share});
    weights.push_back(weight == PeerWeight::Capacity ? 1 / mean : spare);
  }
  return weight == PeerWeight::Balanced ? moa::spare_weights(nodes, shape.fan_out) : weights;
}

bool overloads_nobody(const RunShape& shape, std::span<const double> service_means_s,
                      PeerWeight weight, double lambda) {
  const std::vector<double> spare = spares(shape, service_means_s, lambda);
  const std::vector<double> weights = weights_of(shape, service_means_s, weight, lambda);
  const std::vector<double> asks(weights.size(), shape.layers * lambda);
  const std::vector<double> load = moa::jobs_asked(weights, asks, shape.fan_out);
  return std::equal(load.begin(), load.end(), spare.begin(), std::less_equal<>());
}

}  // namespace

/// In units of M lambda each source i has k to send, at most 1 to each sink j other than i, and
/// sink j takes d_j = (1/alpha_j - (M+1) lambda) / (M lambda). By max-flow min-cut all nk arrive if
/// and only if no cut is smaller. A cut is a set A of sources that stay on the source's side: it
/// costs k for each source not in A, and for each sink the smaller of d_j and its edges from A, of
/// which there are |A| - [j in A]. So the condition is, for every A with s = |A|,
///   sum_j min(d_j, s - [j in A]) >= k s.
/// If j is in A, the left side is smaller by min(d_j, s) - min(d_j, s - 1), which never falls as
/// d_j grows. So of all sets A of s sources, the one with the largest d_j gives the smallest sum,
/// and only these n sets need to be checked.
bool is_feasible(const RunShape& shape, std::span<const double> service_means_s, double lambda) {
  MURMUR_ASSERT(lambda > 0);
  if (lambda > own_work_limit(shape, service_means_s)) { return false; }
  if (shape.layers == 0 || shape.fan_out == 0) { return true; }
  std::vector<double> d = spares(shape, service_means_s, lambda);
  for (double& each : d) { each = std::max(0.0, each / (shape.layers * lambda)); }
  std::sort(d.begin(), d.end(), std::greater<>());
  const std::vector<double> sums = sums_from(d);
  for (std::size_t s = 1; s <= d.size(); ++s) {
    if (cut_through_sinks(d, sums, s) < shape.fan_out * static_cast<double>(s)) { return false; }
  }
  return true;
}

/// Each d_j falls as lambda grows, so every rate below a feasible one is feasible too.
double fluid_rate(const RunShape& shape, std::span<const double> service_means_s) {
  return largest_rate(own_work_limit(shape, service_means_s),
                      [&](double lambda) { return is_feasible(shape, service_means_s, lambda); });
}

double proportional_rate(const RunShape& shape, std::span<const double> service_means_s,
                         PeerWeight weight) {
  return largest_rate(own_work_limit(shape, service_means_s), [&](double lambda) {
    return overloads_nobody(shape, service_means_s, weight, lambda);
  });
}

namespace {

/// Nodes that are alike.
struct Kind {
  double service_mean_s;
  double share;
  double count;
};

std::vector<Kind> kinds_of(std::span<const double> service_means_s,
                           std::span<const double> shares) {
  std::map<std::pair<double, double>, std::size_t> counts;
  for (std::size_t i = 0; i < shares.size(); ++i) { ++counts[{service_means_s[i], shares[i]}]; }
  std::vector<Kind> kinds;
  for (const auto& [kind, count] : counts) {
    kinds.push_back({kind.first, kind.second, static_cast<double>(count)});
  }
  return kinds;
}

/// A network whose edges have capacities, and what can flow through it. Source: Edmonds and Karp,
/// "Theoretical improvements in algorithmic efficiency for network flow problems", 1972: a path
/// with the fewest edges first, so that it ends whatever the capacities are. The edge that bounds a
/// path is left with exactly nothing, hence rounding does no harm.
class FlowNetwork {
 public:
  explicit FlowNetwork(std::size_t size) : size_(size), left_(size * size, 0.0) {}

  double& edge(std::size_t from, std::size_t to) { return left_[from * size_ + to]; }

  double maximum_flow(std::size_t source, std::size_t sink) {
    double total = 0;
    while (find_path(source, sink)) {
      double amount = std::numeric_limits<double>::infinity();
      for (std::size_t at = sink; at != source; at = from_[at]) {
        amount = std::min(amount, edge(from_[at], at));
      }
      for (std::size_t at = sink; at != source; at = from_[at]) {
        edge(from_[at], at) -= amount;
        edge(at, from_[at]) += amount;
      }
      total += amount;
    }
    return total;
  }

 private:
  bool find_path(std::size_t source, std::size_t sink) {
    from_.assign(size_, size_);
    from_[source] = source;
    std::vector<std::size_t> reached{source};
    for (std::size_t next = 0; next < reached.size() && from_[sink] == size_; ++next) {
      for (std::size_t to = 0; to < size_; ++to) {
        if (from_[to] == size_ && edge(reached[next], to) > 0) {
          from_[to] = reached[next];
          reached.push_back(to);
        }
      }
    }
    return from_[sink] != size_;
  }

  std::size_t size_;
  std::vector<double> left_;  // of each edge's capacity
  std::vector<std::size_t> from_;
};

double own_load(const RunShape& shape, const Kind& kind) {
  return kind.service_mean_s * (shape.layers + 1.0) * kind.share;
}

/// Returns the network from each kind that asks to each kind that is asked, in units of M lambda.
/// Nodes of one kind can share evenly what they ask and are asked, so kinds are enough.
FlowNetwork network_of(const RunShape& shape, const std::vector<Kind>& kinds, double lambda) {
  const std::size_t source = 2 * kinds.size();
  FlowNetwork network(source + 2);
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    const Kind& kind = kinds[i];
    const double spare = kind.count * (1 - own_load(shape, kind) * lambda) / kind.service_mean_s;
    network.edge(source, i) = shape.fan_out * kind.count * kind.share;
    network.edge(kinds.size() + i, source + 1) = std::max(0.0, spare / (shape.layers * lambda));
    for (std::size_t j = 0; j < kinds.size(); ++j) {
      const double others = kinds[j].count - (i == j ? 1 : 0);
      network.edge(i, kinds.size() + j) = kind.count * kind.share * others;
    }
  }
  return network;
}

bool is_feasible(const RunShape& shape, const std::vector<Kind>& kinds, double lambda) {
  constexpr double kRounding = 1e-12;
  if (shape.layers == 0 || shape.fan_out == 0) { return true; }
  double asked = 0;
  for (const Kind& kind : kinds) { asked += shape.fan_out * kind.count * kind.share; }
  const std::size_t source = 2 * kinds.size();
  const double flows = network_of(shape, kinds, lambda).maximum_flow(source, source + 1);
  return flows >= asked * (1 - kRounding);
}

}  // namespace

/// The nodes' own runs give an upper bound. Below it, every rate below a feasible one is feasible
/// too, because the spare capacity only grows in units of M lambda.
std::optional<double> fluid_rate(const RunShape& shape, std::span<const double> service_means_s,
                                 std::span<const double> shares) {
  MURMUR_ASSERT(shares.size() == service_means_s.size());
  MURMUR_ASSERT(shape.fan_out < shares.size());
  MURMUR_ASSERT(std::ranges::all_of(service_means_s, [](double mean) { return mean > 0; }));
  MURMUR_ASSERT(std::ranges::all_of(shares, [](double share) { return share > 0; }));
  const std::vector<Kind> kinds = kinds_of(service_means_s, shares);
  if (kinds.size() > kFluidKindsMax) { return std::nullopt; }
  double highest_load = 0;
  for (const Kind& kind : kinds) { highest_load = std::max(highest_load, own_load(shape, kind)); }
  return largest_rate(1 / highest_load,
                      [&](double lambda) { return is_feasible(shape, kinds, lambda); });
}

}  // namespace murmur::sim
