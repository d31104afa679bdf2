#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace murmur::cli {

// Prepare texts from other nodes and servers for a terminal. The input may contain any bytes.

/// Returns the columns that a text occupies: 2 for East Asian wide letters and emoji, 0 for
/// combining marks, otherwise 1.
[[nodiscard]] std::size_t display_width(std::string_view text);

/// Returns the beginning of `text` within `columns`, with "…" if it was cut. Never splits a
/// character.
[[nodiscard]] std::string cut_end(std::string_view text, std::size_t columns);
/// Returns the end of `text` within `columns`, for a growing text.
[[nodiscard]] std::string cut_begin(std::string_view text, std::size_t columns);
/// Pads with spaces to `columns`; longer texts stay unchanged.
[[nodiscard]] std::string pad_right(std::string text, std::size_t columns);
[[nodiscard]] std::string pad_left(const std::string& text, std::size_t columns);

/// Replaces every run of white space and control characters by one space, and broken UTF-8 by "?".
[[nodiscard]] std::string one_line(std::string_view text);
/// Removes control characters except line feed and tab, because a model's text must not control the
/// user's terminal (escape sequences, C1 controls). Broken UTF-8 becomes "?".
[[nodiscard]] std::string without_controls(std::string_view text);

/// Breaks a text that arrives in pieces between words, where a terminal would break inside them.
/// Holds a word back until it is complete.
class WordWrap {
 public:
  /// Takes the next piece, which may contain no control characters except line feeds and tabs.
  /// Returns what can now be written to a terminal with `columns` columns.
  [[nodiscard]] std::string add(std::string_view text, std::size_t columns);
  /// Returns the last word.
  [[nodiscard]] std::string finish(std::size_t columns);

 private:
  void end_word(std::size_t columns, std::string& out);

  std::string gap_;  // the spaces before the word
  std::string word_;
  std::size_t column_ = 0;
};

/// A text table with headings and columns that are two spaces apart.
class Table {
 public:
  enum class Align { Left, Right };
  struct Column {
    std::string heading;
    Align align = Align::Left;
  };
  explicit Table(std::vector<Column> columns);

  /// Adds a row. Requires one cell for each column. Replaces white space and control characters in
  /// cells by single spaces.
  void add(const std::vector<std::string>& cells);

  /// Returns all lines, each with a line feed and at most `width` columns if cutting left-aligned
  /// cells makes that possible, the longest first.
  [[nodiscard]] std::string render(std::size_t width) const;

 private:
  [[nodiscard]] std::vector<std::size_t> column_widths(std::size_t width) const;

  std::vector<Column> columns_;
  std::vector<std::vector<std::string>> rows_;  // headings first
};

/// A column with a cell for each `Row`, and the screen width that it needs.
template <class Row>
struct ColumnOf {
  Table::Column column;
  std::size_t from_columns;
  std::string (*cell)(const Row& row);
};

/// Returns a table of the rows, without the columns that need a screen of more than `width`.
template <class Row>
[[nodiscard]] Table table_of(const std::vector<Row>& rows, std::vector<ColumnOf<Row>> shown,
                             std::size_t width) {
  std::erase_if(shown, [&](const ColumnOf<Row>& it) { return width < it.from_columns; });
  std::vector<Table::Column> columns;
  for (const ColumnOf<Row>& it : shown) { columns.push_back(it.column); }
  Table table(columns);
  for (const Row& row : rows) {
    std::vector<std::string> cells;
    for (const ColumnOf<Row>& it : shown) { cells.push_back(it.cell(row)); }
    table.add(cells);
  }
  return table;
}

}  // namespace murmur::cli
