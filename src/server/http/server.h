#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "net/tls_acceptor.h"
#include "net/tls_certificate.h"
#include "server/admin/cluster_service.h"
#include "server/admin/device_service.h"
#include "server/http/document_service.h"
#include "server/http/gate.h"
#include "server/http/server_context.h"
#include "server/http/service.h"

namespace murmur::http {

class JobService;
class RouteFamily;

struct ServerConfig {
  std::string address = "127.0.0.1";  ///< an IP address, or "localhost"
  std::uint16_t port = 0;             ///< 0: any free port
  Limits limits;
  /// For peers only: accepts proposals and refuses anything else with 403.
  bool proposals_only = false;
  /// For users: must outlive the server.
  DeviceService* device = nullptr;
  /// For users: must outlive the server. Null: it accepts no files.
  DocumentService* documents = nullptr;
  /// For users: must outlive the server. Null: it has no routes for files and batches.
  JobService* jobs = nullptr;
  /// For users: further routes. The first that takes a request gets it. Must outlive the server.
  std::vector<RouteFamily*> families;
  ApiKeys keys;            ///< for users
  AllowedOrigins origins;  ///< web pages that may use the node
  /// Names by which users address this node besides localhost (gate.h); in lower case.
  std::vector<std::string> host_names;
  /// The model that answers for unknown ones, as described in chat.h. Empty: none.
  std::string unknown_model;
  /// For users: serve HTTPS with this certificate; clients need none. Null: no encryption.
  net::TlsCertificatePtr certificate;
  /// For peers: this node's TLS identity. Null: no encryption.
  net::TlsIdentityPtr tls;
  /// With TLS: which nodes are accepted. A client without an identity, or with another one, never
  /// reaches HTTP.
  net::Trusts trusts = [](std::string_view) { return false; };
  net::TlsAcceptorLimits handshakes;
  net::AdoptBulk adopt_bulk;  ///< with `tls`; empty: bulk connections are refused
  /// Called when an exception escapes from a connection: a bug of ours, to be logged.
  std::function<void(const char* what)> on_escape = [](const char*) {};
  /// Gets one line for the log about each POST that fails.
  std::function<void(const std::string& line)> on_failed = [](const std::string&) {};
};

/// Returns the error of Server::listen() for a port that another socket has.
[[nodiscard]] Error port_in_use(std::uint16_t port);

/// The node's HTTP server: OpenAI's chat completions for clients and for peers, /v1/models and
/// /health. Runs on the executor's single thread, like the service. To end it, call stop() or
/// abort() and wait for drained(), or stop the executor; only then destroy it.
class Server {
 public:
  /// Listens, and serves until it is stopped. The error is for the person who started the node
  /// ("port 8080 is in use"). Both services must outlive the server and all on the executor.
  [[nodiscard]] static Result<Server> listen(boost::asio::any_io_executor executor,
                                             ServerConfig config, NodeService& service,
                                             ClusterService& cluster);
  ~Server();
  Server(Server&&) noexcept;
  Server& operator=(Server&&) noexcept;

  [[nodiscard]] std::uint16_t port() const;
  [[nodiscard]] std::size_t connections() const;  ///< without those in their handshake
  /// Returns how many clients, since the start, have not shown a trusted identity in time.
  [[nodiscard]] std::uint64_t refused_handshakes() const;

  /// Accepts no more connections. Closes those that wait for no answer, and the others after their
  /// answer. Idempotent.
  void stop();
  /// Stops, and ends every pending answer with this error. Requires that the NodeService has ended
  /// its requests.
  void give_up(const Failure& failure);
  /// Closes everything now and abandons all requests. Idempotent.
  void abort();
  /// Ends when the last connection has ended, after stop() or abort().
  [[nodiscard]] boost::asio::awaitable<void> drained();

 private:
  class Impl;
  explicit Server(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace murmur::http
