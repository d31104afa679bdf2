#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/say.h"
#include "base/time.h"
#include "cluster/gossip/endpoint.h"
#include "cluster/gossip/keyring.h"
#include "daemon/settings/cluster_config.h"
#include "daemon/settings/data_folder.h"

namespace murmur::daemon {

/// The keys with which a node starts.
struct StartingKeys {
  gossip::Keyring ring;  ///< empty for an unencrypted cluster
  bool is_new = false;   ///< the folder does not have it yet
};
/// Returns the keys in the folder. If there are none, `up` creates one, and `join` takes the one in
/// its token. A token with a new key replaces the folder's keys if it names a member that the
/// folder remembers. Saves nothing, because the start may still fail. The error is one line with
/// the remedy: no key, no encryption outside loopback, or a folder of another cluster.
[[nodiscard]] Result<StartingKeys> starting_keys(const DataFolder& folder,
                                                 const ClusterConfig& config);

/// The members that a node knew when it last ran.
struct RememberedMembers {
  std::vector<gossip::Endpoint> members;
  std::string warning;  ///< why there are none; empty: no problem
};
/// Fails if the node is to join a cluster on loopback but has no address of a member.
[[nodiscard]] Result<RememberedMembers> remembered_members(const DataFolder& folder,
                                                           const ClusterConfig& config);

/// Returns how to start a node in the cluster of the default data folder, for one that was started
/// without gossip; empty if that folder belongs to no cluster.
[[nodiscard]] Sentence hint_at_cluster();

/// The functions that a seeker needs from its node.
struct Seeking {
  std::function<bool()> is_alone;
  /// HOST:PORT of nodes that may know the cluster, the likeliest first; called in each round.
  std::function<std::vector<std::string>()> seeds;
  std::function<void(std::vector<gossip::Endpoint>)> join;
};

/// Searches for the cluster while this node knows no other member: tries a few seeds at a time, in
/// turn, with growing pauses. Resolves host names again each time, because a host may start later
/// or change its address. One thread.
class ClusterSeeker {
 public:
  /// More of them find a member sooner if many are gone; fewer cause less traffic if all are.
  static constexpr std::size_t kSeedsPerRound = 4;

  ClusterSeeker(const boost::asio::any_io_executor& executor, Seeking seeking);

  /// Searches until stop().
  [[nodiscard]] boost::asio::awaitable<void> run();
  void stop();

 private:
  [[nodiscard]] boost::asio::awaitable<void> look();
  [[nodiscard]] boost::asio::awaitable<std::vector<gossip::Endpoint>> find(std::string seed);

  Seeking seeking_;
  boost::asio::steady_timer timer_;
  bool stopped_ = false;
  std::size_t next_ = 0;                        // index of the next seed
  std::map<std::string, std::string> trouble_;  // by seed: the last message about it
};

}  // namespace murmur::daemon
