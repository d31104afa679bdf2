#include "lab/eval/setting.h"

#include <algorithm>

#include "base/numbers.h"
#include "base/text.h"

namespace murmur::eval {
namespace {

/// Returns the number after "M=" or "k=".
std::optional<std::uint32_t> value_of(std::string_view part, std::string_view name,
                                      std::uint32_t most) {
  part = trimmed(part);
  if (!part.starts_with(name)) { return std::nullopt; }
  return as_number_within<std::uint32_t>(part.substr(name.size()), 0, most);
}

Result<Setting> parse_setting(std::string_view text, const SettingLimits& limits) {
  const std::size_t comma = std::min(text.find(','), text.size());
  const auto layers = value_of(text.substr(0, comma), "M=", limits.layers);
  const auto fan_out =
      value_of(text.substr(std::min(comma + 1, text.size())), "k=", limits.fan_out);
  if (!layers || !fan_out) {
    return Error{"\"" + std::string(text) + "\" is not a setting like M=1,k=3 (M at most " +
                 std::to_string(limits.layers) + ", k at most " + std::to_string(limits.fan_out) +
                 ")"};
  }
  return Setting{.layers = *layers, .fan_out = *fan_out};
}

Result<std::vector<Setting>> parse_shapes(std::string_view text, const SettingLimits& limits) {
  std::vector<Setting> shapes;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find(';'));
    text.remove_prefix(std::min(part.size() + 1, text.size()));
    if (trimmed(part).empty()) { continue; }
    const auto shape = parse_setting(trimmed(part), limits);
    if (!shape) { return shape.error(); }
    if (std::find(shapes.begin(), shapes.end(), *shape) != shapes.end()) {
      return Error{"the sweep contains " + shape_of(*shape) + " twice"};
    }
    shapes.push_back(*shape);
  }
  if (shapes.empty()) { return Error{"the sweep contains no setting such as M=1,k=3"}; }
  return shapes;
}

/// Adds the settings of a strategy for a shape that has layers.
void add_layered(Setting setting, const Variants& variants, std::vector<Setting>& settings) {
  if (setting.strategy.takes_samples) { return; }
  if (!setting.strategy.takes_aggregator) {
    settings.push_back(setting);
    return;
  }
  for (const moa::Aggregator aggregator : variants.aggregators) {
    setting.aggregator = aggregator;
    settings.push_back(setting);
  }
}

/// Returns the aggregator's name after the separator, unless it is the usual one.
std::string aggregator_suffix(const Setting& setting, const std::string& separator) {
  if (setting.aggregator == moa::Aggregator::Own) { return {}; }
  return separator + std::string(to_string(setting.aggregator));
}

}  // namespace

std::string shape_of(const Setting& setting) {
  if (setting.samples > 0) { return "samples=" + std::to_string(setting.samples); }
  return "M=" + std::to_string(setting.layers) + ",k=" + std::to_string(setting.fan_out) +
         aggregator_suffix(setting, ",");
}

std::string file_name_of(const Setting& setting) {
  const std::string plan(setting.strategy.name);
  if (setting.samples > 0) { return plan + ".samples" + std::to_string(setting.samples); }
  return plan + ".M" + std::to_string(setting.layers) + "k" + std::to_string(setting.fan_out) +
         aggregator_suffix(setting, ".");
}

std::string to_string(const Setting& setting) {
  return std::string(setting.strategy.name) + " " + shape_of(setting);
}

Result<std::vector<Setting>> parse_sweep(std::string_view text,
                                         const std::vector<moa::Strategy>& strategies,
                                         const SettingLimits& limits, const Variants& variants) {
  const auto shapes = parse_shapes(text, limits);
  if (!shapes) { return shapes.error(); }
  std::vector<Setting> settings;
  for (const moa::Strategy& strategy : strategies) {
    for (Setting setting : *shapes) {
      setting.strategy = strategy;
      if (setting.layers > 0) {
        add_layered(setting, variants, settings);
      } else if (strategy == strategies.front()) {
        settings.push_back(setting);
      }
    }
    if (!strategy.takes_samples) { continue; }
    for (const std::uint32_t samples : variants.samples) {
      settings.push_back({.strategy = strategy, .layers = 1, .samples = samples});
    }
  }
  return settings;
}

}  // namespace murmur::eval
