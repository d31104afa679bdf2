#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "daemon/settings/node_config.h"
#include "daemon/settings/peer_option.h"
#include "daemon/settings/prompt_templates.h"
#include "daemon/settings/user_access.h"
#include "engine/state_folder.h"
#include "node/node_core.h"

namespace murmur::daemon {

/// The checked configuration of a node, made before any process is started or socket opened.
struct StartPlan {
  std::vector<PeerOption> peers;  ///< peer i is node i + 2; the node itself is 1
  OwnTemplates templates;
  UserAccess access;
  std::uint64_t seed = 0;
  engine::StatePlace states = {};  ///< see open_states()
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
/// Returns the name that an owner has `chosen`, or else without_fingerprint().
[[nodiscard]] std::string name_for_people(std::string_view name, std::string_view fingerprint,
                                          std::string_view chosen = {});
/// Returns a member's name without the digits that cluster_name() adds, if it ends with them.
[[nodiscard]] std::string_view without_fingerprint(std::string_view name,
                                                   std::string_view fingerprint);

/// Checks the configuration. The error is one line for the person who starts the node.
[[nodiscard]] Result<StartPlan> plan_start(const NodeConfig& config);
/// `name` is the node's name.
[[nodiscard]] node::Setup core_setup(const NodeConfig& config, const StartPlan& plan,
                                     std::string name);

/// Returns whether a path that the last start has noted leads nowhere.
[[nodiscard]] bool is_missing(const std::string& path);
/// Says that the last start's model file is not there, and what the owner can do.
[[nodiscard]] std::string missing_model_text(const std::string& path);

/// Holds the settings with which a node comes back as it was.
struct LastStart {
  std::string name;  ///< empty: not known
  std::uint16_t gossip_port = kGossipPort;
  /// An absolute path, or kNoModel; empty: not known, or the node had no model file.
  std::string model;
  /// As it was configured, so 0 means any free one; empty: not known.
  std::optional<std::uint16_t> api_port;
  std::string gossip_address;  ///< if it was configured; empty: it was detected

  // As in NodeConfig.
  std::string engine_url;
  std::string engine_model;
  std::string engine_key_path;
  std::uint32_t slots = NodeConfig().slots;
  std::uint32_t context_tokens = NodeConfig().context_tokens;

  std::string api_address;  ///< only to know that the machine has had it; empty: loopback

  KeptLimits limits = {};  ///< they apply whatever the model is

  std::string engine_program = {};                  ///< as in NodeConfig
  std::uint32_t is_context_set = 0;                 ///< as in NodeConfig; 0 or 1
  std::optional<std::uint32_t> leaves_choice = {};  ///< as in NodeConfig; 1 or empty

  // As in NodeConfig, for `murmur service install`. Earlier releases have noted none of these.
  std::string host = {};  ///< empty: the default
  std::string api_key_path = {};
  std::string tls_certificate_path = {};
  std::string tls_key_path = {};
  std::vector<std::string> host_names = {};
  std::vector<std::string> allowed_origins = {};

  /// Takes everything but the address and port of gossip from a configuration.
  [[nodiscard]] static LastStart of(const NodeConfig& config);
  /// Returns the default configuration with this model or engine, and their settings.
  [[nodiscard]] NodeConfig engine_config() const;

  /// Returns lines of the form "key value".
  [[nodiscard]] std::vector<std::string> to_lines() const;
  /// Keeps the default of a value that is missing or damaged.
  [[nodiscard]] static LastStart from_lines(const std::vector<std::string>& lines);
};

}  // namespace murmur::daemon
