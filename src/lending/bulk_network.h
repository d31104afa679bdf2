#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/json/object.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/result.h"
#include "lending/bulk_stream.h"
#include "net/eviction.h"
#include "net/tls_identity.h"
#include "net/tls_tunnel.h"

namespace murmur::lending {

/// A request that a member has accepted.
struct BulkCall {
  BulkStream stream;
  boost::json::object answer;
};

/// The bulk connections of a node, and the thread on which they run. They carry gigabytes between
/// members without delaying the node's own thread. Leases share that thread and wait for every
/// token, so a task must not block it for more than a few milliseconds.
class BulkNetwork {
 public:
  /// Serves one request, on the network's thread. It calls BulkStream::answer() or end().
  using Service =
      std::function<boost::asio::awaitable<void>(BulkStream stream, boost::json::object request)>;
  /// The names of members, by their fingerprints.
  using Trusted = std::map<std::string, std::string, std::less<>>;

  /// Starts the thread. `on_escape` is called on it for exceptions, which are bugs of ours.
  BulkNetwork(net::TlsIdentityPtr own, std::function<void(const char* what)> on_escape,
              BulkLimits limits = {});
  ~BulkNetwork();  ///< calls stop()
  BulkNetwork(const BulkNetwork&) = delete;
  BulkNetwork& operator=(const BulkNetwork&) = delete;

  // Any thread may call these. They take effect in the order of the calls.

  [[nodiscard]] boost::asio::any_io_executor executor() const;
  /// Runs a task on the network's thread.
  void spawn(boost::asio::awaitable<void> task);
  /// Adds a service. All that it uses must live until stop().
  void serve(std::string name, Service service);
  /// Sets the members that may connect and be called. Connections to and from all others end.
  void trust(Trusted members);
  /// Takes over a socket from which net::kBulkMagic has been read.
  void adopt(net::StreamSocket socket, net::ClientNetwork client);
  /// Ends the connections from addresses that this machine no longer has.
  void close_stranded();

  /// Ends all connections, gives the tasks a moment to end, and ends the thread. Tasks that still
  /// wait are destroyed. Idempotent. Do not call it on the network's thread.
  void stop();

  /// Connects to a member and sends it a request. The answer may take twice as long as a
  /// handshake. Await it on the network's thread. A refusal is an error with the member's reason.
  [[nodiscard]] boost::asio::awaitable<Result<BulkCall>> call(Member member, std::string service,
                                                              boost::json::object request);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace murmur::lending
