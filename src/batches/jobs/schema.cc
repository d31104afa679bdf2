#include "batches/jobs/schema.h"

#include <array>
#include <cstddef>
#include <string>

namespace murmur::jobs {
namespace {

constexpr std::int64_t kApplicationId = 0x4d75724a;  // "MurJ"

constexpr const char* kFormat1 = R"sql(
CREATE TABLE files (
  key INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, owner TEXT NOT NULL,
  filename TEXT NOT NULL, purpose TEXT NOT NULL, bytes INTEGER NOT NULL,
  created_at INTEGER NOT NULL, expires_at INTEGER NOT NULL);
CREATE INDEX files_by_owner ON files (owner, key);

CREATE TABLE batches (
  key INTEGER PRIMARY KEY AUTOINCREMENT, id TEXT NOT NULL UNIQUE, owner TEXT NOT NULL,
  status TEXT NOT NULL, ending TEXT NOT NULL DEFAULT '',
  endpoint TEXT NOT NULL, models TEXT NOT NULL,
  input_file_id TEXT NOT NULL, input_bytes INTEGER NOT NULL, filename TEXT NOT NULL,
  output_file_id TEXT NOT NULL DEFAULT '', error_file_id TEXT NOT NULL DEFAULT '',
  keep_seconds INTEGER NOT NULL, kept_until INTEGER NOT NULL,
  created_at INTEGER NOT NULL, expires_at INTEGER NOT NULL,
  in_progress_at INTEGER NOT NULL DEFAULT 0, finalizing_at INTEGER NOT NULL DEFAULT 0,
  cancelling_at INTEGER NOT NULL DEFAULT 0, ended_at INTEGER NOT NULL DEFAULT 0,
  total INTEGER NOT NULL DEFAULT 0, completed INTEGER NOT NULL DEFAULT 0,
  failed INTEGER NOT NULL DEFAULT 0,
  input_tokens INTEGER NOT NULL DEFAULT 0, output_tokens INTEGER NOT NULL DEFAULT 0,
  task TEXT NOT NULL, metadata TEXT NOT NULL,
  memory TEXT NOT NULL DEFAULT '', last_progress TEXT NOT NULL DEFAULT '');
CREATE INDEX batches_by_owner ON batches (owner, key);
CREATE INDEX batches_by_input ON batches (input_file_id);

CREATE TABLE lines (
  batch INTEGER NOT NULL, position INTEGER NOT NULL, number INTEGER NOT NULL,
  custom_id TEXT NOT NULL, input TEXT NOT NULL, PRIMARY KEY (batch, position));
CREATE TABLE results (
  batch INTEGER NOT NULL, position INTEGER NOT NULL, is_success INTEGER NOT NULL,
  member TEXT NOT NULL, model TEXT NOT NULL,
  input_tokens INTEGER NOT NULL, output_tokens INTEGER NOT NULL, text TEXT NOT NULL,
  PRIMARY KEY (batch, position));
CREATE TABLE problems (
  batch INTEGER NOT NULL, line INTEGER NOT NULL,
  code TEXT NOT NULL, param TEXT NOT NULL, message TEXT NOT NULL);
CREATE INDEX problems_by_batch ON problems (batch);
CREATE TABLE shares (
  batch INTEGER NOT NULL, member TEXT NOT NULL, model TEXT NOT NULL, lines INTEGER NOT NULL,
  PRIMARY KEY (batch, member, model)) WITHOUT ROWID;
-- The batches whose lines and results are still to be erased.
CREATE TABLE erasures (batch INTEGER PRIMARY KEY);

-- A response has no expires_at until it ends.
CREATE TABLE responses (
  key INTEGER PRIMARY KEY AUTOINCREMENT, id TEXT NOT NULL UNIQUE, owner TEXT NOT NULL,
  keep_seconds INTEGER NOT NULL, expires_at INTEGER, starts INTEGER NOT NULL DEFAULT 0,
  request_bytes INTEGER NOT NULL, object TEXT NOT NULL);
CREATE INDEX responses_by_expiry ON responses (expires_at);
CREATE TABLE response_requests (
  response INTEGER PRIMARY KEY, seed INTEGER NOT NULL, body TEXT NOT NULL);
CREATE TABLE response_files (
  response INTEGER NOT NULL, name TEXT NOT NULL, media_type TEXT NOT NULL, id TEXT NOT NULL,
  param TEXT NOT NULL, note TEXT NOT NULL, is_old INTEGER NOT NULL, bytes TEXT NOT NULL);
CREATE INDEX response_files_by_response ON response_files (response);
CREATE TABLE response_events (
  response INTEGER NOT NULL, number INTEGER NOT NULL, name TEXT NOT NULL, json TEXT NOT NULL,
  PRIMARY KEY (response, number));

CREATE TABLE idempotency_keys (
  key INTEGER PRIMARY KEY, owner TEXT NOT NULL, name TEXT NOT NULL, digest TEXT NOT NULL,
  expires_at INTEGER NOT NULL, work_id TEXT NOT NULL, is_stream INTEGER NOT NULL,
  content_type TEXT NOT NULL, header_lines TEXT NOT NULL, bytes INTEGER NOT NULL,
  answer TEXT NOT NULL, UNIQUE (owner, name));
CREATE INDEX idempotency_keys_by_age ON idempotency_keys (owner, key, bytes);
CREATE INDEX idempotency_keys_by_expiry ON idempotency_keys (expires_at);
CREATE INDEX idempotency_keys_by_work ON idempotency_keys (work_id);
)sql";

/// Entry N turns format N into format N + 1. A released entry never changes: append a new one.
constexpr std::array kMigrations{kFormat1};

}  // namespace

std::int64_t schema_version() { return std::ssize(kMigrations); }

std::int64_t stored_version(Database& database) {
  const std::int64_t version = database.number("PRAGMA user_version");
  const bool is_empty = version == 0 && database.number("SELECT count(*) FROM sqlite_schema") == 0;
  if (is_empty) { return 0; }
  if (version <= 0 || database.number("PRAGMA application_id") != kApplicationId) {
    database.fail(fault_of(Fault::Kind::Damaged, database.folder(), "not a database of Murmur"));
  } else if (version > schema_version()) {
    database.fail(fault_of(Fault::Kind::TooNew, database.folder()));
  }
  return version;
}

void migrate(Database& database) {
  const std::int64_t version = stored_version(database);
  if (database.fault() || version == schema_version()) { return; }
  database.run("BEGIN");
  for (auto next = static_cast<std::size_t>(version); next < kMigrations.size(); ++next) {
    database.run_script(kMigrations.at(next));
  }
  database.run("PRAGMA application_id = " + std::to_string(kApplicationId));
  database.run("PRAGMA user_version = " + std::to_string(schema_version()));
  database.run("COMMIT");
}

}  // namespace murmur::jobs
