#include <algorithm>
#include <utility>

#include "base/numbers.h"
#include "base/text.h"
#include "documents/markup/formats.h"

namespace murmur::extract {
namespace {

constexpr std::size_t kSpanMax = 1000;

/// Returns whether a cell holds a part of a page, and no value.
bool holds_blocks(const Node& cell) {
  constexpr std::size_t kValueBytesMax = 2000;
  constexpr std::size_t kInnerTableBytesMax = 300;
  const std::size_t bytes = folded(cell.content()).size();
  return bytes > kValueBytesMax ||
         (bytes > kInnerTableBytesMax && !cell.all("table tbl h1 h2 h3").empty());
}

bool is_layout(const MarkupTable& table) {
  std::size_t wide_rows = 0;
  for (const std::vector<MarkupCell>& row : table.rows) { wide_rows += row.size() > 1 ? 1U : 0U; }
  if (wide_rows == 0) { return true; }
  // A page has few rows with columns. Many such rows are data, however long their cells are.
  const auto has_blocks = [](const std::vector<MarkupCell>& row) {
    return std::ranges::any_of(
        row, [](const MarkupCell& it) { return it.node != nullptr && holds_blocks(*it.node); });
  };
  return table.marked_rows == 0 && wide_rows <= 2 && std::ranges::any_of(table.rows, has_blocks);
}

Grid grid_of(const MarkupTable& table, const std::function<std::string(const Node&)>& text_of) {
  Grid grid;
  grid.marked_rows = table.marked_rows;
  std::vector<Grid::Merge> lowest;     // the last cell that began in each column
  std::vector<std::size_t> free_from;  // the first row in which each column is not covered
  for (std::size_t row = 0; row < table.rows.size() && !grid.is_full(); ++row) {
    std::size_t column = 0;
    for (const MarkupCell& cell : table.rows[row]) {
      while (column < free_from.size() && free_from[column] > row) { ++column; }
      lowest.resize(std::max(lowest.size(), column + cell.columns));
      free_from.resize(lowest.size());
      std::string text = cell.node == nullptr ? "" : text_of(*cell.node);
      Grid::Merge& above = lowest[column];
      if (cell.continues && text.empty() && above.row + above.rows == row) {
        ++above.rows;
      } else {
        grid.merge(std::exchange(above, {row, column, cell.rows, cell.columns}));
        grid.set(row, column, std::move(text));
      }
      for (const auto end = column + cell.columns; column < end; ++column) {
        free_from[column] = row + cell.rows;
      }
    }
  }
  for (const Grid::Merge& cells : lowest) { grid.merge(cells); }
  return grid;
}

}  // namespace

std::size_t span_in(std::string_view attribute) {
  return std::clamp<std::size_t>(number_or<std::size_t>(trimmed(attribute), 1), 1, kSpanMax);
}

void read_table(const MarkupTable& table, const std::function<void(const Node&)>& read,
                TextBuilder& out) {
  if (!is_layout(table)) {
    const auto text_of = [&](const Node& cell) { return out.line_of([&] { read(cell); }); };
    return out.add_table(grid_of(table, text_of));
  }
  for (const std::vector<MarkupCell>& row : table.rows) {
    for (const MarkupCell& cell : row) {
      out.end_paragraph();
      if (cell.node != nullptr) { read(*cell.node); }
    }
  }
  out.end_paragraph();
}

}  // namespace murmur::extract
