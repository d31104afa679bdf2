#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace murmur {

struct CsvRow {
  std::size_t line = 0;  ///< where it begins, from 1
  std::vector<std::string> cells;
  std::vector<std::string_view> sources;  ///< each cell as it is in the text
  /// The line of a cell's first quote if the rest of the text does not close it; 0: there is none.
  std::size_t unclosed_line = 0;
  /// A cell begins with a quote that its own line does not close, and that encloses no whole cell.
  bool has_stray_quote = false;
};

/// Returns the number of cells up to the last one that has text.
[[nodiscard]] std::size_t used_cells(const CsvRow& row);

/// Reads the rows of RFC 4180 with any separator, from a text with line feeds.
///
/// Spaces around a cell do not count. A quote is an ordinary character unless a pair of them
/// encloses the whole cell, because programs that write tabs often quote nothing.
class CsvReader {
 public:
  /// `text` must outlive this object. With a line feed as `separator`, each row is one cell.
  CsvReader(std::string_view text, char separator) : rest_(text), separator_(separator) {}

  [[nodiscard]] bool at_end() const { return rest_.empty(); }
  /// Returns the text that has not been read yet.
  [[nodiscard]] std::string_view rest() const { return rest_; }
  [[nodiscard]] CsvRow next_row();

 private:
  void add_cell(CsvRow& row);
  [[nodiscard]] std::size_t end_of_cell(std::size_t from) const;

  std::string_view rest_;
  char separator_;
  std::size_t line_ = 1;
};

/// Finds the cells that a CsvReader would, without copies, and trims them. Returns false unless the
/// line is a whole row in which each quote encloses a cell.
[[nodiscard]] bool split_simple_row(std::string_view line, char separator,
                                    std::vector<std::string_view>& cells);

/// Returns how many of the first rows of a table, in any format, are titles and notes above its
/// header. A row counts as at least `width` cells wide. It leaves one row or more.
[[nodiscard]] std::size_t rows_above_header(std::span<const std::vector<std::string>> rows,
                                            std::size_t width = 0);

/// The row that names a table's columns.
struct TableHead {
  char separator = ',';
  std::size_t end = 0;  ///< the offset of the row after it
  CsvRow row = {};
  bool follows_blank = false;  ///< the row above it has no text
};

/// Finds the separator, and the header below any titles, in the first lines of a table. The header
/// must have all `names`. Its `row.sources` point into the text.
[[nodiscard]] std::optional<TableHead> find_table_head(std::string_view text,
                                                       const std::vector<std::string>& names = {});

/// Returns the cells with this name. Capitals and spaces around it count only if several fit.
[[nodiscard]] std::vector<std::size_t> columns_named(const CsvRow& row, const std::string& name);

/// Returns the separator that a line such as "sep=;" names for Excel, or 0 for any other line.
[[nodiscard]] char named_separator(std::string_view line);

/// Returns a cell in quotes that has exactly this text.
[[nodiscard]] std::string csv_quoted(std::string_view text);

/// Returns a cell that a spreadsheet shows as this text. A text that would be a formula gets an
/// apostrophe before it. Control characters other than tabs and line ends become "?". With
/// `in_quotes`, the cell has quotes even if commas, semicolons and tabs would not need them.
[[nodiscard]] std::string csv_text_cell(std::string_view text, bool in_quotes = false);

}  // namespace murmur
