#pragma once

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <cstddef>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "platform/file.h"
#include "platform/process.h"

struct ssl_ctx_st;

// What Asio leaves to the system.

namespace murmur::platform {

using boost::system::error_code;
using StreamSocket = boost::asio::generic::stream_protocol::socket;
using StreamAcceptor = boost::asio::basic_socket_acceptor<boost::asio::generic::stream_protocol>;

// --- Between the programs of one user ---
// A place is the path of a Unix socket. On Windows it is a private file that names a port on
// loopback, and perhaps a key.

inline constexpr bool kHasUnixSockets = kSystem != System::Windows;

struct LocalAddress {
  error_code error;
  boost::asio::generic::stream_protocol::endpoint endpoint = {};
  std::string key = {};  ///< that the server wants as a bearer token; empty: none
};
[[nodiscard]] LocalAddress local_address(const std::string& place);
[[nodiscard]] bool is_too_long_for_place(const std::string& place);
/// Returns a place for this name that needs no folder. A killed listener does not block it.
[[nodiscard]] std::string loose_place(const std::string& name);

[[nodiscard]] error_code listen_local(StreamAcceptor& acceptor, const std::string& place);
/// Returns whether this process's user is at the other end. Both ends of a place without
/// permissions must check it.
[[nodiscard]] bool is_own_user(int socket);
/// For a server that opens its own socket, without Unix sockets: writes a free port and this key to
/// the place, and returns the port; 0 if it cannot.
[[nodiscard]] std::uint16_t announce_port(const std::string& place, const std::string& key);
[[nodiscard]] error_code connect_pair(StreamSocket& one, StreamSocket& other);

// Blocking sockets, for threads without an event loop.

/// Returns -1 if no process of this user listens there.
[[nodiscard]] int connect_local(const std::string& place, error_code& error);
[[nodiscard]] bool send_all(int socket, const void* data, std::size_t size);
[[nodiscard]] bool receive_all(int socket, void* data, std::size_t size);
/// Returns the number of bytes, 0 if none came in time, or -1 at the end.
[[nodiscard]] std::int64_t receive_within(int socket, std::span<char> into, Duration time);
/// Makes the socket's calls fail, also those that wait on other threads.
void shut_down_socket(int socket);
void close_socket(int socket);

// --- A child's streams, for the event loop ---

#ifdef _WIN32
using Readable = StreamSocket;  // a thread feeds it, because select() cannot wait for a pipe
#else
using Readable = boost::asio::posix::stream_descriptor;
#endif

/// Opens `ours`, and returns the end for a child to write to.
[[nodiscard]] File connect_output(Readable& ours);
/// Opens `ours`, and returns a child's input and output, which are one socket where that can be.
[[nodiscard]] std::pair<File, File> connect_channel(StreamSocket& ours);
/// Opens `ours`, which becomes readable when the child has ended.
[[nodiscard]] bool watch_end(const Child& child, Readable& ours);

// --- The network ---

/// An address of an interface that is up and has a carrier, and is not loopback.
struct InterfaceAddress {
  boost::asio::ip::address address;
  std::string interface;
  unsigned index = 0;
  unsigned prefix_bits = 0;
  bool is_tunnel = false;
};
[[nodiscard]] std::vector<InterfaceAddress> interface_addresses();

/// Opens and binds. Takes the port while old connections are in TIME_WAIT, but not from a listener.
[[nodiscard]] error_code bind_listener(boost::asio::ip::tcp::acceptor& acceptor,
                                       const boost::asio::ip::tcp::endpoint& where);
/// Keeps an ICMP error for a sent datagram from failing the next receive.
void ignore_refusals(boost::asio::ip::udp::socket& socket);
/// Binds an open socket so that it hears this group and, where the system can, nothing else.
[[nodiscard]] error_code bind_to_group(boost::asio::ip::udp::socket& socket,
                                       const boost::asio::ip::udp::endpoint& group);
/// Makes the kernel send small writes at once, and keep little that it cannot send yet.
void keep_latency_low(StreamSocket& socket);
/// Marks the packets as background traffic or as normal ones. Wi-Fi and some routers let other
/// packets pass the former.
void set_background(StreamSocket& socket, bool is_background);

/// Makes a TLS context trust the authorities in SSL_CERT_FILE and SSL_CERT_DIR, or else the
/// system's. Returns whether it has found some.
bool trust_system_authorities(ssl_ctx_st* context);

}  // namespace murmur::platform
