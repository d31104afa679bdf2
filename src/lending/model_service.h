#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "lending/bulk_network.h"
#include "lending/bulk_stream.h"
#include "models/members/shared_models.h"
#include "platform/sockets.h"

namespace murmur::lending {

/// The name of the service on bulk connections (docs/dev/peer_protocol.md).
inline constexpr const char* kModelService = "model";

/// Sends members the public models in this node's store. It reads and hashes on a thread of its
/// own, so a slow disk delays neither the node nor a lease.
class ModelService {
 public:
  /// Adds the service to `network`, which must outlive this object. With an empty `folder` it
  /// answers that it has no models. `is_withheld` is called on the service's own thread.
  ModelService(BulkNetwork& network, std::string folder, models::ModelFilter is_withheld);
  ~ModelService();  ///< Waits for a running read. Transfers then fail.
  ModelService(const ModelService&) = delete;
  ModelService& operator=(const ModelService&) = delete;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;  // its tasks may outlive this object
};

/// Lets pulls into this node's models folder use the service `model` of its members, whichever
/// process of this user they run in. So a pull keeps its own hub, token, locks and Ctrl-C.
///
/// A connection (models/members/member_search.h) brings one line of JSON. `{}` is answered by a
/// line with `name` and `fingerprint` for each member. `{"member": FINGERPRINT, "request": {...}}`
/// is answered by all that this member sends, or by a line with `error`.
///
/// Use it on the executor's thread. Connections are served on the network's.
class ModelRelay {
 public:
  /// Functions of the node.
  struct Cluster {
    std::function<std::vector<Member>()> members;  ///< those that accept bulk connections
    /// Returns whether the node is about to find its members; pulls then wait.
    std::function<bool()> is_arriving;
  };

  /// `network` must outlive it.
  ModelRelay(const boost::asio::any_io_executor& executor, BulkNetwork& network, Cluster cluster);

  /// Requires the data folder. The error gives the cause.
  [[nodiscard]] Result<void> listen(const std::string& models_folder);
  /// Accepts connections until the executor stops. Requires listen().
  [[nodiscard]] boost::asio::awaitable<void> run();

 private:
  /// Returns false if some connections must wait, for example for free descriptors.
  [[nodiscard]] bool accept_all();

  BulkNetwork& network_;
  Cluster cluster_;
  platform::StreamAcceptor acceptor_;
  boost::asio::steady_timer timer_;
};

}  // namespace murmur::lending
