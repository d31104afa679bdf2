#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>

#include "batches/sheet/record.h"
#include "batches/sheet/task.h"

namespace murmur::sheet {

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
