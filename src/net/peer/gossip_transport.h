#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>

#include "base/result.h"
#include "cluster/gossip/decode_error.h"
#include "cluster/gossip/keyring.h"
#include "cluster/gossip/messages.h"
#include "cluster/membership/events.h"

namespace murmur::net {

/// Receives the messages of a GossipTransport, on its thread. Messages are valid during the call.
class GossipSink {
 public:
  virtual ~GossipSink() = default;
  virtual void on_datagram(const gossip::Endpoint& from,
                           std::span<const gossip::Message> messages) = 0;
  virtual void on_visit(membership::VisitId visit, const gossip::StreamMessage& message) = 0;
  virtual void on_answer(membership::StreamId call, const gossip::StreamMessage& message) = 0;
  virtual void on_call_failed(const membership::CallFailed& failure) = 0;
};

struct GossipTransportConfig {
  std::string address = "127.0.0.1";  ///< a numeric address of this machine
  std::uint16_t port = 7946;          ///< for datagrams and streams; 0: any free port
  Duration visit_time_max = std::chrono::seconds(10);
  /// Reports exceptions, which are bugs.
  std::function<void(const char* what)> on_escape = [](const char*) {};
};

/// Counts what was sent, received and dropped.
struct GossipTraffic {
  std::uint64_t bytes_sent = 0;  ///< of datagrams and streams, without IP headers
  std::uint64_t bytes_received = 0;
  gossip::DropCounts dropped;
};

/// The sockets of gossip: one for datagrams and one for incoming streams, on the same port.
/// Encrypts, decrypts and decodes. Counts and drops messages that are invalid or not from a key
/// holder. One thread. Limits the number of visits and the time of each.
class GossipTransport {
 public:
  static constexpr std::size_t kVisitsMax = 32;
  static constexpr std::size_t kVisitsOfOneMax = 8;  ///< from one address

  /// Binds the port; the error says what prevents that. `ring` may change while the transport runs,
  /// and must outlive it.
  [[nodiscard]] static Result<std::unique_ptr<GossipTransport>> open(
      boost::asio::any_io_executor executor, const GossipTransportConfig& config,
      const gossip::Keyring& ring);
  /// Starts to listen. `sink` must outlive the transport. Call it once.
  void start(GossipSink& sink);
  ~GossipTransport();  ///< The sink is not called any more.

  [[nodiscard]] std::uint16_t port() const;
  [[nodiscard]] const GossipTraffic& traffic() const;

  // Perform the orders of the membership core.
  void perform(const membership::SendDatagram& order);
  void perform(const membership::Call& order);
  void perform(const membership::DropCall& order);
  void perform(const membership::ReplyToVisit& order);

 private:
  class Impl;
  explicit GossipTransport(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

}  // namespace murmur::net
