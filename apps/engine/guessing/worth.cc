#include "worth.h"

#include <algorithm>
#include <cmath>

namespace murmur::guessing {

std::size_t HitRates::band_of(const Guess& guess) {
  return std::min(static_cast<std::size_t>(guess.chance * kBands), kBands - 1);
}

void HitRates::note(const Line& line, std::span<const Token> written) {
  constexpr double kKept = 0.96;
  for (std::size_t i = 0; i < std::min(line.size(), written.size()); ++i) {
    const bool is_hit = line[i].piece.token == written[i];
    Count& count = counts_.at(band_of(line[i]));
    count = {(kKept * count.hits) + (is_hit ? 1 : 0), (kKept * count.guesses) + 1};
    if (!is_hit) { break; }
  }
}

std::vector<double> HitRates::reach_of(const Line& line) const {
  constexpr double kTrust = 2;  // a claim counts like this many guesses
  std::vector<double> reach;
  for (double chance = 1; const Guess& guess : line) {
    const Count& count = counts_.at(band_of(guess));
    chance *= (count.hits + (kTrust * guess.chance)) / (count.guesses + kTrust);
    reach.push_back(chance);
  }
  return reach;
}

/// A small step waits for memory, and a larger one for arithmetic.
double StepCosts::shape(std::size_t tokens) const {
  const auto size = static_cast<double>(tokens);
  const double usual = tokens > 0 && tokens <= measured_.size()
                           ? measured_[tokens - 1] / measured_[0]
                           : std::max(0.87 + (0.13 * size), 0.3 + (0.27 * size));
  const double attention = depth_ * (0.65 + (0.35 * size));
  return (usual * std::exp(log_errors_.at(tokens))) + attention;
}

void StepCosts::note(std::size_t tokens, double seconds) {
  constexpr double kToShape = 0.15;
  constexpr double kToLevel = 0.4;
  constexpr double kKept = 0.998;  // so a size that had bad luck is tried again
  if (seconds <= 0) { return; }
  if (level_ == 0) { level_ = seconds / shape(tokens); }
  const double error = std::log(seconds / (level_ * shape(tokens)));
  for (double& it : log_errors_) { it *= kKept; }
  if (tokens > 1) { log_errors_.at(tokens) += kToShape * std::clamp(error, -0.5, 0.5); }
  level_ *= std::exp(kToLevel * error);
}

StepCosts::Choice StepCosts::choose(std::span<const double> reach) const {
  constexpr double kGainMin = 1.02;  // of each further choice; less may be noise
  Choice best;
  double expected = 1;
  const std::size_t most = measured_.empty() ? kLineMax : measured_.size() - 1;
  for (std::size_t count = 1; count <= std::min(reach.size(), most); ++count) {
    expected += reach[count - 1];
    const double gain = expected / std::max(shape(count + 1) / shape(1), 1.0);
    if (gain > kGainMin * best.gain) { best = {count, gain}; }
  }
  return best;
}

}  // namespace murmur::guessing
