#pragma once

#include <string>

#include "api/batches/objects.h"
#include "batches/jobs/store.h"
#include "batches/jobs/stored_batches.h"

namespace murmur::http {

/// The node's durable work, as its routes need it. The daemon implements it; all calls are on the
/// node's thread.
class JobService {
 public:
  virtual ~JobService() = default;

  [[nodiscard]] virtual jobs::Store& store() = 0;
  /// Reports that a batch was added, cancelled or deleted in the store.
  virtual void batch_changed(const std::string& id) = 0;
  [[nodiscard]] virtual openai::BatchProgress progress(const jobs::BatchRecord& batch) = 0;
  /// Returns whether the node takes no new work, because it is about to stop.
  [[nodiscard]] virtual bool is_stopping() = 0;
};

}  // namespace murmur::http
