#pragma once

#include <memory>
#include <string_view>
#include <variant>
#include <vector>

#include "base/result.h"
#include "base/rng.h"

namespace murmur::sim {

/// The distribution of a length or a time; its user decides on the unit (seconds, tokens). It is
/// cheap to copy, because copies share measured values.
class Distribution {
 public:
  static constexpr double kValueMax = 1e9;      ///< of a mean or a measured value
  static constexpr double kVariationMax = 100;  ///< of log_normal's coefficient of variation
  static constexpr double kNormalVariationMax = 0.33;

  /// Always `value`. Requires 0 <= value <= kValueMax.
  [[nodiscard]] static Distribution constant(double value);
  /// Requires 0 < mean <= kValueMax.
  [[nodiscard]] static Distribution exponential(double mean);
  /// Takes the mean and coefficient of variation (standard deviation over mean) of the values, not
  /// those of their logarithm. Requires 0 < mean <= kValueMax and 0 < variation <= kVariationMax.
  [[nodiscard]] static Distribution log_normal(double mean, double variation);
  /// Takes mean and coefficient of variation. Draws below 0 become 0. With 0 < variation <=
  /// kNormalVariationMax, they are so few that the mean stays the same to 1e-4.
  [[nodiscard]] static Distribution normal(double mean, double variation);
  /// Draws each of `values` equally often. Requires at least one, and each in (0, kValueMax].
  [[nodiscard]] static Distribution empirical(std::vector<double> values);

  /// Returns a random value, which is never negative.
  [[nodiscard]] double draw(Rng& rng) const;
  [[nodiscard]] double mean() const { return mean_; }
  /// Returns the variance over the square of the mean. This is c^2 in Pollaczek and Khinchine's
  /// formula for the mean wait of M/G/1, rho mean (1 + c^2) / (2 (1 - rho)). It is 0 for a constant
  /// and 1 for an exponential distribution.
  [[nodiscard]] double squared_variation() const { return squared_variation_; }

 private:
  struct Constant {};
  struct Exponential {};
  struct Normal {
    double deviation;
  };
  struct LogNormal {
    double log_mean;
    double log_deviation;
  };
  struct Empirical {
    std::shared_ptr<const std::vector<double>> values;
  };
  using Shape = std::variant<Constant, Exponential, Normal, LogNormal, Empirical>;

  Distribution(Shape shape, double mean, double squared_variation)
      : shape_(std::move(shape)),
        mean_(mean),
        squared_variation_(squared_variation) {}

  Shape shape_;
  double mean_;
  double squared_variation_;
};

/// Reads `const:S`, `exp:S`, `normal:S:CV` or `lognormal:S:CV`. The error lists the allowed forms
/// and ranges in one line that starts with "must be"; the caller adds which option or key is meant.
/// This reads no files: a caller that allows `file:F` looks for that prefix first, and passes the
/// content of F to parse_measured().
[[nodiscard]] Result<Distribution> parse_distribution(std::string_view text);

/// Reads the measured values in a file's text: one number in (0, kValueMax] per line, at least one.
/// Ignores empty lines and those that start with #. The error names the line.
[[nodiscard]] Result<std::vector<double>> parse_measured(std::string_view text);

}  // namespace murmur::sim
