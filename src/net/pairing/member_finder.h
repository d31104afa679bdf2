#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/rng.h"
#include "base/time.h"
#include "net/pairing/beacon.h"
#include "net/pairing/network_choice.h"

namespace murmur::pairing {

/// A node's place among its networks and in its cluster.
struct Surroundings {
  Network here;                                     ///< where it gossips
  std::vector<Network> networks;                    ///< where it could
  std::map<std::string, gossip::Endpoint> members;  ///< the others that it is connected with

  friend bool operator==(const Surroundings&, const Surroundings&) = default;
};

/// The orders of one tick.
struct Findings {
  /// To send on every network, with `is_home` set on the node's own.
  std::optional<Beacon> beacon;
  std::optional<Network> move_to;
  std::vector<gossip::Endpoint> join;
  /// Members that keep gossiping on another network than this node, although they share one.
  std::vector<std::string> out_of_reach;
  bool found_nobody = false;  ///< a search has ended, and the node is alone on all its networks
};

/// Finds the members of a node's cluster on its networks, whatever their addresses are.
///
/// A node sends a beacon now and then. It searches when its surroundings change or it hears a
/// stranger: a member that it is not connected with at that endpoint. During a search it collects
/// the beacons that echo its challenge, and acts on those alone. Then it moves to a better network,
/// or joins the strangers on its own.
class MemberFinder {
 public:
  static constexpr Duration kTickEvery = std::chrono::seconds(1);
  static constexpr Duration kSearchFor = std::chrono::seconds(3);
  static constexpr Duration kBeaconEvery = std::chrono::seconds(10);
  /// In a larger cluster only about this many members send beacons at a time.
  static constexpr std::size_t kSendersMax = 16;

  /// Returns the networks of this device that lead to an endpoint.
  using WaysTo = std::function<std::vector<Network>(const gossip::Endpoint&)>;

  /// `seed` must be random: a challenge that is used again lets a recording pass for an answer.
  MemberFinder(std::string name, std::uint64_t seed, WaysTo ways_to);

  /// Call it every kTickEvery.
  [[nodiscard]] Findings tick(Instant now, Surroundings surroundings);
  /// Takes a beacon that has arrived on a network. Returns whether it is proved to be recent.
  bool hear(const Network& network, const Beacon& beacon);

 private:
  static constexpr std::size_t kAnswersMax = 256;

  struct Answer {
    gossip::Endpoint endpoint;
    Neighbour neighbour;
  };

  void take(Surroundings surroundings);
  [[nodiscard]] bool is_stranger(const std::string& name, const gossip::Endpoint& endpoint) const;
  [[nodiscard]] bool wants_search(Instant now) const;
  void begin_search(Instant now);
  void end_search(Instant now, Findings& out);
  void meet_strangers(Findings& out);
  [[nodiscard]] std::vector<Neighbour> neighbours() const;
  [[nodiscard]] std::optional<Beacon> beacon_if_due(Instant now);

  std::string name_;
  Rng rng_;
  WaysTo ways_to_;
  std::optional<Surroundings> around_;  // empty: before the first tick
  std::vector<gossip::Endpoint> former_;
  std::vector<std::uint64_t> echoes_;  // for the next beacon
  Instant beacon_at_;
  bool is_sender_ = true;

  std::optional<Instant> search_ends_at_;  // set during a search
  std::uint64_t challenge_ = 0;
  std::map<std::string, Answer> answers_;
  bool has_news_ = false;  // a reason to search at once

  // Strangers that the last search found. Searching for them again can wait.
  std::map<std::string, gossip::Endpoint> strangers_;
  bool strangers_remain_ = false;
  unsigned vain_searches_ = 0;  // successive ones that found the same strangers
  Instant rests_until_;
};

}  // namespace murmur::pairing
