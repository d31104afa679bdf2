#pragma once

#include <memory>
#include <string>

#include "lending/bulk_network.h"

namespace murmur::lending {

/// The name of the service on bulk connections (docs/dev/peer_protocol.md).
inline constexpr const char* kModelService = "model";

/// Sends members the models in this node's store. It reads and hashes on a thread of its own, so a
/// slow disk delays neither the node nor a lease.
class ModelService {
 public:
  /// Adds the service to `network`, which must outlive this object. With an empty `folder` it
  /// answers that it has no models.
  ModelService(BulkNetwork& network, std::string folder);
  ~ModelService();  ///< Waits for a running read. Transfers then fail.
  ModelService(const ModelService&) = delete;
  ModelService& operator=(const ModelService&) = delete;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;  // its tasks may outlive this object
};

}  // namespace murmur::lending
