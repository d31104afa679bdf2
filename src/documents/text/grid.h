#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/document.h"

namespace murmur::extract {

/// A table of any format: each text in its row and column.
class Grid {
 public:
  using Row = std::vector<std::string>;  ///< may lack empty cells at its end
  /// Cells that show one text, which is that of the first.
  struct Merge {
    std::size_t row = 0;
    std::size_t column = 0;
    std::size_t rows = 1;
    std::size_t columns = 1;
  };

  /// Does nothing once the grid is full. `value` is a cell as in Source::values.
  void set(std::size_t row, std::size_t column, std::string text, std::string_view value = {});
  [[nodiscard]] std::string_view value(std::size_t row, std::size_t column) const;
  void merge(const Merge& cells);

  [[nodiscard]] const std::vector<Row>& rows() const { return rows_; }
  /// Returns whether it has more than a document may have, so that the caller can stop.
  [[nodiscard]] bool is_full() const;

  /// Gives a merged cell's text, after `mark`, to each of its rows. Gives it to each of its columns
  /// only in a header, where it names them all.
  void fill_merged(std::string_view mark);

  /// Rows that name the columns of those below them.
  struct Head {
    std::size_t first = 0;
    std::size_t end = 0;
  };
  /// Returns the header below any titles, and that of each further table after an empty row.
  [[nodiscard]] std::vector<Head> heads() const;

  std::size_t marked_rows = 0;  ///< at its top, which the format calls a header
  std::size_t columns = 0;      ///< 0: as many as have any text
  std::set<std::size_t> hidden_rows;
  bool has_hidden_column = false;

 private:
  [[nodiscard]] Head head_in(std::size_t first, std::size_t end, bool is_first) const;

  std::vector<Row> rows_;
  std::vector<Row> values_;
  std::vector<Merge> merges_;
  std::map<std::size_t, std::size_t>
      narrowest_;  // by row, the width of its cells over several columns
  std::size_t cells_ = 0;
  std::size_t bytes_ = 0;
};

/// Returns whether a cell is a number, an amount or a date in digits.
[[nodiscard]] bool is_figure(std::string_view cell);

/// Returns the grid as CSV with commas.
[[nodiscard]] std::string csv_of(const Grid& grid);

/// Sets the tables and rows of a text with separators. Unless it `is_named` as one, it must be a
/// table beyond doubt: several rows with the same number of fields.
void find_csv_tables(document::Source& source, bool is_named);

}  // namespace murmur::extract
