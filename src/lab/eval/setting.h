#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "answers/run/strategy.h"
#include "base/result.h"

namespace murmur::eval {

/// One way of answering to measure.
struct Setting {
  moa::Strategy strategy = moa::Strategy::kAuto;
  std::uint32_t layers = 0;   ///< M
  std::uint32_t fan_out = 0;  ///< k
  std::uint32_t samples = 0;  ///< of a strategy that takes them, with M = 1 and k = 0; else 0
  moa::Aggregator aggregator = moa::Aggregator::Own;
  friend auto operator<=>(const Setting&, const Setting&) = default;

  /// Returns the setting that stands for all settings without layers: the node's own model alone.
  [[nodiscard]] Setting canonical() const { return layers == 0 ? Setting{} : *this; }
};

/// "M=1,k=3", "M=1,k=3,strongest" or "samples=6"
[[nodiscard]] std::string shape_of(const Setting& setting);
/// "auto M=1,k=3"
[[nodiscard]] std::string to_string(const Setting& setting);
/// Returns the setting as a part of a file's name: "auto.M1k3", "moa.M1k3.strongest",
/// "self-moa.samples6".
[[nodiscard]] std::string file_name_of(const Setting& setting);

/// The limits of a request and of the current network.
struct SettingLimits {
  std::uint32_t layers = 0;
  std::uint32_t fan_out = 0;
};

/// The values to compare for the options that only some strategies take. Neither list is empty.
struct Variants {
  std::vector<std::uint32_t> samples = {moa::Plan().samples};
  std::vector<moa::Aggregator> aggregators = {moa::Plan().aggregator};
};

/// Parses "M=0,k=0;M=1,k=3" and combines each part with each strategy, and with each aggregator if
/// the strategy takes one. A strategy that takes samples has a setting for each number of them
/// instead. A part without layers is used once, with the first strategy. The error says what is
/// wrong with which part. Requires at least one strategy.
[[nodiscard]] Result<std::vector<Setting>> parse_sweep(std::string_view text,
                                                       const std::vector<moa::Strategy>& strategies,
                                                       const SettingLimits& limits,
                                                       const Variants& variants = {});

}  // namespace murmur::eval
