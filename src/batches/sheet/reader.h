#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/say.h"
#include "batches/sheet/task.h"

namespace murmur::sheet {

/// The reason why a record, or a whole file, gives no request.
struct Problem {
  std::uint64_t line = 0;  ///< from 1
  std::string field = {};  ///< the column or field at fault; may be empty
  Sentence message = {};   ///< the cause and the cure, without the line's number
};

/// A line of a file, or a row of a table, which may take several lines.
struct Record {
  enum class Kind : std::uint8_t {
    Request,  ///< has `body`
    Bad,      ///< has `problem`, and counts as a failed request
    Header,   ///< the names of a table's columns: no request
    Filler,   ///< a blank line, or a title above a table: no request
  };
  Kind kind = Kind::Filler;
  /// The line on which it begins, from 1. It rises from record to record, so it identifies one.
  std::uint64_t line = 0;
  std::string body = {};  ///< JSON for POST /v1/chat/completions
  Problem problem = {};

  // For result_text():
  /// The record without its last line end, in UTF-8, and mended so that results can follow it: a
  /// row has one cell for each column, and a line of JSON is an object.
  std::string text = {};
  std::string surplus = {};  ///< a row's cells beyond the columns, each after a separator
};

/// The way in which a file is written. Results are written in the same way.
struct Layout {
  char separator = ',';
  bool quotes_all = false;  ///< each cell of the header is in quotes
  bool has_mark = false;    ///< results begin with a byte order mark
  std::string line_end = "\n";
  std::vector<std::string> columns = {};
  std::size_t titles = 0;  ///< lines with text above the header
  /// The properties of the task's schema. A table gets a column for each, instead of "result".
  std::vector<std::string> properties = {};
};

/// Returns the encoding that a reader assumes for lines that are not Unicode, if its task has none.
/// It is empty if the start is Unicode.
[[nodiscard]] std::string encoding_by_start(std::string_view bytes);

/// The start of a file, as a Reader would see it.
struct Preview {
  std::string guess;      ///< see encoding_by_start()
  std::string text = {};  ///< its whole lines
  std::vector<std::vector<std::string>> table =
      {};  ///< the header and the first rows, if it is CSV
};

/// Fails if the bytes begin no plain text. `encoding` is that of a task, and may be empty.
[[nodiscard]] Result<Preview> preview_of(std::string_view bytes, const std::string& encoding,
                                         bool is_whole);

inline constexpr std::size_t kRecordBytesMax = std::size_t{1} << 20;

/// Turns the bytes of a user's file into records. Does no I/O. The records depend only on the task
/// and the bytes, not on how those are divided. Memory stays flat if the caller takes all records
/// after each piece:
///
///   for (each piece of some 64 kB) { reader.add(piece); while (auto r = reader.next()) {...} }
///   reader.finish();                                    while (auto r = reader.next()) {...}
///   if (reader.failure()) {...}
class Reader {
 public:
  /// Without `makes_bodies`, Record::body stays empty, which is enough for writing results.
  explicit Reader(Task task, bool makes_bodies = true);
  ~Reader();
  Reader(Reader&& other) noexcept;
  Reader& operator=(Reader&& other) noexcept;

  void add(std::string_view bytes);
  void finish();

  /// Returns the next record, or nothing if that needs more bytes or the file has ended.
  [[nodiscard]] std::optional<Record> next();

  /// Returns why the whole file is of no use: it is a workbook, lacks the task's column, or has no
  /// record. If so, next() has returned no Request and no Bad record, and never will.
  [[nodiscard]] const std::optional<Problem>& failure() const;

  [[nodiscard]] const Task& task() const;
  /// Complete for each record that next() has returned.
  [[nodiscard]] const Layout& layout() const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace murmur::sheet
