#include "answers/run/strategy.h"

#include <algorithm>

namespace murmur::moa {

std::optional<Strategy> strategy_from(std::string_view name) {
  const auto found = std::ranges::find(kStrategies, name, &Strategy::name);
  return found == kStrategies.end() ? std::nullopt : std::optional(**found);
}

std::string_view to_string(PeerChoice choice) {
  switch (choice) {
    case PeerChoice::Uniform: return "uniform";
    case PeerChoice::Capacity: return "capacity";
    case PeerChoice::Distinct: return "distinct";
  }
  return "uniform";
}

std::optional<PeerChoice> peer_choice_from(std::string_view name) {
  for (const PeerChoice choice :
       {PeerChoice::Uniform, PeerChoice::Capacity, PeerChoice::Distinct}) {
    if (name == to_string(choice)) { return choice; }
  }
  return std::nullopt;
}

std::string_view to_string(Aggregator aggregator) {
  return aggregator == Aggregator::Own ? "own" : "strongest";
}

std::optional<Aggregator> aggregator_from(std::string_view name) {
  for (const Aggregator aggregator : {Aggregator::Own, Aggregator::Strongest}) {
    if (name == to_string(aggregator)) { return aggregator; }
  }
  return std::nullopt;
}

}  // namespace murmur::moa
