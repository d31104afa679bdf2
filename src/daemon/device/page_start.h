#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/result.h"
#include "cluster/gossip/join_token.h"
#include "daemon/cluster/cluster_search.h"
#include "daemon/settings/node_config.h"
#include "server/admin/device_service.h"

namespace murmur::daemon {

/// What a command and the node that it runs tell each other. A device without a cluster runs a node
/// that is in none. That one stops once its owner has chosen on the page.
struct PageStart {
  std::function<void(const std::string& url)> on_listening;  ///< null: not started for the page
  std::optional<std::uint16_t> port;                         ///< of the last node that has run
  std::optional<NodeConfig> coming;  ///< the node after the choice; empty: there is none to make
  bool goes_on = false;              ///< the node stops for a step on the page; another follows
  std::optional<gossip::JoinToken> token = {};  ///< of the chosen cluster; empty: a new one
};

/// Takes the page's steps toward that choice. One thread.
class PageSetup {
 public:
  /// `start` must outlive it; null: no other node can follow this one. `end_node` makes the node
  /// leave its cluster, if it has one, and stop.
  PageSetup(boost::asio::any_io_executor executor, PageStart* start,
            std::function<void()> end_node);

  /// As http::DeviceService::set_up().
  [[nodiscard]] Result<http::SetupView> take(const std::string& step, const std::string& digits);

 private:
  void choose(std::optional<gossip::JoinToken> token);
  void look_for_admission();

  boost::asio::any_io_executor executor_;
  PageStart* start_;
  std::function<void()> end_node_;
  std::optional<ClusterSearch> search_;
  std::string confirmed_;  // the digits that the owner has seen on both devices
};

}  // namespace murmur::daemon
