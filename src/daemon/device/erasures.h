#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "daemon/driver/node_driver.h"
#include "daemon/lending/node_lending.h"
#include "daemon/settings/start.h"
#include "net/task_group.h"
#include "server/admin/device_service.h"

namespace murmur::daemon {

/// Erases texts from the prompt caches of this device and of the members. A member that is away
/// gets the order when it is back, also after a restart of this node. One thread.
class Erasures {
 public:
  /// All arguments must outlive it, and so must those of join().
  Erasures(NodeDriver& driver, const NodeConfig& config, const StartPlan& plan);
  void join(const Cluster& cluster, const NodeLending& lending);

  /// See http::DeviceService::erase_cached().
  void erase(const http::EraseOrder& order, const http::OnErased& done);

 private:
  [[nodiscard]] boost::asio::awaitable<void> tell_all(http::Erased result, http::OnErased done);
  [[nodiscard]] boost::asio::awaitable<void> tell(LivingMember member);
  [[nodiscard]] boost::asio::awaitable<void> keep_telling();
  void save();

  NodeDriver& driver_;
  const NodeConfig& config_;
  const StartPlan& plan_;
  const Cluster* cluster_ = nullptr;
  const NodeLending* lending_ = nullptr;
  std::map<std::string, std::set<prompt::Source>> owed_;  // by member
  std::set<std::string> with_foreign_cache_;              // as their last answers said
  std::string saved_;
  net::TaskGroup tasks_;
};

}  // namespace murmur::daemon
