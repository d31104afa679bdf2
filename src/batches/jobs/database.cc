#include "batches/jobs/database.h"

#include <sqlite3.h>

#include <array>
#include <cstddef>
#include <filesystem>
#include <span>
#include <string>
#include <system_error>

#include "base/encoding.h"
#include "base/say.h"
#include "cluster/gossip/datagram.h"
#include "platform/process.h"

namespace murmur::jobs {
namespace {

constexpr int kPrimaryCodeMask = 0xff;

/// Returns a URI that opens the database without a lock and without a new file beside it.
std::string read_only_uri(const std::string& path) {
  std::string uri = "file:";
  for (const char byte : path) {
    uri += '%';
    uri += to_hex(std::string_view(&byte, 1));
  }
  // "immutable" ignores the write-ahead log; without it, SQLite would create a missing one.
  std::error_code missing;
  const bool has_log = std::filesystem::file_size(path + "-wal", missing) > 0 && !missing;
  constexpr bool kIsWindows = platform::kSystem == platform::System::Windows;
  const char* const without_locks = kIsWindows ? "?vfs=win32-none" : "?vfs=unix-none";
  return uri + (has_log ? without_locks : "?immutable=1");
}

int bind(sqlite3_stmt* statement, int index, const SqlValue& value) {
  if (const auto* number = std::get_if<std::int64_t>(&value)) {
    return sqlite3_bind_int64(statement, index, *number);
  }
  const auto* text = std::get_if<std::string_view>(&value);
  if (text == nullptr) { return sqlite3_bind_null(statement, index); }
  // A null pointer would be NULL.
  return sqlite3_bind_text64(statement, index, text->empty() ? "" : text->data(), text->size(),
                             SQLITE_TRANSIENT, SQLITE_UTF8);  // NOLINT(performance-no-int-to-ptr)
}

}  // namespace

void Rows::Finalize::operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }

bool Rows::next() {
  if (!statement_ || database_->fault()) { return false; }
  const int code = sqlite3_step(statement_.get());
  if (code == SQLITE_ROW) { return true; }
  database_->check(code);
  statement_.reset();  // another step would begin again
  return false;
}

std::int64_t Rows::number(int column) const {
  return sqlite3_column_int64(statement_.get(), column);
}

std::string Rows::text(int column) const {
  const auto* bytes = static_cast<const char*>(sqlite3_column_blob(statement_.get(), column));
  if (bytes == nullptr) { return ""; }
  return {bytes, static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column))};
}

bool Rows::is_null(int column) const {
  return sqlite3_column_type(statement_.get(), column) == SQLITE_NULL;
}

namespace {

std::int64_t crc_of(sqlite3_value* value) {
  const auto* const bytes = static_cast<const char*>(sqlite3_value_blob(value));
  return gossip::crc32({bytes, static_cast<std::size_t>(sqlite3_value_bytes(value))});
}

bool is_intact(std::span<sqlite3_value*> text_and_crc) {
  return sqlite3_value_type(text_and_crc[1]) == SQLITE_NULL ||
         sqlite3_value_int64(text_and_crc[1]) == crc_of(text_and_crc[0]);
}

}  // namespace

Database::Database(std::string folder, Mode mode) : folder_(std::move(folder)), mode_(mode) {
  std::string name = mode == Mode::Memory ? ":memory:" : folder_ + "/" + std::string(kDatabaseName);
  int flags = SQLITE_OPEN_READWRITE;
  if (mode == Mode::ReadOnly) {
    name = read_only_uri(name);
    flags = SQLITE_OPEN_READONLY | SQLITE_OPEN_URI;
  }
  if (!check(sqlite3_open_v2(name.c_str(), &connection_, flags | SQLITE_OPEN_NOMUTEX, nullptr))) {
    return;
  }
  // Closing must not write to a database that turned out to be damaged or too new.
  check(sqlite3_db_config(connection_, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr));
  // Without other readers, the log's index is in memory. As a mapped file, it could raise SIGBUS on
  // a full disk.
  run("PRAGMA locking_mode = EXCLUSIVE");
  run("PRAGMA temp_store = MEMORY");  // no text leaves the folder
  run("PRAGMA secure_delete = ON");
  run("PRAGMA cell_size_check = ON");
  const auto crc = [](sqlite3_context* call, int /*count*/, sqlite3_value** values) {
    sqlite3_result_int64(call, crc_of(*values));
  };
  const auto intact = [](sqlite3_context* call, int /*count*/, sqlite3_value** values) {
    sqlite3_result_int(call, is_intact({values, 2}) ? 1 : 0);
  };
  const auto checked = [](sqlite3_context* call, int /*count*/, sqlite3_value** values) {
    if (is_intact({values, 2})) { return sqlite3_result_value(call, *values); }
    static_cast<Database*>(sqlite3_user_data(call))
        ->fail({Fault::Kind::Damaged, say("stored_text_damaged")});
    sqlite3_result_error_code(call, SQLITE_ABORT);
  };
  check(sqlite3_create_function(connection_, "intact", 2, SQLITE_UTF8, this, intact, nullptr,
                                nullptr));
  check(sqlite3_create_function(connection_, "crc", 1, SQLITE_UTF8, this, crc, nullptr, nullptr));
  check(sqlite3_create_function(connection_, "checked", 2, SQLITE_UTF8, this, checked, nullptr,
                                nullptr));
}

