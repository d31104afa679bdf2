// Chooses the checkpoints of a cache that cannot be cut back: a recurrent state, or a sliding
// window. A changed prompt is read again from the last checkpoint before the change.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace murmur::checkpoints {

/// The first checkpoint from each multiple of this many tokens is a regular one.
inline constexpr std::int64_t kSpacing = 512;

inline bool is_regular(std::int64_t previous, std::int64_t position) {
  return position / kSpacing > previous / kSpacing;
}

/// Returns the checkpoint whose loss would cost the least reading, or nothing if all may stay.
/// `positions` ascend, and the last one always stays. `kept` may stay in any case, and up to `room`
/// more if they are regular. Most changes are expected at the `likely` places.
inline std::optional<std::size_t> surplus(const std::vector<std::int64_t>& positions,
                                          const std::vector<std::int64_t>& likely, std::size_t kept,
                                          std::size_t room) {
  const auto before = [&](std::size_t i) { return i > 0 ? positions[i - 1] : 0; };
  std::size_t regular = 0;
  for (std::size_t i = 0; i < positions.size(); ++i) {
    regular += is_regular(before(i), positions[i]) ? 1 : 0;
  }
  if (positions.size() <= kept + std::min(regular, room)) { return std::nullopt; }
  std::optional<std::size_t> cheapest;
  std::int64_t lowest = INT64_MAX;
  for (std::size_t i = 0; i + 1 < positions.size(); ++i) {
    if (regular <= room && is_regular(before(i), positions[i])) { continue; }
    std::int64_t served = positions[i + 1] - positions[i];
    for (const std::int64_t place : likely) {
      if (place >= positions[i] && place < positions[i + 1]) { served += 4 * positions.back(); }
    }
    if (const std::int64_t cost = served * (positions[i] - before(i)); cost < lowest) {
      lowest = cost;
      cheapest = i;
    }
  }
  return cheapest;
}

}  // namespace murmur::checkpoints
