#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/rng.h"
#include "base/time.h"
#include "cluster/gossip/endpoint.h"
#include "cluster/gossip/keyring.h"

namespace murmur::pairing {

/// The message by which a member shows itself to the other members on one of its networks. Its
/// format is in docs/dev/devices.md.
struct Beacon {
  static constexpr std::size_t kFormerMax = 3;
  static constexpr std::size_t kEchoesMax = 24;

  std::string name;
  gossip::Endpoint endpoint;             ///< where it gossips
  std::vector<gossip::Endpoint> former;  ///< where it has gossiped since its start, and has left
  std::uint16_t company = 0;             ///< how many other members it is connected with
  bool is_home = false;                  ///< `endpoint` is on the network that carries this beacon
  bool searches = false;                 ///< it asks all members to echo its challenge
  std::uint64_t challenge = 0;
  /// Challenges of other members. Each proves to its owner that this beacon is not a recording.
  std::vector<std::uint64_t> echoes;

  friend bool operator==(const Beacon&, const Beacon&) = default;
};

/// Encrypts a beacon for the holders of the cluster's key. All beacons have the same length.
/// Requires a name that gossip allows, and lists within their limits.
[[nodiscard]] std::string seal_beacon(const Beacon& beacon, const gossip::Key& cluster_key,
                                      gossip::NonceSource& nonces);

/// Returns nothing unless the datagram is a beacon that was sealed with one of these keys.
[[nodiscard]] std::optional<Beacon> open_beacon(std::string_view datagram,
                                                const gossip::Keyring& cluster_keys);

/// One of this device's networks, named by the endpoint that the node has or would have there.
using Network = gossip::Endpoint;

/// Another member, as seen from this device's networks.
struct Neighbour {
  std::set<Network> heard_on;  ///< where its beacons arrive; none from an older version
  std::set<Network> home_on;   ///< those that lead to its own endpoint
  std::size_t company = 0;     ///< how many other members it is connected with; 0 if not known
};

/// Returns the network on which a node should gossip that is `here` now, connected with `company`
/// others. Prefers the network with the most members, then that of the largest connected group,
/// then the one where most gossip already, then IPv4 and the lower address. So members that share
/// several networks all choose the same one. Never leaves a member behind that sends no beacons.
[[nodiscard]] Network choose_network(const Network& here, std::size_t company,
                                     std::span<const Network> networks,
                                     std::span<const Neighbour> neighbours);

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
