#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/time.h"
#include "cluster/gossip/endpoint.h"

namespace murmur::daemon {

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
