#include "net/pairing/network_choice.h"

#include <algorithm>
#include <tuple>

namespace murmur::pairing {
namespace {

/// The merits of a network, the most important first.
struct Merits {
  std::size_t members = 0;
  std::size_t company = 0;
  std::size_t at_home = 0;

  [[nodiscard]] auto rank() const { return std::tuple(members, company, at_home); }
};

Merits merits_of(const Network& network, std::span<const Neighbour> neighbours) {
  Merits merits;
  for (const Neighbour& neighbour : neighbours) {
    const bool is_home = neighbour.home_on.contains(network);
    if (is_home || neighbour.heard_on.contains(network)) { ++merits.members; }
    if (!is_home) { continue; }
    ++merits.at_home;
    merits.company = std::max(merits.company, neighbour.company);
  }
  return merits;
}

bool leaves_behind(const Network& from, const Network& to, std::span<const Neighbour> neighbours) {
  return std::any_of(neighbours.begin(), neighbours.end(), [&](const Neighbour& it) {
    return it.heard_on.empty() && it.home_on.contains(from) && !it.home_on.contains(to);
  });
}

}  // namespace

Network choose_network(const Network& here, std::size_t company, std::span<const Network> networks,
                       std::span<const Neighbour> neighbours) {
  Network best = here;
  Merits most = merits_of(here, neighbours);
  ++most.at_home;  // this node, which the others count too
  most.company = std::max(most.company, company);
  for (const Network& network : networks) {
    if (network == here || leaves_behind(here, network, neighbours)) { continue; }
    const Merits merits = merits_of(network, neighbours);
    if (merits.rank() > most.rank() || (merits.rank() == most.rank() && network < best)) {
      best = network;
      most = merits;
    }
  }
  return best;
}

}  // namespace murmur::pairing
