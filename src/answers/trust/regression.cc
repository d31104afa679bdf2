#include "answers/trust/regression.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace murmur::moa {

Regression::Regression(std::vector<double> spreads)
    : spreads_(std::move(spreads)),
      values_(spreads_.size()),
      begins_(spreads_.size()) {}

double Regression::log_odds_of(const Row& row) const {
  double sum = row.offset;
  for (const std::size_t effect : row.effects) { sum += values_[effect]; }
  return sum;
}

double Regression::improve(std::span<const Row> rows) {
  constexpr double kStepMax = 1;  // far from the fit the curve is flat, and a step overshoots
  std::vector<double> step(size());
  lower_.assign(size() * size(), 0);
  for (std::size_t i = 0; i < size(); ++i) {
    at(i, i) = 1 / (spreads_[i] * spreads_[i]);
    step[i] = -values_[i] * at(i, i);
    begins_[i] = i;
  }
  for (const Row& row : rows) {
    const double p = 1 / (1 + std::exp(-log_odds_of(row)));
    for (const std::size_t i : row.effects) {
      step[i] += row.right - (row.answers * p);
      for (const std::size_t j : row.effects) {
        if (j <= i) { at(i, j) += row.answers * p * (1 - p); }
        begins_[i] = std::min(begins_[i], j);
      }
    }
  }
  factorise();
  solve_lower(step);
  solve_upper(step);
  double longest = 0;
  for (const double each : step) { longest = std::max(longest, std::abs(each)); }
  const double share = kStepMax / std::max(longest, kStepMax);
  for (std::size_t i = 0; i < size(); ++i) { values_[i] += share * step[i]; }
  return longest;
}

double Regression::variance(std::vector<double> factors) const {
  solve_lower(factors);
  return std::inner_product(factors.begin(), factors.end(), factors.begin(), 0.0);
}

void Regression::factorise() {
  for (std::size_t i = 0; i < size(); ++i) {
    for (std::size_t j = begins_[i]; j <= i; ++j) {
      double rest = at(i, j);
      for (std::size_t k = std::max(begins_[i], begins_[j]); k < j; ++k) {
        rest -= at(i, k) * at(j, k);
      }
      at(i, j) = i == j ? std::sqrt(rest) : rest / at(j, j);
    }
  }
}

void Regression::solve_lower(std::vector<double>& vector) const {
  for (std::size_t i = 0; i < size(); ++i) {
    for (std::size_t j = begins_[i]; j < i; ++j) { vector[i] -= at(i, j) * vector[j]; }
    vector[i] /= at(i, i);
  }
}

void Regression::solve_upper(std::vector<double>& vector) const {
  for (std::size_t i = size(); i-- > 0;) {
    vector[i] /= at(i, i);
    for (std::size_t j = begins_[i]; j < i; ++j) { vector[j] -= at(i, j) * vector[i]; }
  }
}

}  // namespace murmur::moa
