#include "lab/sim/distribution.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <utility>

#include "base/numbers.h"
#include "base/overloaded.h"
#include "base/result.h"
#include "base/text.h"

namespace murmur::sim {
namespace {

bool is_value(double value) { return value > 0 && value <= Distribution::kValueMax; }

}  // namespace

Distribution Distribution::constant(double value) {
  MURMUR_ASSERT(value == 0 || is_value(value));
  return {Constant{}, value, 0};
}

Distribution Distribution::exponential(double mean) {
  MURMUR_ASSERT(is_value(mean));
  return {Exponential{}, mean, 1};
}

Distribution Distribution::normal(double mean, double variation) {
  MURMUR_ASSERT(is_value(mean));
  MURMUR_ASSERT(variation > 0 && variation <= kNormalVariationMax);
  return {Normal{mean * variation}, mean, variation * variation};
}

Distribution Distribution::log_normal(double mean, double variation) {
  MURMUR_ASSERT(is_value(mean));
  MURMUR_ASSERT(variation > 0 && variation <= kVariationMax);
  const double log_variance = std::log1p(variation * variation);
  return {LogNormal{std::log(mean) - log_variance / 2, std::sqrt(log_variance)}, mean,
          variation * variation};
}

Distribution Distribution::empirical(std::vector<double> values) {
  MURMUR_ASSERT(!values.empty());
  MURMUR_ASSERT(std::all_of(values.begin(), values.end(), is_value));
  const auto count = static_cast<double>(values.size());
  double mean = 0;
  for (const double value : values) { mean += value / count; }
  double variance = 0;
  for (const double value : values) { variance += (value - mean) * (value - mean) / count; }
  return {Empirical{std::make_shared<const std::vector<double>>(std::move(values))}, mean,
          variance / (mean * mean)};
}

double Distribution::draw(Rng& rng) const {
  return std::visit(
      Overloaded{
          [&](const Constant&) { return mean_; },
          // 1 - u lies in (0, 1], where the logarithm is finite.
          [&](const Exponential&) { return -mean_ * std::log(1.0 - rng.uniform01()); },
          [&](const Normal& shape) {
            return std::max(0.0, mean_ + shape.deviation * rng.standard_normal());
          },
          [&](const LogNormal& shape) {
            return std::exp(shape.log_mean + shape.log_deviation * rng.standard_normal());
          },
          [&](const Empirical& shape) { return (*shape.values)[rng.below(shape.values->size())]; },
      },
      shape_);
}

namespace {

/// Reads all of `text` as a number in [0, largest].
std::optional<double> number(std::string_view text, double largest) {
  return as_number_within(text, 0.0, largest);
}

/// Returns the text before the first `mark` and the text after it; without a `mark`, all of it and
/// nothing.
std::pair<std::string_view, std::string_view> split(std::string_view text, char mark) {
  const std::size_t at = text.find(mark);
  if (at == std::string_view::npos) { return {text, {}}; }
  return {text.substr(0, at), text.substr(at + 1)};
}

std::optional<Distribution> by_form(std::string_view form, std::string_view parameters) {
  const auto [first, second] = split(parameters, ':');
  if (form == "lognormal" || form == "normal") {
    const bool is_normal = form == "normal";
    const auto mean = number(first, Distribution::kValueMax);
    const auto variation =
        number(second, is_normal ? Distribution::kNormalVariationMax : Distribution::kVariationMax);
    if (!mean || *mean == 0 || !variation || *variation == 0) { return std::nullopt; }
    return is_normal ? Distribution::normal(*mean, *variation)
                     : Distribution::log_normal(*mean, *variation);
  }
  const auto value = number(parameters, Distribution::kValueMax);
  if (!value) { return std::nullopt; }
  if (form == "const") { return Distribution::constant(*value); }
  if (form == "exp" && *value > 0) { return Distribution::exponential(*value); }
  return std::nullopt;
}

}  // namespace

Result<Distribution> parse_distribution(std::string_view text) {
  const auto [form, parameters] = split(text, ':');
  if (const auto distribution = by_form(form, parameters)) { return *distribution; }
  return Error{
      "must be const:S (S from 0 to 1e9), exp:S (S above 0, to 1e9), normal:S:CV (CV above 0, to "
      "0.33) or lognormal:S:CV (CV above 0, to 100)"};
}

Result<std::vector<double>> parse_measured(std::string_view text) {
  std::vector<double> values;
  for (std::size_t line = 1; !text.empty(); ++line) {
    auto [content, rest] = split(text, '\n');
    text = rest;
    content = trimmed(content);
    if (content.empty() || content.starts_with('#')) { continue; }
    const auto value = number(content, Distribution::kValueMax);
    if (!value || *value == 0) {
      return Error{"line " + std::to_string(line) + " must be one number above 0, to 1e9"};
    }
    values.push_back(*value);
  }
  if (values.empty()) { return Error{"must hold at least one number above 0, to 1e9"}; }
  return values;
}

}  // namespace murmur::sim
