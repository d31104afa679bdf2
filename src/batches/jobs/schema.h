#pragma once

#include <cstdint>

#include "batches/jobs/database.h"

namespace murmur::jobs {

/// Returns the format that this release writes. SQLite keeps it as `user_version`.
[[nodiscard]] std::int64_t schema_version();

/// Returns the database's format; 0 if it is empty. Fails it if the format is newer than
/// schema_version(), or if another program made it.
[[nodiscard]] std::int64_t stored_version(Database& database);

/// Brings the database to schema_version() in one transaction. Requires that none is open.
void migrate(Database& database);

}  // namespace murmur::jobs
