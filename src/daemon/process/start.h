#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "daemon/cluster/peer_option.h"
#include "daemon/device/prompt_templates.h"
#include "daemon/device/user_access.h"
#include "daemon/process/node_config.h"
#include "node/node_core.h"

namespace murmur::daemon {

/// The checked configuration of a node, made before any process is started or socket opened.
struct StartPlan {
  std::vector<PeerOption> peers;  ///< peer i is node i + 2; the node itself is 1
  OwnTemplates templates;
  UserAccess access;
  std::uint64_t seed = 0;
};

inline constexpr NodeId kSelf{1};
[[nodiscard]] constexpr NodeId peer_id(std::size_t index) { return NodeId{index + 2}; }

/// Returns a seed from the system's randomness.
[[nodiscard]] std::uint64_t system_seed();

/// Checks a name: 1 to 128 bytes (gossip's limit) of UTF-8 without control characters. The error
/// continues the name of a setting: "must be ...".
[[nodiscard]] Result<void> check_name(std::string_view name);
/// Returns this machine's name.
[[nodiscard]] std::string host_name();
/// Returns the default name of a node: host name and port.
[[nodiscard]] std::string default_name(const NodeConfig& config);
/// Returns the default name in a cluster, where names must be unique: that of the last start if
/// there was one, else the host name and the beginning of the fingerprint.
[[nodiscard]] std::string cluster_name(const std::string& last_name, std::string_view fingerprint);
/// Returns a member's name without the digits that cluster_name() adds, if it ends with them.
[[nodiscard]] std::string_view without_fingerprint(std::string_view name,
                                                   std::string_view fingerprint);

/// Checks the configuration. The error is one line for the person who starts the node.
[[nodiscard]] Result<StartPlan> plan_start(const NodeConfig& config);
/// `name` is the node's name.
[[nodiscard]] node::Setup core_setup(const NodeConfig& config, const StartPlan& plan,
                                     std::string name);

}  // namespace murmur::daemon
