#include "answers/run/strategy.h"

#include <algorithm>

namespace murmur::moa {

std::optional<Strategy> strategy_from(std::string_view name) {
  const auto found = std::ranges::find(kStrategies, name, &Strategy::name);
  return found == kStrategies.end() ? std::nullopt : std::optional(**found);
}

}  // namespace murmur::moa
