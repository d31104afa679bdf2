#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/chat/member_job.h"
#include "daemon/driver/node_driver.h"
#include "daemon/lending/node_lending.h"

namespace murmur::daemon {

/// Knows the models of those members that may see this node's prompts, and sends them jobs.
class MemberModels {
 public:
  /// The references must outlive it. `on_news` is called whenever a member has answered, or not.
  MemberModels(NodeDriver& driver, const Cluster& cluster, const NodeLending& lending,
               std::function<void()> on_news);

  /// Asks all members for their offers, or only those whose offers are missing or in doubt.
  void ask(bool all);
  /// Returns whether an answer is due from a member that has not failed before.
  [[nodiscard]] bool is_asking() const;
  /// Returns whether the node has just started, and has not heard from its cluster yet.
  [[nodiscard]] bool is_arriving() const;
  /// Returns whether a member had this model when it went away.
  [[nodiscard]] bool is_away(const std::string& model) const;
  [[nodiscard]] std::vector<wire::ModelOffer> offers() const;
  /// Starts a job, and returns the function that abandons it. Requires that offers() has the
  /// member.
  [[nodiscard]] std::function<void()> start(const std::string& member, const openai::NamedJob& job,
                                            http::ReplySink& sink);

 private:
  struct Known {
    LivingMember who;
    std::vector<wire::ModelOffer> offers = {};
    std::vector<net::HttpClient> idle = {};
    Instant ask_at = {};
    std::optional<Instant> failing_since = {};
    bool is_asked = false;
  };
  using KnownPtr = std::shared_ptr<Known>;
  struct Exchange;

  [[nodiscard]] net::HttpClient take_client(Known& member) const;
  [[nodiscard]] boost::asio::awaitable<void> fetch(KnownPtr member);
  [[nodiscard]] static boost::asio::awaitable<void> run(KnownPtr member,
                                                        std::shared_ptr<Exchange> exchange,
                                                        net::HttpRequest request);

  NodeDriver& driver_;
  const Cluster& cluster_;
  const NodeLending& lending_;
  std::function<void()> on_news_;
  Instant arrived_by_;
  std::map<std::string, KnownPtr> members_;
  std::map<std::string, std::vector<wire::ModelOffer>> last_offers_;  // also of those that are away
  net::TaskGroup tasks_;
};

}  // namespace murmur::daemon
