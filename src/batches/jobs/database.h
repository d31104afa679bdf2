#pragma once

#include <concepts>
#include <cstdint>
#include <deque>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "batches/jobs/fault.h"

struct sqlite3;
struct sqlite3_stmt;

namespace murmur::jobs {

class Database;

/// The value of a statement's parameter: NULL, a number or a text of any bytes.
using SqlValue = std::variant<std::monostate, std::int64_t, std::string_view>;

/// The rows of a query. It must not outlive the piece of work that made it.
class Rows {
 public:
  /// Moves to the next row. Returns false after the last one, and after a fault.
  [[nodiscard]] bool next();
  // Columns count from 0. NULL reads as 0 or as an empty text.
  [[nodiscard]] std::int64_t number(int column) const;
  [[nodiscard]] std::string text(int column) const;
  [[nodiscard]] bool is_null(int column) const;

 private:
  friend class Database;
  struct Finalize {
    void operator()(sqlite3_stmt* statement) const;
  };
  Rows(Database& database, sqlite3_stmt* statement) : database_(&database), statement_(statement) {}

  Database* database_;
  std::unique_ptr<sqlite3_stmt, Finalize> statement_;  // null after a fault
};

/// One connection to SQLite, used by one thread. Store hands it to a piece of work, inside a
/// transaction.
///
/// The first fault sticks: later statements do nothing and return no rows, and Store rolls the
/// work back and reports the fault in place of its result. So work needs no error handling.
///
/// SQL has three more functions. crc(TEXT) is stored beside a text, intact(TEXT, CRC) compares the
/// two, and checked(TEXT, CRC) returns the text or fails the work. A text from before format 4 has
/// NULL there, and passes.
class Database {
 public:
  enum class Mode { Memory, ReadOnly, ReadWrite };

  /// Opens kDatabaseName in `folder`. The file must exist, but may be empty. See fault() for the
  /// outcome.
  Database(std::string folder, Mode mode);
  ~Database();
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  /// Starts one statement with a value for each "?": an integer, a bool, a text, or an optional of
  /// these. The values are copied.
  template <class... Values>
  [[nodiscard]] Rows query(std::string_view sql, const Values&... values) {
    return prepare(sql, {sql_value(values)...});
  }
  /// Runs one statement to its end. Returns how many rows an INSERT, UPDATE or DELETE changed.
  template <class... Values>
  std::int64_t run(std::string_view sql, const Values&... values) {
    return finish(query(sql, values...));
  }
  /// Returns the first column of the first row, or 0 if there is none.
  template <class... Values>
  [[nodiscard]] std::int64_t number(std::string_view sql, const Values&... values) {
    Rows rows = query(sql, values...);
    return rows.next() ? rows.number(0) : 0;
  }
  /// Runs several statements without parameters.
  void run_script(const std::string& sql);

  /// Records a fault that did not come from a statement, unless there is one already.
  void fail(Fault fault);
  [[nodiscard]] const std::optional<Fault>& fault() const { return fault_; }
  /// Returns the fault and forgets it.
  std::optional<Fault> take_fault() { return std::exchange(fault_, std::nullopt); }

  [[nodiscard]] const std::string& folder() const { return folder_; }
  [[nodiscard]] Mode mode() const { return mode_; }
  /// Returns whether SQLite has found the database damaged.
  [[nodiscard]] bool is_damaged() const { return is_damaged_; }
  /// Undoes the open transaction, if there is one. Keeps the fault.
  void roll_back();

  /// Has Store remove a file's content once the work is committed.
  void remove_after_commit(std::string id) { removals_.push_back(std::move(id)); }
  [[nodiscard]] std::vector<std::string> take_removals() { return std::exchange(removals_, {}); }

  /// Notes that the work deleted users' text. Store then also clears it from the write-ahead log.
  void note_erasure() { has_erased_ = true; }
  [[nodiscard]] bool take_erasure() { return std::exchange(has_erased_, false); }

  /// Counts the bytes of the files beside the database; `bytes` is negative for a removal.
  void count_content(std::int64_t bytes) { content_bytes_ += bytes; }
  [[nodiscard]] std::int64_t content_bytes() const { return content_bytes_; }

  struct DeletedRow {
    std::string id;
    std::string owner;
    std::int64_t key;
  };
  /// Returns the rows that paging.h remembers while this connection lasts, the oldest first.
  [[nodiscard]] std::deque<DeletedRow>& deleted_rows() { return deleted_rows_; }

 private:
  std::deque<DeletedRow> deleted_rows_;
  friend class Rows;

  template <class Value>
  static SqlValue sql_value(const Value& value) {
    if constexpr (std::integral<Value>) {
      return static_cast<std::int64_t>(value);
    } else if constexpr (requires { value.has_value(); }) {
      return value ? sql_value(*value) : SqlValue();
    } else {
      return std::string_view(value);
    }
  }
  Rows prepare(std::string_view sql, std::initializer_list<SqlValue> values);
  std::int64_t finish(Rows rows);
  /// Records the fault that SQLite's result code stands for, if any. Returns whether there is none.
  bool check(int code);

  std::string folder_;
  Mode mode_;
  sqlite3* connection_ = nullptr;
  std::optional<Fault> fault_;
  bool is_damaged_ = false;
  bool has_erased_ = false;
  std::vector<std::string> removals_;
  std::int64_t content_bytes_ = 0;
};

inline constexpr std::string_view kDatabaseName = "jobs.db";

/// Returns the format that this release writes. SQLite keeps it as `user_version`.
[[nodiscard]] std::int64_t schema_version();

/// Returns the database's format; 0 if it is empty. Fails it if the format is newer than
/// schema_version(), or if another program made it.
[[nodiscard]] std::int64_t stored_version(Database& database);

/// Brings the database to schema_version() in one transaction. Requires that none is open.
void migrate(Database& database);

}  // namespace murmur::jobs
