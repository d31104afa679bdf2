#include "server/http/server.h"

#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <optional>
#include <random>
#include <utility>
#include <vector>

#include "base/say.h"
#include "platform/accounts.h"
#include "platform/sockets.h"
#include "server/http/asio.h"
#include "server/http/response.h"
#include "server/http/room.h"
#include "server/http/server_context.h"
#include "server/http/session.h"
#include "server/jobs/job_routes.h"

namespace murmur::http {
namespace {

using asio::ip::tcp;

/// How long to wait when accepting fails, for example for lack of file descriptors.
constexpr auto kAcceptPause = std::chrono::milliseconds(100);
/// A new connection gets at least so many turns before later ones can push it out.
constexpr std::size_t kTurnsToFillServer = 16;
/// How much of an unread answer the kernel stores; by default up to 4 MiB. This also limits the
/// speed to a distant client, to once or twice this much per round trip.
constexpr int kSendBufferBytes = 64 << 10;

Result<tcp::endpoint> endpoint_of(const ServerConfig& config) {
  boost::system::error_code ec;
  const auto* const text = config.address == "localhost" ? "127.0.0.1" : config.address.c_str();
  const auto address = asio::ip::make_address(text, ec);
  if (ec) { return Error{config.address + " is not an IP address to listen on"}; }
  return tcp::endpoint(address, config.port);
}

Error cannot_listen(const tcp::endpoint& endpoint, const boost::system::error_code& ec) {
  if (ec == asio::error::address_in_use) { return port_in_use(endpoint.port()); }
  return Error{"cannot listen on " + endpoint.address().to_string() + " port " +
               std::to_string(endpoint.port()) + ": " + ec.message()};
}

Result<void> open(tcp::acceptor& acceptor, const tcp::endpoint& endpoint) {
  boost::system::error_code ec = platform::bind_listener(acceptor, endpoint);
  if (!ec) { acceptor.listen(asio::socket_base::max_listen_connections, ec); }
  if (!ec) { acceptor.non_blocking(true, ec); }
  if (ec) { return cannot_listen(endpoint, ec); }
  return {};
}

std::uint64_t random_seed() {
  std::random_device device;
  const std::uint64_t high = device();
  return (high << 32U) | device();
}

/// A listener for IPv6 shows the ends of an IPv4 connection as mapped addresses.
tcp::endpoint unmapped(const tcp::endpoint& end) {
  if (!end.address().is_v6() || !end.address().to_v6().is_v4_mapped()) { return end; }
  return {asio::ip::make_address_v4(asio::ip::v4_mapped, end.address().to_v6()), end.port()};
}

Visitor visitor_of(const tcp::socket& socket) {
  boost::system::error_code ec;
  const tcp::endpoint there = unmapped(socket.remote_endpoint(ec));
  if (ec) { return {}; }  // the client has disconnected
  const tcp::endpoint here = unmapped(socket.local_endpoint(ec));
  const bool is_local = there.address().is_loopback() || there.address() == here.address();
  return {.network = net::network_of(there.address()),
          .from_this_machine = is_local,
          .account = is_local ? platform::connected_account(there, here) : std::nullopt,
          .own_port = here.port()};
}

/// The response to a client that speaks HTTP where HTTPS is needed.
std::string https_only() {
  const Response response = error_response(
      {.status = 400, .message = "this port requires HTTPS: use https://", .code = "https_only"});
  return to_bytes(response, {.request_id = {}, .keep_alive = false});
}

/// Sends a 503, as far as possible without waiting for the client.
void turn_away(net::StreamSocket socket) {
  Response response = error_response({.status = 503,
                                      .message = say("too_many_connections"),
                                      .type = "server_error",
                                      .code = "too_many_connections"});
  response.retry_after = 1s;
  const std::string bytes = to_bytes(response, {.request_id = {}, .keep_alive = false});
  boost::system::error_code ignored;
  socket.non_blocking(true, ignored);
  socket.send(asio::buffer(bytes), 0, ignored);
  socket.shutdown(tcp::socket::shutdown_send, ignored);
}

}  // namespace

Error port_in_use(std::uint16_t port) {
  return Error{"port " + std::to_string(port) + " is in use"};
}

class Server::Impl {
 public:
  Impl(asio::any_io_executor executor, const ServerConfig& config, NodeService& service,
       ClusterService& cluster)
      : acceptor_(executor),
        tasks_(executor, config.on_escape),
        context_(std::make_shared<ServerContext>(
            ServerContext{.service = service,
                          .cluster = cluster,
                          .device = config.device,
                          .documents = config.documents,
                          .limits = config.limits,
                          .tasks = tasks_,
                          .on_loopback = true,
                          .is_secure = config.certificate != nullptr,
                          .proposals_only = config.proposals_only,
                          .keys = config.keys,
                          .origins = config.origins,
                          .host_names = config.host_names,
                          .unknown_model = config.unknown_model,
                          .started_s = unix_time_s(),
                          .ids = Rng(random_seed()),
                          .jobs = config.jobs,
                          .families = config.families,
                          .on_failed = config.on_failed})) {
    if (config.documents != nullptr) { context_->worker = worker_.emplace(1).get_executor(); }
    if (config.jobs != nullptr) { context_->families.push_back(&job_routes_); }
    if (config.tls) {
      tls_acceptor_.emplace(config.tls, config.trusts, config.handshakes, config.adopt_bulk);
    }
    if (config.certificate) {
      tls_acceptor_.emplace(config.certificate, https_only(), config.handshakes);
    }
  }

