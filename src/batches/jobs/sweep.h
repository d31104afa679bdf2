#pragma once

#include <cstdint>

#include "batches/jobs/database.h"

namespace murmur::jobs {

/// Deletes a small part of what has expired at `now` (Unix seconds), and of the lines of deleted
/// batches, and gives the room back to the disk. Returns whether more may be left (Access::Change).
[[nodiscard]] bool sweep(Database& database, std::int64_t now);

}  // namespace murmur::jobs
