#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "answers/prompt/custody.h"
#include "base/result.h"
#include "cluster/membership/node_meta.h"
#include "daemon/settings/node_config.h"
#include "engine/device_facts.h"
#include "lending/borrower.h"
#include "lending/bulk_network.h"
#include "lending/model_service.h"

namespace murmur::http {
struct ServerConfig;
}

namespace murmur::daemon {

class Cluster;
class CoreLoop;

/// Another member that has signed its record, and has neither failed nor left.
struct LivingMember {
  lending::Member member;
  membership::NodeMeta meta;
  /// See node::Sharing::trusts(). A lender sees the activations, so a head may use no other.
  bool may_see_prompts = false;
  bool is_suspect = false;

  /// Returns whether it may get this text in this role.
  [[nodiscard]] bool may_get(const prompt::Custody& text, prompt::Recipient::Role role) const {
    return prompt::may_get(text, {role, member.name, may_see_prompts});
  }
};

/// The state of a node as a lender, for its owner.
struct LendingStatus {
  struct Held {
    std::string head;  ///< its name
    lending::LeaseTerms terms;
  };
  std::uint64_t limit_bytes = 0;  ///< 0: lending is off
  std::uint64_t offer_bytes = 0;  ///< the most that a new head would get now
  std::optional<Held> lease;
  Sentence obstacle;  ///< the reason why it offers nothing although lending is on; else empty
};

/// A cluster member's part in lending: its bulk connections, its lender and its borrower. Call it
/// on the node's thread.
class NodeLending {
 public:
  /// The node's own model, as far as it competes with a lease.
  struct OwnUse {
    /// The memory that the model needs although the system counts it as free: its mapped weights,
    /// and while it loads, all that it will take.
    std::uint64_t reserved_bytes = 0;
    bool is_head = false;  ///< it is split, or waits for lenders; the node then lends nothing
  };
  /// Functions of the node, which are called on its thread.
  struct Process {
    std::function<OwnUse()> own_use;
    /// Returns this device's speeds, which are empty if they cannot be measured.
    std::function<boost::asio::awaitable<split::Speeds>()> speeds;
  };

  /// `loop` and `cluster` must outlive it.
  NodeLending(CoreLoop& loop, Cluster& cluster, const NodeConfig& config, Process process);
  ~NodeLending();
  NodeLending(const NodeLending&) = delete;
  NodeLending& operator=(const NodeLending&) = delete;

  /// Makes the server for peers hand bulk connections over.
  void serve_at(http::ServerConfig& peer_server);
  /// Begins to lend. Call it once, when the node has entered its cluster.
  void start();
  /// Reports that the node has moved to the cluster's current address.
  void moved();
  /// Ends the lease that it has given, and gives no more. Leases that it has taken go on.
  void stop_lending();

  /// Returns the other members, by name; none before the node has entered its cluster.
  [[nodiscard]] std::vector<LivingMember> members() const;
  [[nodiscard]] lending::BulkNetwork& network();
  [[nodiscard]] lending::Borrower& borrower();

  [[nodiscard]] LendingStatus status() const;
  /// Sets the most that it lends, and saves that for the next start; 0 switches lending off. A
  /// larger lease ends. Fails if --work-for forbids lending, or if the disk refuses.
  [[nodiscard]] Result<void> set_limit(std::uint64_t bytes);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

/// A cluster member's part in copying models: it sends its own to members, and lets pulls on this
/// device ask them for theirs. Create it on the node's thread when the node enters its cluster.
class ModelSharing {
 public:
  /// `lending` must outlive it. `folder` holds the models.
  ModelSharing(const boost::asio::any_io_executor& executor, NodeLending& lending,
               const Cluster& cluster, const NodeConfig& config, const std::string& folder);

  /// Serves pulls until the executor stops.
  [[nodiscard]] boost::asio::awaitable<void> run() { return relay_.run(); }

 private:
  lending::ModelService service_;
  lending::ModelRelay relay_;
};

}  // namespace murmur::daemon
