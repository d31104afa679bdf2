#include "net/connection.h"

#include <array>
#include <boost/asio/error.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <utility>

#include "net/asio.h"
#include "platform/sockets.h"

namespace murmur::net {
namespace {

constexpr std::size_t kAddressesMax = 8;

}  // namespace

/// Shared with the resolver's completion, which may come after the wait has ended.
struct NameLookup::Question {
  explicit Question(const asio::any_io_executor& executor)
      : resolver(executor),
        answered(executor, Clock::time_point::max()) {}

  void take(const error_code& ec, const asio::ip::tcp::resolver::results_type& results) {
    answer.error = ec;
    for (const auto& entry : results) {
      if (answer.list.size() == kAddressesMax) { break; }
      answer.list.emplace_back(entry.endpoint());
    }
    if (!ec && answer.list.empty()) { answer.error = asio::error::host_not_found; }
    answered.cancel();
  }

  asio::ip::tcp::resolver resolver;
  asio::steady_timer answered;  // a condition variable: cancelled when there is an answer
  Addresses answer{asio::error::operation_aborted, {}};
};

NameLookup::NameLookup(asio::any_io_executor executor) : executor_(std::move(executor)) {}

NameLookup::~NameLookup() { cancel(); }

asio::awaitable<Addresses> NameLookup::find(std::string host, std::uint16_t port) {
  error_code no_figures;
  const auto address = asio::ip::make_address(host, no_figures);
  if (!no_figures) { co_return Addresses{{}, {Address(asio::ip::tcp::endpoint(address, port))}}; }
  const auto question = std::make_shared<Question>(executor_);
  question_ = question;
  // No flags: with the default ones "localhost" is not found on a device without a network.
  question->resolver.async_resolve(
      host, std::to_string(port), asio::ip::tcp::resolver::flags{},
      [question](const error_code& ec, const asio::ip::tcp::resolver::results_type& results) {
        question->take(ec, results);
      });
  co_await question->answered.async_wait(kNoThrow);
  co_return question->answer;
}

void NameLookup::cancel() {
  if (question_ == nullptr) { return; }
  question_->resolver.cancel();
  question_->answered.cancel();
  question_ = nullptr;
}

Connection::Connection(asio::any_io_executor executor, Endpoint endpoint, HttpTimeouts timeouts,
                       TransportSecurity security)
    : endpoint_(std::move(endpoint)),
      timeouts_(timeouts),
      security_(std::move(security)),
      socket_(executor),
      lookup_(executor),
      watchdog_(executor, [this] { break_off(asio::error::timed_out); }) {}

void Connection::begin() {
  broken_ = {};
  bytes_ = {};
}

bool Connection::is_warm() {
  if (!socket_.is_open()) { return false; }
  // If the peek would block, the connection is idle. Anything else is its end, or data that belongs
  // to no request, such as a server's "408 Request Timeout".
  std::array<char, 1> byte{};
  error_code ec;
  socket_.receive(asio::buffer(byte), asio::socket_base::message_peek, ec);
  return ec == asio::error::would_block;
}

asio::awaitable<error_code> Connection::open() {
  watchdog_.start(timeouts_.connect);
  const Addresses found = co_await addresses();
  error_code ec = cause(found.error);
  if (ec) { co_return ec; }
  for (const Address& address : found.list) {
    ec = co_await connect(address);
    if (!ec || broken_) { break; }
  }
  co_return cause(ec);
}

asio::awaitable<Addresses> Connection::addresses() {
  if (endpoint_.socket_path.empty()) {
    Addresses found = co_await lookup_.find(endpoint_.host, endpoint_.port);
    co_return found;
  }
  platform::LocalAddress local = platform::local_address(endpoint_.socket_path);
  local_key_ = std::move(local.key);
  co_return Addresses{local.error, {local.endpoint}};
}

asio::awaitable<error_code> Connection::connect(Address address) {
  error_code ec;
  tunnel_.reset();
  socket_.close(ec);
  socket_.open(address.protocol(), ec);
  if (ec) { co_return ec; }
  const auto [connected] = co_await socket_.async_connect(address, kNoThrow);
  if (connected) { co_return connected; }
  // If nothing listens on a port of this machine, the system may choose that very port for our
  // end, and TCP then connects the socket to itself. A reset leaves the port free for its server.
  if (endpoint_.socket_path.empty() && socket_.local_endpoint(ec) == address) {
    socket_.set_option(asio::socket_base::linger(true, 0), ec);
    socket_.close(ec);
    co_return asio::error::connection_refused;
  }
  // Another user may have got the port that the server had announced.
  if (!local_key_.empty() && !platform::is_own_user(static_cast<int>(socket_.native_handle()))) {
    socket_.close(ec);
    co_return asio::error::access_denied;
  }
  if (security_.index() != 0) { ec = co_await secure(); }
  if (ec) { co_return ec; }
  socket_.non_blocking(true, ec);  // for the peek
  if (ec) { co_return ec; }
  error_code not_tcp;
  socket_.set_option(asio::ip::tcp::no_delay(true), not_tcp);  // each request is one write
  co_return error_code();
}

asio::awaitable<error_code> Connection::secure() {
  make_tunnel();
  const error_code ec = co_await tunnel_->handshake(TlsTunnel::Role::Client);
  co_return ec ? ec : tunnel_->open(socket_);
}

void Connection::make_tunnel() {
  if (const auto* const host = std::get_if<TlsHost>(&security_)) {
    tunnel_.emplace(std::move(socket_), *host);
    return;
  }
  const auto& peer = std::get<TlsPeer>(security_);
  Trusts trusts = [expected = peer.fingerprint](std::string_view shown) {
    return shown == expected;
  };
  tunnel_.emplace(std::move(socket_), peer.own, std::move(trusts));
}

asio::awaitable<error_code> Connection::write(std::string_view bytes) {
  watchdog_.start(timeouts_.silence);
  while (!bytes.empty() && !broken_) {
    const auto [ec, n] =
        co_await socket_.async_write_some(asio::buffer(bytes.data(), bytes.size()), kNoThrow);
    bytes_.sent += n;
    if (ec) { co_return cause(ec); }
    bytes.remove_prefix(n);
    sign_of_life();
  }
  co_return broken_;
}

asio::awaitable<Connection::Read> Connection::read_some(asio::mutable_buffer into) {
  if (broken_) { co_return Read{broken_, 0}; }
  const auto [ec, n] = co_await socket_.async_read_some(into, kNoThrow);
  bytes_.received += n;
  co_return Read{cause(ec), n};
}

void Connection::close() {
  error_code ignored;  // errors while closing do not matter
  socket_.close(ignored);
}

void Connection::break_off(error_code why) {
  if (broken_) { return; }
  broken_ = why;
  watchdog_.stop();
  lookup_.cancel();
  if (tunnel_) { tunnel_->close(); }
  close();
}

}  // namespace murmur::net
