#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "moa/run/plan.h"

namespace murmur::eval {

/// One way of answering to measure.
struct Setting {
  moa::Strategy strategy = moa::Strategy::kAuto;
  std::uint32_t layers = 0;   ///< M
  std::uint32_t fan_out = 0;  ///< k
  friend auto operator<=>(const Setting&, const Setting&) = default;

  /// Returns the setting that stands for all settings without layers: the node's own model alone.
  [[nodiscard]] Setting canonical() const { return layers == 0 ? Setting{} : *this; }
};

/// "M=1,k=3"
[[nodiscard]] std::string shape_of(const Setting& setting);
/// "auto M=1,k=3"
[[nodiscard]] std::string to_string(const Setting& setting);

/// The limits of a request and of the current network.
struct SettingLimits {
  std::uint32_t layers = 0;
  std::uint32_t fan_out = 0;
};

/// Parses "M=0,k=0;M=1,k=3" and combines each part with each strategy; a part without layers is
/// used once, with the first strategy. The error says what is wrong with which part. Requires at
/// least one strategy.
[[nodiscard]] Result<std::vector<Setting>> parse_sweep(std::string_view text,
                                                       const std::vector<moa::Strategy>& strategies,
                                                       const SettingLimits& limits);

}  // namespace murmur::eval
