#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace murmur::moa {

/// Bayesian logistic regression in which each log-odds is a sum of effects, and each effect has a
/// normal prior around 0. The uncertainty of the fit is Laplace's approximation.
///
/// The cost is nearly linear in the number of effects if those that occur together have
/// neighbouring numbers, except for a few that come last.
class Regression {
 public:
  /// Answers whose log-odds of being right are `offset` plus these effects.
  struct Row {
    std::vector<std::size_t> effects;
    double offset = 0;
    double right = 0;
    double answers = 0;
  };

  Regression() = default;
  /// Takes the standard deviation of each effect's prior; all > 0.
  explicit Regression(std::vector<double> spreads);

  /// Takes one step of Newton's method toward the most probable effects. Returns the step's length.
  double improve(std::span<const Row> rows);

  [[nodiscard]] double value(std::size_t effect) const { return values_[effect]; }
  [[nodiscard]] double log_odds_of(const Row& row) const;
  /// Returns the variance of the sum of all effects, each times its factor. Requires improve().
  [[nodiscard]] double variance(std::vector<double> factors) const;
  [[nodiscard]] std::size_t size() const { return values_.size(); }

 private:
  void factorise();
  void solve_lower(std::vector<double>& vector) const;
  void solve_upper(std::vector<double>& vector) const;
  [[nodiscard]] double& at(std::size_t row, std::size_t column) {
    return lower_[(row * size()) + column];
  }
  [[nodiscard]] double at(std::size_t row, std::size_t column) const {
    return lower_[(row * size()) + column];
  }

  std::vector<double> spreads_;
  std::vector<double> values_;
  std::vector<double> lower_;        // the curvature's lower half, and then its Cholesky factor
  std::vector<std::size_t> begins_;  // for each row of lower_, the first column that is not 0
};

}  // namespace murmur::moa
