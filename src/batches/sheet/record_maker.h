#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/csv.h"
#include "batches/sheet/reader.h"
#include "batches/sheet/task.h"

namespace murmur::sheet {

/// Makes the chat requests of a task. They begin with all that they share, so that an engine reads
/// that only once. Adds no word of its own, because a prompt may be in any language.
class RequestMaker {
 public:
  explicit RequestMaker(const Task& task);

  /// Returns the columns or fields that the task names, each once. If there is none, a request
  /// needs the whole record.
  [[nodiscard]] const std::vector<std::string>& names() const { return names_; }

  // Both require a text for each of names(), or one text if there are no names.

  /// Returns how many bytes of these texts the request would have.
  [[nodiscard]] std::size_t bytes_taken(const std::vector<std::string>& texts) const;
  [[nodiscard]] std::string body(const std::vector<std::string>& texts) const;

 private:
  struct Piece {
    std::string text;
    std::size_t next = 0;  ///< the index of the record's text that follows
  };

  void add_piece(std::string text, const std::string& name);

  std::vector<std::string> names_;
  std::vector<Piece> pieces_;
  std::string ending_;
  Task task_;
  std::string answer_schema_;
};

/// Makes one record of a line or a row. Leaves the numbers of lines to the caller.
class RecordMaker {
 public:
  RecordMaker(const Task& task, bool makes_bodies) : requests_(task), makes_bodies_(makes_bodies) {}

  [[nodiscard]] const std::vector<std::string>& names() const { return requests_.names(); }

  [[nodiscard]] Record of_line(std::string_view line) const;
  [[nodiscard]] Record of_json(std::string_view line) const;
  /// `wanted` has the index of each of names() among the layout's columns.
  [[nodiscard]] Record of_row(const CsvRow& row, const Layout& layout,
                              const std::vector<std::size_t>& wanted) const;

 private:
  /// Makes the record a request with these texts, or a bad one if they are blank or too long.
  void fill(Record& record, const std::vector<std::string>& texts) const;

  RequestMaker requests_;
  bool makes_bodies_;
};

/// Returns a record that has a row's cells as the file has them, and is of no kind yet.
[[nodiscard]] Record copy_of_row(const CsvRow& row, const Layout& layout);

/// Makes a record a bad one.
void spoil(Record& record, Sentence message, std::string field = {});

/// Returns the message for a record of more than kRecordBytesMax.
[[nodiscard]] Sentence too_long();

}  // namespace murmur::sheet
