#include "daemon/settings/user_access.h"

#include "base/text_decoder.h"
#include "net/endpoint.h"
#include "platform/text_files.h"

namespace murmur::daemon {
namespace {

constexpr std::size_t kKeysBytesMax = 1U << 20U;

Result<net::TlsCertificatePtr> read_certificate(const NodeConfig& config) {
  if (config.tls_certificate_path.empty() != config.tls_key_path.empty()) {
    return Error{"--tls-cert and --tls-key must be given together: one of them is missing"};
  }
  if (config.tls_certificate_path.empty()) { return net::TlsCertificatePtr(); }
  Result<std::string> certificate =
      read_text_file(config.tls_certificate_path, kKeysBytesMax, Alphabet::Ascii);
  if (!certificate) { return Error{"--tls-cert: " + certificate.error().message}; }
  Result<std::string> key = read_private_text_file(config.tls_key_path, kKeysBytesMax);
  if (!key) { return Error{"--tls-key: " + key.error().message}; }
  return net::TlsCertificate::from_pem({config.tls_certificate_path, *std::move(certificate)},
                                       {config.tls_key_path, *std::move(key)});
}

/// Returns a warning about who can reach the node and read the traffic; empty if nobody else can.
std::string exposure_warning(const NodeConfig& config) {
  if (config.listen_address == "localhost" || net::is_loopback(config.listen_address)) {
    return {};
  }
  const bool has_keys = !config.api_key_path.empty();
  const bool is_covered = !config.tls_certificate_path.empty();
  if (has_keys && is_covered) { return {}; }
  std::string warning = "other devices can reach " + config.listen_address;
  if (!has_keys) {
    warning += "; any of them can use this node: require a key with --api-key-file";
  }
  if (!is_covered) {
    warning +=
        has_keys ? "; keys and prompts are sent unencrypted" : "; prompts are sent unencrypted";
    warning += ": encrypt them with --tls-cert and --tls-key";
  }
  return warning;
}

}  // namespace

Result<std::vector<std::string>> read_api_keys(const std::string& path) {
  const Result<std::string> text = read_private_text_file(path, kKeysBytesMax);
  if (!text) { return text.error(); }
  auto keys = http::parse_api_keys(*text);
  if (!keys) { return Error{path + ": " + keys.error().message}; }
  return keys;
}

Result<UserAccess> read_user_access(const NodeConfig& config) {
  UserAccess access;
  if (!config.api_key_path.empty()) {
    const auto keys = read_api_keys(config.api_key_path);
    if (!keys) { return Error{"--api-key-file: " + keys.error().message}; }
    access.keys = http::ApiKeys(*keys);
  }
  auto certificate = read_certificate(config);
  if (!certificate) { return certificate.error(); }
  access.certificate = *std::move(certificate);
  access.origins = http::AllowedOrigins(config.allowed_origins);
  return access;
}

http::ServerConfig user_server(const NodeConfig& config, const UserAccess& access) {
  http::ServerConfig server{.address = config.listen_address,
                            .port = config.port,
                            .keys = access.keys,
                            .origins = access.origins,
                            .host_names = config.host_names,
                            .unknown_model = config.unknown_model,
                            .certificate = access.certificate};
  // Many clients may connect at once, and none is refused for that.
  server.handshakes.handshakes = server.limits.connections;
  return server;
}

std::vector<std::string> warnings(const NodeConfig& config, const UserAccess& access) {
  std::vector<std::string> all;
  if (auto exposed = exposure_warning(config); !exposed.empty()) { all.push_back(exposed); }
  const bool is_doubtful = access.certificate && !access.certificate->warning().empty();
  if (is_doubtful) { all.push_back(access.certificate->warning()); }
  return all;
}

}  // namespace murmur::daemon
