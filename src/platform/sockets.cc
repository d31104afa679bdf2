#include "platform/sockets.h"

#include <algorithm>
#include <boost/asio/detail/socket_option.hpp>
#include <boost/asio/impl/src.hpp>  // the compiled part of Asio: see CMakeLists.txt
#include <chrono>

#include "platform/files.h"

namespace murmur::platform {
namespace {

namespace asio = boost::asio;
// Asio's own wrappers of the calls in which Winsock and POSIX differ.
namespace socket_ops = asio::detail::socket_ops;

asio::detail::socket_type native(int socket) {
  return static_cast<asio::detail::socket_type>(socket);
}

/// A system that lacks an option works without it.
template <int kLevel, int kName>
void try_option(auto& socket, int value) {
  error_code ignored;
  socket.set_option(asio::detail::socket_option::integer<kLevel, kName>(value), ignored);
}

error_code bind_again(asio::ip::tcp::acceptor& acceptor, const asio::ip::tcp::endpoint& where) {
  error_code error;
  if (!acceptor.is_open()) { acceptor.open(where.protocol(), error); }
  // Windows ignores old connections anyway. There the option would share the port with a listener.
  if (!error && kSystem != System::Windows) {
    acceptor.set_option(asio::socket_base::reuse_address(true), error);
  }
  if (!error) { acceptor.bind(where, error); }
  return error;
}

/// macOS refuses 2 GiB in one call, and Winsock counts in 32 bits.
constexpr std::size_t kCallBytesMax = std::size_t{1} << 30U;

}  // namespace

std::uint16_t announce_port(const std::string& place, const std::string& key) {
  asio::io_context context;
  asio::ip::tcp::socket probe(context, asio::ip::tcp::v4());
  error_code error;
  probe.bind({asio::ip::address_v4::loopback(), 0}, error);
  const std::uint16_t port = probe.local_endpoint(error).port();
  return write_private_file(place, std::to_string(port) + " " + key) ? port : 0;
}

int connect_local(const std::string& place, error_code& error) {
  const LocalAddress address = local_address(place);
  asio::io_context context;
  StreamSocket socket(context);
  error = address.error;
  if (!error) { socket.connect(address.endpoint, error); }
  if (!error && !is_own_user(static_cast<int>(socket.native_handle()))) {
    error = asio::error::access_denied;
  }
  return error ? -1 : static_cast<int>(socket.release(error));
}

bool send_all(int socket, const void* data, std::size_t size) {
  for (std::size_t done = 0; done < size;) {
    error_code error;
    const auto sent = socket_ops::send1(native(socket), static_cast<const char*>(data) + done,
                                        std::min(size - done, kCallBytesMax), 0, error);
    if (error == asio::error::interrupted) { continue; }
    if (sent <= 0) { return false; }
    done += static_cast<std::size_t>(sent);
  }
  return true;
}

bool receive_all(int socket, void* data, std::size_t size) {
  for (std::size_t done = 0; done < size;) {
    error_code error;
    const auto got = socket_ops::recv1(native(socket), static_cast<char*>(data) + done,
                                       std::min(size - done, kCallBytesMax),
                                       kHasUnixSockets ? MSG_WAITALL : 0, error);
    if (error == asio::error::interrupted) { continue; }
    if (got <= 0) { return false; }
    done += static_cast<std::size_t>(got);
  }
  return true;
}

std::int64_t receive_within(int socket, std::span<char> into, Duration time) {
  const auto milliseconds = std::chrono::ceil<std::chrono::milliseconds>(time).count();
  error_code error;
  if (socket_ops::poll_read(native(socket), 0, static_cast<int>(milliseconds), error) <= 0) {
    return 0;
  }
  const auto got = socket_ops::recv1(native(socket), into.data(), into.size(), 0, error);
  if (error == asio::error::interrupted) { return 0; }
  return got > 0 ? got : -1;
}

void shut_down_socket(int socket) {
  error_code ignored;
  socket_ops::shutdown(native(socket), asio::socket_base::shutdown_both, ignored);
}

void close_socket(int socket) {
  socket_ops::state_type state = 0;
  error_code ignored;
  socket_ops::close(native(socket), state, true, ignored);
}

error_code bind_listener(asio::ip::tcp::acceptor& acceptor, const asio::ip::tcp::endpoint& where) {
  // Only Linux sees a conflict between a listener at all addresses and one at a single address.
  if (kSystem != System::Linux && where.port() != 0) {
    asio::ip::tcp::endpoint other(where.protocol(), where.port());
    if (other == where) {
      other.address(asio::ip::make_address(where.address().is_v4() ? "127.0.0.1" : "::1"));
    }
    asio::ip::tcp::acceptor probe(acceptor.get_executor());
    if (bind_again(probe, other) == asio::error::address_in_use) {
      return asio::error::address_in_use;
    }
  }
  return bind_again(acceptor, where);
}

error_code bind_to_group(asio::ip::udp::socket& socket, const asio::ip::udp::endpoint& group) {
  error_code error;
  socket.set_option(asio::socket_base::reuse_address(true), error);
#ifdef IP_MULTICAST_ALL  // by default Linux passes on every group that any program has joined
  try_option<IPPROTO_IP, IP_MULTICAST_ALL>(socket, 0);
#endif
  // With the group's address it hears nothing that was sent to this machine alone.
  const asio::ip::udp::endpoint any(group.protocol(), group.port());
  if (!error) { socket.bind(kSystem == System::Windows ? any : group, error); }
  return error;
}

void keep_latency_low(StreamSocket& socket) {
  try_option<IPPROTO_TCP, TCP_NODELAY>(socket, 1);
#ifdef TCP_NOTSENT_LOWAT
  constexpr int kUnsentBytesMax = 32 << 10;
  try_option<IPPROTO_TCP, TCP_NOTSENT_LOWAT>(socket, kUnsentBytesMax);
#endif
}

void set_background(StreamSocket& socket, bool is_background) {
  constexpr int kClassSelector1 = 0x20;
  try_option<IPPROTO_IP, IP_TOS>(socket, is_background ? kClassSelector1 : 0);
  try_option<IPPROTO_IPV6, IPV6_TCLASS>(socket, is_background ? kClassSelector1 : 0);
}

}  // namespace murmur::platform
