#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "daemon/core/core_loop.h"
#include "daemon/device/arrangement_view.h"
#include "daemon/lending/node_lending.h"
#include "net/task_group.h"

namespace murmur::daemon {

/// Returns a member as gossip describes it, until it has reported. It keeps its model. `own` stands
/// in for the speeds that it does not announce.
[[nodiscard]] models::Housemate housemate_of(const LivingMember& member, const split::Speeds& own);

/// What the members report for arranging. A request carries this node's order and an answer the
/// member's, so the newest one reaches a device that was away. Call it on the node's thread.
class Household {
 public:
  struct Self {
    std::function<HousemateReport()> report;
    std::function<void(const std::string& order)> hear;
  };

  /// `loop` and `lending` must outlive it. The others leave out a device that `works_alone`, so it
  /// must not plan for them either.
  Household(CoreLoop& loop, NodeLending& lending, bool works_alone, Self self);

  /// Asks all members, and waits a moment for their answers.
  [[nodiscard]] boost::asio::awaitable<void> survey();
  /// Has this device too. One that sleeps keeps its last report, and one that has left has none.
  [[nodiscard]] const std::map<std::string, HousemateReport>& reports() const { return reports_; }
  /// Returns the other members that are awake, and work for this node.
  [[nodiscard]] std::vector<LivingMember> members() const;

 private:
  [[nodiscard]] boost::asio::awaitable<void> ask(LivingMember member);

  CoreLoop& loop_;
  NodeLending& lending_;
  bool works_alone_;
  std::shared_ptr<Self> self_;
  std::map<std::string, HousemateReport> reports_;
  std::map<std::string, Instant> met_at_;
  std::set<std::string> asked_;  // and they have not answered yet
  net::TaskGroup tasks_;
};

}  // namespace murmur::daemon
