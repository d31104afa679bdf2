#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "daemon/settings/node_config.h"
#include "net/tls_certificate.h"
#include "server/http/gate.h"
#include "server/http/server.h"

namespace murmur::daemon {

/// The access rules for users, and the certificate for their connections.
struct UserAccess {
  http::ApiKeys keys;
  http::AllowedOrigins origins;
  net::TlsCertificatePtr certificate;  ///< null: no encryption
};

/// Reads the files that the configuration names. The error names the file but no secret.
[[nodiscard]] Result<UserAccess> read_user_access(const NodeConfig& config);
/// Returns the keys in a file that only its owner may read, at least one.
[[nodiscard]] Result<std::vector<std::string>> read_api_keys(const std::string& path);

/// Returns the configuration of the server for users.
[[nodiscard]] http::ServerConfig user_server(const NodeConfig& config, const UserAccess& access);

/// Returns warnings for the person who starts a node: who can reach it and read the traffic, and
/// whether clients will reject its certificate.
[[nodiscard]] std::vector<std::string> warnings(const NodeConfig& config, const UserAccess& access);

}  // namespace murmur::daemon
