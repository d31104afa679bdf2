#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "cli/terminal/command_context.h"
#include "engine/child_process.h"
#include "net/endpoint.h"
#include "platform/files.h"

namespace murmur::cli {

/// Reserves a free TCP port on loopback for as long as this object exists: the port is bound, but
/// not listened on. A server that sets SO_REUSEADDR, as ours does, can take it over meanwhile
/// (Linux allows that as long as only one of them listens). So no other program can get the port in
/// between. Other systems do not allow it, and there the port is only chosen.
class PortReservation {
 public:
  [[nodiscard]] static Result<PortReservation> make();

  [[nodiscard]] std::uint16_t port() const { return port_; }

 private:
  std::shared_ptr<void> socket_;
  std::uint16_t port_ = 0;
};

/// The nodes to start on this machine.
struct LocalNodesPlan {
  std::string program;  ///< murmur itself
  std::uint32_t nodes = 4;
  std::vector<std::string> sources;  ///< files, distributed in turn; not empty
  bool scripted = false;             ///< the sources are scripts, not models
  std::uint32_t threads = 1;         ///< for each node's engine
  std::optional<std::uint32_t> seed;
  /// Answers to requests with `wait_for_all` depend only on prompt and seed. This costs time,
  /// because every prompt is read from its start: with a cached beginning the rest is rounded
  /// differently.
  bool repeatable = false;
  /// The nodes form their own cluster, with a key and identities. Otherwise each one gets a list of
  /// all others, so that their choice does not depend on apparent failures on a busy machine.
  bool gossips = false;
  std::vector<std::string> flags;  ///< additional flags for every node
};

/// How a node finds the others.
struct NamedPeers {
  std::vector<std::uint16_t> ports;  ///< of all nodes, including this one
};
struct GossipPlace {
  std::string token_file;
  std::string data_folder;
  std::uint16_t port = 0;  ///< for its gossip; 0: any free port
};
using Acquainted = std::variant<NamedPeers, GossipPlace>;

/// Returns the arguments of node `index` (from 0), which listens on `port`.
[[nodiscard]] std::vector<std::string> node_arguments(const LocalNodesPlan& plan, std::size_t index,
                                                      std::uint16_t port, const Acquainted& how);

/// Nodes "node-1", "node-2", ... as child processes. They end with this object at the latest, and
/// with this process, even if that is killed.
class LocalNodes {
 public:
  /// Starts all nodes at once; they load their models in parallel while the context runs. Removes
  /// the MURMUR_* variables, which are meant for this command, from the environment.
  [[nodiscard]] static Result<std::unique_ptr<LocalNodes>> start(boost::asio::io_context& context,
                                                                 const LocalNodesPlan& plan);

  ~LocalNodes();

  [[nodiscard]] std::size_t size() const { return nodes_.size(); }
  /// Returns how many have reported that they are ready.
  [[nodiscard]] std::size_t ready() const;
  /// Returns the message of a node that ended before it was ready; empty if there is none.
  [[nodiscard]] const std::string& failure() const { return failure_; }
  /// Returns the address of node `index`, counted from 0.
  [[nodiscard]] net::Endpoint endpoint(std::size_t index) const;

  /// Asks all nodes to end, and kills them after `grace`.
  void terminate(Duration grace);
  void kill();
  [[nodiscard]] bool any_running() const;

 private:
  struct Node {
    std::optional<PortReservation> reservation;  // until it listens
    std::uint16_t port = 0;
    bool ready = false;
    std::string last_words;  // its last line of output
    std::unique_ptr<engine::ChildProcess> process;
  };
  Result<void> launch(boost::asio::io_context& context, const LocalNodesPlan& plan);
  /// Creates the cluster's key, and the folder for its nodes' secrets.
  Result<void> found_cluster();
  [[nodiscard]] Acquainted acquainted(const LocalNodesPlan& plan, std::size_t index) const;
  void on_line(std::size_t index, const std::string& line);
  void on_exit(std::size_t index, const engine::ChildExit& exit);

  std::optional<ScratchFolder> folder_;         // for the cluster's secrets
  std::optional<PortReservation> gossip_port_;  // of the first node, through which the others join
  std::vector<Node> nodes_;
  std::string failure_;
  bool ending_ = false;
};

/// Plans `nodes` nodes that answer from these scripts, or else from these models (paths or names of
/// pulled ones), or else from the bundled models. Each node gets an equal part of the machine's
/// cores. Fails if there are no models.
[[nodiscard]] Result<LocalNodesPlan> plan_local_nodes(std::uint32_t nodes,
                                                      const std::vector<std::string>& models,
                                                      const std::vector<std::string>& scripts);

/// Shows the progress until all nodes are ready, one has failed, or the user cancels. Writes to
/// standard error, because standard output is for the answer.
[[nodiscard]] Result<void> wait_until_ready(CommandContext& command, const LocalNodes& nodes);

/// For nodes that gossip: waits until each one knows the models of all others.
[[nodiscard]] Result<void> wait_until_met(CommandContext& command, const LocalNodes& nodes);

/// Ends all nodes gracefully; after a grace period or another signal kills them.
void end_nodes(CommandContext& command, LocalNodes& nodes);

}  // namespace murmur::cli
