#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "batches/jobs/database.h"
#include "batches/jobs/stored_batches.h"

// The rows of a batch, as stored_batches.cc and batch_work.cc share them.
namespace murmur::jobs {

/// Returns the number by which other tables refer to the batch, or 0 if there is no such batch. A
/// key is never used again.
[[nodiscard]] std::int64_t batch_key(Database& database, const std::string& id);
/// Returns the batch with this key, whoever owns it.
[[nodiscard]] std::optional<BatchRecord> batch_with_key(Database& database, std::int64_t key);
[[nodiscard]] std::optional<BatchStatus> batch_status_from(std::string_view name);
/// Deletes the batch and its result files, and leaves its lines to erase_deleted_lines().
void erase_batch(Database& database, std::int64_t key);

}  // namespace murmur::jobs
