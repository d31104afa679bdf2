#include "batches/jobs/database.h"

#include <sqlite3.h>

#include <filesystem>
#include <system_error>

#include "base/hex.h"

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
  return uri + (has_log ? "?vfs=unix-none" : "?immutable=1");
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
      if (const int number = sqlite3_system_errno(connection_); number != 0) {
        fail(fault_of_errno(number, folder_));
      }
      [[fallthrough]];
    default: fail(fault_of(Fault::Kind::Failed, folder_, cause));
  }
  return false;
}

}  // namespace murmur::jobs
