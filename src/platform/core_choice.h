#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <vector>

namespace murmur::platform {

/// Returns how many of these cores, from the fastest down, are fastest together. The engine's
/// threads wait for each other, so the slowest one sets the pace of all. `speeds` has any unit; if
/// all are 0, all cores count.
[[nodiscard]] inline std::uint32_t cores_worth_using(std::vector<std::uint64_t> speeds) {
  std::ranges::sort(speeds, std::greater());
  std::uint32_t best = 1;
  for (std::uint32_t count = 2; count <= speeds.size(); ++count) {
    if (count * speeds[count - 1] >= best * speeds[best - 1]) { best = count; }
  }
  return best;
}

}  // namespace murmur::platform