Database::~Database() { sqlite3_close(connection_); }

void Database::run_script(const std::string& sql) {
  if (!fault_) { check(sqlite3_exec(connection_, sql.c_str(), nullptr, nullptr, nullptr)); }
}

void Database::fail(Fault fault) {
  if (!fault_) { fault_ = std::move(fault); }
}

void Database::roll_back() {
  if (connection_ == nullptr || sqlite3_get_autocommit(connection_) != 0) { return; }
  check(sqlite3_exec(connection_, "ROLLBACK", nullptr, nullptr, nullptr));
}

Rows Database::prepare(std::string_view sql, std::initializer_list<SqlValue> values) {
  sqlite3_stmt* statement = nullptr;
  if (!fault_) {
    check(sqlite3_prepare_v2(connection_, sql.data(), static_cast<int>(sql.size()), &statement,
                             nullptr));
  }
  Rows rows(*this, statement);
  if (statement == nullptr) { return rows; }
  MURMUR_ASSERT(sqlite3_bind_parameter_count(statement) == std::ssize(values));
  int index = 0;
  for (const SqlValue& value : values) { check(bind(statement, ++index, value)); }
  return rows;
}

std::int64_t Database::finish(Rows rows) {
  while (rows.next()) {}
  return fault_ ? 0 : sqlite3_changes64(connection_);
}

bool Database::check(int code) {
  const std::string cause =
      code == SQLITE_OK || code == SQLITE_DONE ? "" : sqlite3_errmsg(connection_);
  switch (code & kPrimaryCodeMask) {
    case SQLITE_OK:
    case SQLITE_DONE: return true;
    case SQLITE_FULL: fail(fault_of(Fault::Kind::Full, folder_)); break;
    case SQLITE_READONLY: fail(fault_of(Fault::Kind::ReadOnly, folder_)); break;
    case SQLITE_ERROR:  // a table or a column is missing
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
      is_damaged_ = true;
      fail(fault_of(Fault::Kind::Damaged, folder_, cause));
      break;
    case SQLITE_IOERR:
    case SQLITE_CANTOPEN:
      // On Windows the number is no errno.
      if (const int number = sqlite3_system_errno(connection_);
          number != 0 && platform::kSystem != platform::System::Windows) {
        fail(fault_of_errno(number, folder_));
      }
      [[fallthrough]];
    default: fail(fault_of(Fault::Kind::Failed, folder_, cause));
  }
  return false;
}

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

/// `layout` is JSON (server/attachments/library.cc). `vectors` has as many bytes for each passage.
constexpr const char* kFormat2 = R"sql(
CREATE TABLE library (
  owner TEXT NOT NULL, name TEXT NOT NULL, file TEXT NOT NULL, stamp TEXT NOT NULL,
  changed_at INTEGER NOT NULL, tokens INTEGER NOT NULL, embedder TEXT NOT NULL DEFAULT '',
  layout TEXT NOT NULL, text TEXT NOT NULL, vectors BLOB NOT NULL DEFAULT '',
  UNIQUE (owner, name, file));
)sql";

constexpr const char* kFormat3 = R"sql(
CREATE TABLE library_origin (
  owner TEXT NOT NULL, name TEXT NOT NULL, folder TEXT NOT NULL, is_local INTEGER NOT NULL,
  UNIQUE (owner, name));
)sql";

/// `crcs` has four bytes for each block of a content (contents.cc).
constexpr const char* kFormat4 = R"sql(
CREATE TABLE content_crcs (id TEXT PRIMARY KEY, crcs BLOB NOT NULL);
ALTER TABLE lines ADD crc INTEGER;
ALTER TABLE results ADD crc INTEGER;
ALTER TABLE responses ADD crc INTEGER;
ALTER TABLE response_requests ADD crc INTEGER;
ALTER TABLE response_files ADD crc INTEGER;
ALTER TABLE response_events ADD crc INTEGER;
ALTER TABLE idempotency_keys ADD crc INTEGER;
ALTER TABLE library ADD crc INTEGER;
)sql";

/// Entry N turns format N into format N + 1. A released entry never changes: append a new one.
constexpr std::array kMigrations{kFormat1, kFormat2, kFormat3, kFormat4};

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
