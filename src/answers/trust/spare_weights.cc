#include "answers/trust/spare_weights.h"

#include <algorithm>
#include <numeric>

#include "base/result.h"

namespace murmur::moa {
namespace {

/// More steps come closer to the best possible choice. With this many, the worst of thousands of
/// random clusters reaches 0.95 of it (lab/sim/fluid_bound_test.cc).
constexpr int kBalancingSteps = 10;

/// Returns the median of the known totals (the lower of the middle two), or 1 if none is known.
double median_total(std::span<const Capacity> nodes) {
  std::vector<double> known;
  for (const Capacity& node : nodes) {
    if (node.total > 0) { known.push_back(node.total); }
  }
  if (known.empty()) { return 1.0; }
  const auto middle = known.begin() + static_cast<std::ptrdiff_t>((known.size() - 1) / 2);
  std::nth_element(known.begin(), middle, known.end());
  return *middle;
}

std::vector<double> believed_totals(std::span<const Capacity> nodes) {
  const double median = median_total(nodes);
  std::vector<double> totals;
  for (const Capacity& node : nodes) {
    totals.push_back(node.total > 0 ? std::min(node.total, kCapacityMax * median) : median);
  }
  return totals;
}

/// Returns how often each node asks. If no user's work is known, all nodes ask equally often.
std::vector<double> asks_of(std::span<const Capacity> nodes, std::span<const double> totals) {
  std::vector<double> asks;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    asks.push_back(totals[i] * std::clamp(nodes[i].own_share, 0.0, 1.0));
  }
  const bool is_known = std::ranges::any_of(asks, [](double each) { return each > 0; });
  if (!is_known) { std::ranges::fill(asks, 1.0); }
  return asks;
}

/// Scales the largest weight to 1. Only the proportions matter, and so the weights stay finite.
void scale(std::vector<double>& weights) {
  const double largest = *std::ranges::max_element(weights);
  for (double& weight : weights) { weight /= largest; }
}

}  // namespace

std::vector<double> jobs_asked(std::span<const double> weights, std::span<const double> asks,
                               std::size_t fan_out) {
  MURMUR_ASSERT(weights.size() == asks.size());
  std::vector<double> jobs(weights.size(), 0.0);
  if (weights.empty()) { return jobs; }
  std::vector<double> others(weights.begin() + 1, weights.end());
  for (std::size_t asker = 0; asker < weights.size(); ++asker) {
    if (asker > 0) { others[asker - 1] = weights[asker - 1]; }
    const std::vector<double> probabilities = inclusion_probabilities(others, fan_out);
    for (std::size_t j = 0; j < others.size(); ++j) {
      jobs[j < asker ? j : j + 1] += asks[asker] * probabilities[j];
    }
  }
  return jobs;
}

std::vector<double> spare_weights(std::span<const Capacity> nodes, std::size_t fan_out) {
  const std::vector<double> totals = believed_totals(nodes);
  std::vector<double> spare;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    spare.push_back(totals[i] * std::clamp(1 - nodes[i].own_share, kSpareShareMin, 1.0));
  }
  // If everybody is asked, there is nothing to balance.
  if (nodes.size() > kBalancedMax || fan_out + 1 >= nodes.size()) { return spare; }
  const std::vector<double> asks = asks_of(nodes, totals);
  std::vector<double> weights = spare;
  for (int step = 0; step < kBalancingSteps; ++step) {
    const std::vector<double> asked = jobs_asked(weights, asks, fan_out);
    for (std::size_t i = 0; i < weights.size(); ++i) {
      if (asked[i] > 0) { weights[i] *= spare[i] / asked[i]; }
    }
    scale(weights);
  }
  return weights;
}

namespace {

/// Returns the sum of the weights whose probability is not 1 yet.
double open_weight(std::span<const double> weights, std::span<const double> probabilities) {
  double sum = 0;
  for (std::size_t i = 0; i < weights.size(); ++i) {
    if (probabilities[i] < 1) { sum += weights[i]; }
  }
  return sum;
}

/// Sets each probability that would exceed 1 in `left` draws to 1, and returns how many there are.
/// Capping one does not lower the share of any other, so several can be capped at once.
std::size_t cap(std::span<const double> weights, std::size_t left,
                std::span<double> probabilities) {
  const double sum = open_weight(weights, probabilities);
  std::size_t capped = 0;
  for (std::size_t i = 0; i < weights.size() && capped < left; ++i) {
    const bool is_over = weights[i] > 0 && weights[i] * static_cast<double>(left) >= sum;
    if (probabilities[i] < 1 && is_over) {
      probabilities[i] = 1;
      ++capped;
    }
  }
  return capped;
}

/// Shares the `left` draws among the elements whose probability is below 1.
void spread(std::span<const double> weights, std::size_t left, std::span<double> probabilities) {
  const double sum = open_weight(weights, probabilities);
  const auto open = std::count_if(probabilities.begin(), probabilities.end(),
                                  [](double probability) { return probability < 1; });
  for (std::size_t i = 0; i < weights.size(); ++i) {
    if (probabilities[i] == 1) { continue; }
    const double part = sum > 0 ? weights[i] / sum : 1 / static_cast<double>(open);
    probabilities[i] = std::min(1.0, part * static_cast<double>(left));
  }
}

}  // namespace

std::vector<double> inclusion_probabilities(std::span<const double> weights, std::size_t count) {
  if (count >= weights.size()) { return std::vector<double>(weights.size(), 1.0); }
  std::vector<double> probabilities(weights.size(), 0.0);
  std::size_t left = count;
  while (left > 0) {
    const std::size_t capped = cap(weights, left, probabilities);
    if (capped == 0) { break; }
    left -= capped;
  }
  if (left > 0) { spread(weights, left, probabilities); }
  return probabilities;
}

std::vector<std::size_t> systematic_sample(std::span<const double> probabilities, std::size_t count,
                                           Rng& rng) {
  MURMUR_ASSERT(count <= probabilities.size());
  std::vector<std::size_t> order(probabilities.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  order = rng.sample(std::move(order), probabilities.size());
  std::vector<std::size_t> chosen;
  double mark = rng.uniform01();
  double covered = 0;
  for (std::size_t i = 0; i < order.size() && chosen.size() < count; ++i) {
    covered += probabilities[order[i]];
    // The last elements are taken even if rounding made the sum too small.
    const bool is_needed = order.size() - i == count - chosen.size();
    if (covered > mark || is_needed) {
      chosen.push_back(order[i]);
      mark += 1;
    }
  }
  // The order of the chosen still depends on the probabilities.
  return rng.sample(std::move(chosen), count);
}

}  // namespace murmur::moa
