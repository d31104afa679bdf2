#pragma once

#include <array>
#include <cstddef>
#include <span>
#include <utility>
#include <vector>

#include "guesses.h"

// Measures what guesses gain, and what they cost. Pure.
namespace murmur::guessing {

/// Learns how often a source is right, for each chance that it claims.
class HitRates {
 public:
  /// Compares a line with the tokens that followed. That needs no step that has checked it.
  void note(const Line& line, std::span<const Token> written);
  /// Returns for each guess the chance that it and all before it are right.
  [[nodiscard]] std::vector<double> reach_of(const Line& line) const;

 private:
  struct Count {
    double hits = 0;
    double guesses = 0;
  };
  static constexpr std::size_t kBands = 10;
  [[nodiscard]] static std::size_t band_of(const Guess& guess);

  std::array<Count, kBands> counts_{};
};

/// Learns how long this device takes for a step of each size, from 1 to kLineMax + 1 tokens.
class StepCosts {
 public:
  /// Begins with a processor's usual costs.
  StepCosts() = default;
  /// Begins with the seconds of steps of 1, 2, ... tokens, and never chooses a larger step.
  explicit StepCosts(std::vector<double> measured) : measured_(std::move(measured)) {}

  /// Sets the bytes of the cache that a step reads, relative to those of the weights.
  void set_depth(double cache) { depth_ = measured_.empty() ? cache : 0; }
  void note(std::size_t tokens, double seconds);
  /// Returns 0 before the first note().
  [[nodiscard]] double seconds(std::size_t tokens) const { return level_ * shape(tokens); }

  struct Choice {
    std::size_t count = 0;
    double gain = 1;  ///< against a step of one token
  };
  /// Chooses how many tokens to add to a step's first one, given the chance that each is of use.
  [[nodiscard]] Choice choose(std::span<const double> reach) const;

 private:
  [[nodiscard]] double shape(std::size_t tokens) const;

  std::vector<double> measured_;
  double depth_ = 0;
  // Other programs change the level quickly, but hardly the shape.
  double level_ = 0;
  std::array<double, kLineMax + 2> log_errors_{};  // of the usual shape
};

}  // namespace murmur::guessing
