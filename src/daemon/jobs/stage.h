#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "batches/jobs/database.h"
#include "batches/jobs/stored_batches.h"

namespace murmur::daemon {

/// Long work on a batch, in steps that are short enough to let other work of the store through.
/// Its memory does not grow with the batch. After a restart, a new one begins from the start.
class Stage {
 public:
  virtual ~Stage() = default;

  /// Does the next step on the store's thread. Returns whether the stage is complete.
  [[nodiscard]] virtual bool step(jobs::Database& database, std::int64_t now) = 0;
  /// Takes the outcome of a step, before the next one. After a fault, that one repeats it.
  virtual void settle(const std::optional<jobs::Fault>& fault) = 0;
  /// Removes what it has written outside the tables, because its batch is gone.
  virtual void abandon(jobs::Database& /*database*/) {}
};

/// Reads the input file into lines. Ends with a batch that can run, or one that has failed or was
/// cancelled.
[[nodiscard]] std::shared_ptr<Stage> make_validation(const jobs::BatchRecord& batch);

/// Gives each line without a result its error, writes the output file and the error file in the
/// input's order, and ends the batch. Requires begin_finalizing().
[[nodiscard]] std::shared_ptr<Stage> make_finalization(const jobs::BatchRecord& batch);

}  // namespace murmur::daemon
