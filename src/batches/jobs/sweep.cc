#include "batches/jobs/sweep.h"

#include "batches/jobs/batch_work.h"
#include "batches/jobs/stored_files.h"
#include "batches/jobs/stored_keys.h"
#include "batches/jobs/stored_responses.h"

namespace murmur::jobs {
namespace {

/// Returns whether it has shrunk the database.
bool release_pages(Database& database) {
  const std::int64_t before = database.number("PRAGMA freelist_count");
  if (before == 0) { return false; }
  database.run("PRAGMA incremental_vacuum(128)");
  database.note_erasure();  // the file shrinks only at a checkpoint
  return database.number("PRAGMA freelist_count") < before;
}

}  // namespace

bool sweep(Database& database, std::int64_t now) {
  return expire_files(database, now) || expire_batches(database, now) ||
         expire_responses(database, now) || expire_keys(database, now) ||
         erase_deleted_lines(database) || release_pages(database);
}

}  // namespace murmur::jobs
