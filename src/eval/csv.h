#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace murmur::eval {

struct CsvRow {
  std::size_t line = 0;  ///< where it begins, from 1
  std::vector<std::string> cells;
};

/// Reads the rows of RFC 4180 with any separator, from a text with line feeds.
///
/// Spaces around a cell do not count. A quote is an ordinary character unless a pair of them
/// encloses the whole cell, because programs that write tabs often quote nothing.
class CsvReader {
 public:
  /// `text` must outlive this object. With a line feed as `separator`, each row is one cell.
  CsvReader(std::string_view text, char separator) : rest_(text), separator_(separator) {}

  [[nodiscard]] bool at_end() const { return rest_.empty(); }
  /// Returns the next row. The error names the line of a quote that is never closed.
  [[nodiscard]] Result<CsvRow> next_row();

 private:
  [[nodiscard]] Result<std::string> next_cell();
  [[nodiscard]] std::size_t end_of_cell(std::size_t from) const;

  std::string_view rest_;
  char separator_;
  std::size_t line_ = 1;
};

/// Returns a cell that a spreadsheet shows as this text. A text that would be a formula gets an
/// apostrophe before it. Control characters other than tabs and line ends become "?".
[[nodiscard]] std::string csv_text_cell(std::string_view text);

}  // namespace murmur::eval
