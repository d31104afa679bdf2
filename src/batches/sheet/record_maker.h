#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "batches/sheet/record.h"
#include "batches/sheet/request_maker.h"
#include "platform/csv.h"

namespace murmur::sheet {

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
