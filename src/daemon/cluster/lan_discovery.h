#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "cluster/gossip/endpoint.h"
#include "engine/child_process.h"

namespace murmur::daemon {

// Discovery on a local network by multicast DNS (RFC 6762, 6763). Uses Avahi's programs
// avahi-publish-service and avahi-browse as child processes. If they are not installed or Avahi
// does not run, nodes go on without discovery. Everyone on the network can read what is published:
// that a node gossips, and at which address. Joining still needs the key.

/// Publishes a node's gossip address for as long as it exists.
class LanAnnouncement {
 public:
  /// Does not publish a node on loopback, or if Avahi is not installed.
  LanAnnouncement(const boost::asio::any_io_executor& executor, const std::string& node,
                  const gossip::Endpoint& endpoint);

 private:
  std::unique_ptr<engine::ChildProcess> publisher_;  // null: the program is not installed
};

/// Returns the gossip addresses of nodes on this network as HOST:PORT, at most
/// gossip::JoinToken::kSeedsMax of them. Waits for Avahi's answer for at most `patience`.
[[nodiscard]] std::vector<std::string> browse_lan(Duration patience);

/// Returns the node's gossip address from a line of `avahi-browse --parsable --resolve`.
[[nodiscard]] std::optional<std::string> seed_in_line(std::string_view line);

}  // namespace murmur::daemon
