#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "batches/jobs/database.h"
#include "batches/jobs/stored_batches.h"

// The steps by which a node carries a batch from Validating to its end. Each step is for a piece of
// work of Store, may be repeated after a crash, and does nothing to a batch that was deleted.

namespace murmur::jobs {

struct OpenBatch {
  BatchRecord record;
  /// Set once no more lines will run: Completed, Expired or Cancelled.
  std::optional<BatchStatus> ending;
  std::string memory;  ///< of the last keep_memory()
};

/// Returns the ids of the batches that have not ended, the oldest first.
[[nodiscard]] std::vector<std::string> open_batch_ids(Database& database);
/// Returns nothing if the batch has ended or was deleted.
[[nodiscard]] std::optional<OpenBatch> open_batch(Database& database, const std::string& id);

/// Erases a part of what an earlier validation has stored. Returns whether more may be left.
[[nodiscard]] bool clear_lines(Database& database, const std::string& id);
/// Stores lines during validation; a bad one has its result already.
void add_lines(Database& database, const std::string& id, const std::vector<LineRecord>& lines);
/// Makes the stored lines the batch's, and the batch InProgress unless it is being cancelled.
void finish_validation(Database& database, const std::string& id,
                       const std::vector<Problem>& problems, std::int64_t now);
/// Ends a batch before its validation has finished, as Failed or Cancelled.
void end_unvalidated(Database& database, const std::string& id, BatchStatus status,
                     const std::vector<Problem>& problems, std::int64_t now);

/// Returns the lines from position `from` that have no result: at most `count_max`, and no further
/// one once they have `bytes_max`.
[[nodiscard]] std::vector<LineRecord> read_open_lines(Database& database, const std::string& id,
                                                      std::int64_t from, std::size_t count_max,
                                                      std::size_t bytes_max);
/// Stores and counts a line's result. Returns false, and changes nothing, if it has one already.
bool add_result(Database& database, const std::string& id, std::int64_t position,
                const LineResult& result);
void keep_memory(Database& database, const std::string& id, const std::string& memory);

/// Notes that no more lines will run, and how the batch ends. A batch that is Cancelling stays so
/// and ends Cancelled, whatever `ending` is; any other becomes Finalizing.
void begin_finalizing(Database& database, const std::string& id, BatchStatus ending,
                      const std::string& last_progress, std::int64_t now);

struct ResultFile {
  std::string id;
  std::int64_t bytes = 0;  ///< of its content so far; 0: the batch gets no such file
};
/// Adds the two files, whose content is complete, and ends the batch.
void end_batch(Database& database, const std::string& id, const ResultFile& output,
               const ResultFile& errors, const std::string& last_progress, std::int64_t now);

// For sweep(). Each returns whether it has deleted something.
bool expire_batches(Database& database, std::int64_t now);
bool erase_deleted_lines(Database& database);

// The rows of a batch, as stored_batches.cc and batch_work.cc share them.

/// Returns the number by which other tables refer to the batch, or 0 if there is no such batch. A
/// key is never used again.
[[nodiscard]] std::int64_t batch_key(Database& database, const std::string& id);
/// Returns the batch with this key, whoever owns it.
[[nodiscard]] std::optional<BatchRecord> batch_with_key(Database& database, std::int64_t key);
[[nodiscard]] std::optional<BatchStatus> batch_status_from(std::string_view name);
/// Deletes the batch and its result files, and leaves its lines to erase_deleted_lines().
void erase_batch(Database& database, std::int64_t key);

}  // namespace murmur::jobs