  Result<void> start(const tcp::endpoint& endpoint) {
    Result<void> opened = open(acceptor_, endpoint);
    if (!opened) { return opened; }
    context_->on_loopback = endpoint.address().is_loopback();
    port_ = acceptor_.local_endpoint().port();
    tasks_.spawn(accept_all(*this));
    return {};
  }

  [[nodiscard]] std::uint16_t port() const { return port_; }
  [[nodiscard]] std::size_t connections() const { return context_->sessions.size(); }
  [[nodiscard]] std::uint64_t refused_handshakes() const {
    return tls_acceptor_ ? tls_acceptor_->refused() : 0;
  }

  void stop() {
    stop_accepting();
    for (Session* session : sessions()) {
      if (session->owes_nothing()) { session->close(); }
    }
  }

  void give_up(const Failure& failure) {
    stop();
    context_->given_up = failure;
    for (Session* session : sessions()) { session->give_up_answer(failure); }
  }

  void abort() {
    stop_accepting();
    for (Session* session : sessions()) { session->close(); }
  }

  asio::awaitable<void> drained() { return tasks_.drained(); }

 private:
  static asio::awaitable<void> accept_all(Impl& self) {
    while (!self.context_->stopping) {
      auto [ec, socket] = co_await self.acceptor_.async_accept(kNoThrow);
      if (!ec) {
        self.receive(std::move(socket));
        self.accept_waiting();
      } else if (!self.context_->stopping) {
        asio::steady_timer pause(self.acceptor_.get_executor(), kAcceptPause);
        co_await pause.async_wait(kNoThrow);
      }
    }
  }

  /// Each turn of accept_all() waits until every busy connection has had a turn, too. With one
  /// connection a turn, the last of a thousand would wait for a million steps.
  void accept_waiting() {
    const std::size_t at_once = context_->limits.connections / kTurnsToFillServer;
    for (std::size_t i = 1; i < at_once && !context_->stopping; ++i) {
      boost::system::error_code ec;  // accept_all() meets a lasting one again
      tcp::socket socket = acceptor_.accept(ec);
      if (ec) { return; }
      receive(std::move(socket));
    }
  }

  void receive(tcp::socket socket) {
    if (context_->stopping) { return; }
    Visitor visitor = visitor_of(socket);
    if (tls_acceptor_) {
      tasks_.spawn(admit_by_tls(*this, std::move(socket), std::move(visitor)));
    } else {
      boost::system::error_code ignored;  // without it the kernel may store more for a slow client
      socket.set_option(asio::socket_base::send_buffer_size(kSendBufferBytes), ignored);
      admit(std::move(socket), std::move(visitor));
    }
  }

  /// Lasts as long as the connection, so that the server is not drained before the last byte is
  /// sent.
  static asio::awaitable<void> admit_by_tls(Impl& self, net::StreamSocket socket, Visitor visitor) {
    auto tunnel = co_await self.tls_acceptor_->admit(std::move(socket), visitor.network);
    if (!tunnel) { co_return; }
    tunnel->limit_send_buffer(kSendBufferBytes);  // not earlier: a bulk connection needs more
    net::StreamSocket plain(self.acceptor_.get_executor());
    const auto ec = tunnel->open(plain);
    if (ec) { co_return; }  // no file descriptors left: treat it as not accepted
    visitor.still_welcome = tunnel->still_trusted();
    visitor.fingerprint = tunnel->peer_fingerprint();
    visitor.end_tunnel = tunnel->ender();
    visitor.hasten_tunnel = tunnel->hastener();
    self.admit(std::move(plain), std::move(visitor));
    co_await tunnel->drained();
  }

  void admit(net::StreamSocket socket, Visitor visitor) {
    if (context_->stopping) { return; }
    if (!make_room_for_connection(*context_)) {
      turn_away(std::move(socket));
      return;
    }
    tasks_.spawn(
        Session::run(std::make_shared<Session>(std::move(socket), context_, std::move(visitor))));
  }

  void stop_accepting() {
    context_->stopping = true;
    boost::system::error_code ignored;  // errors while closing do not matter
    acceptor_.close(ignored);
    if (tls_acceptor_) { tls_acceptor_->close(); }
  }

  [[nodiscard]] std::vector<Session*> sessions() const {
    return {context_->sessions.begin(), context_->sessions.end()};
  }

  tcp::acceptor acceptor_;
  std::uint16_t port_ = 0;
  JobRoutes job_routes_;
  net::TaskGroup tasks_;
  std::shared_ptr<ServerContext> context_;
  std::optional<net::TlsAcceptor> tls_acceptor_;
  std::optional<asio::thread_pool> worker_;  // the last, so that it ends first
};

Result<Server> Server::listen(asio::any_io_executor executor, ServerConfig config,
                              NodeService& service, ClusterService& cluster) {
  const auto endpoint = endpoint_of(config);
  if (!endpoint) { return endpoint.error(); }
  auto impl = std::make_unique<Impl>(std::move(executor), config, service, cluster);
  const Result<void> started = impl->start(*endpoint);
  if (!started) { return started.error(); }
  return Server(std::move(impl));
}

Server::Server(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Server::~Server() = default;
Server::Server(Server&&) noexcept = default;
Server& Server::operator=(Server&&) noexcept = default;

std::uint16_t Server::port() const { return impl_->port(); }
std::size_t Server::connections() const { return impl_->connections(); }
std::uint64_t Server::refused_handshakes() const { return impl_->refused_handshakes(); }
void Server::stop() { impl_->stop(); }
void Server::give_up(const Failure& failure) { impl_->give_up(failure); }
void Server::abort() { impl_->abort(); }
asio::awaitable<void> Server::drained() { return impl_->drained(); }

}  // namespace murmur::http
