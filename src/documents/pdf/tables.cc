#include "documents/pdf/tables.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

using RowList = std::vector<const PdfRow*>;

RowList list_of(const std::vector<const PdfRows*>& pieces) {
  RowList rows;
  for (const PdfRows* piece : pieces) {
    for (const PdfRow& row : *piece) { rows.push_back(&row); }
  }
  return rows;
}

bool has_figure(const PdfRow& row) {
  return std::ranges::any_of(row, [](const PdfLine& it) { return is_figure(it.text); });
}

struct Column {
  float left = 0;
  float right = 0;
  std::vector<std::size_t> rows = {};  // in which it has a text, ascending
  std::size_t figures = 0;
  int leaning = 0;  // how many more of its texts touch its right edge than its left one

  [[nodiscard]] bool overlaps(const Box& box) const { return box.left < right && left < box.right; }
};
using Columns = std::vector<Column>;

/// Returns the first column that a text reaches into.
std::size_t column_of(const Columns& columns, const Box& box) {
  const auto column = std::ranges::upper_bound(columns, box.left, {}, &Column::right);
  return std::min(static_cast<std::size_t>(column - columns.begin()), columns.size() - 1);
}

/// A name at the left of a wide column need not overlap the figures at its right, nor a centred one
/// the texts at its left. So this joins each column without a name to a name without a column.
void join_with_names(Columns& columns, std::size_t head_rows) {
  const auto are_halves = [head_rows](const Column& values, const Column& name) {
    std::vector<std::size_t> both;
    std::ranges::set_intersection(values.rows, name.rows, std::back_inserter(both));
    return both.empty() && !name.rows.empty() && name.rows.front() < head_rows;
  };
  const auto is_bare = [&](std::size_t at) {
    return at < columns.size() && !columns[at].rows.empty() && columns[at].rows.back() < head_rows;
  };
  int balance = 0;  // above 0: names stand to the left of their values, where there is no doubt
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (columns[i].rows.empty() || columns[i].rows.front() < head_rows) { continue; }
    balance +=
        (is_bare(i - 1) ? 1 : 0) - (is_bare(i + 1) ? 1 : 0) + std::clamp(columns[i].leaning, -1, 1);
  }
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const Column values = columns[i];
    if (values.rows.empty() || values.rows.front() < head_rows) { continue; }
    const bool fits_left = i > 0 && are_halves(values, columns[i - 1]);
    const bool fits_right = i + 1 < columns.size() && are_halves(values, columns[i + 1]);
    if (!fits_left && !fits_right) { continue; }

    bool goes_left = fits_left;
    if (fits_left && fits_right) {
      // Values at their cells' right edge have their name to the left.
      const int figures = 2 * values.figures > values.rows.size() ? 1 : -1;
      const int lean = values.leaning != 0 ? values.leaning : balance != 0 ? balance : figures;
      goes_left = is_bare(i - 1) != is_bare(i + 1) ? is_bare(i - 1) : lean > 0;
    }
    Column& name = columns[goes_left ? i - 1 : i + 1];
    name.left = std::min(name.left, values.left);
    name.right = std::max(name.right, values.right);
    name.rows.insert(name.rows.end(), values.rows.begin(), values.rows.end());
    std::ranges::sort(name.rows);
    columns.erase(columns.begin() + static_cast<std::ptrdiff_t>(i--));
  }
}

/// The fullest rows set the columns. A text that reaches into several is that of a merged cell.
Columns columns_of(const RowList& rows) {
  RowList fullest = rows;
  std::ranges::stable_sort(fullest, std::greater(), &PdfRow::size);
  Columns columns;
  for (const PdfRow* row : fullest) {
    for (const PdfLine& cell : *row) {
      const auto first = std::ranges::upper_bound(columns, cell.box.left, {}, &Column::right);
      if (first == columns.end() || !first->overlaps(cell.box)) {
        columns.insert(first, {cell.box.left, cell.box.right});
      } else if (first + 1 == columns.end() || !first[1].overlaps(cell.box)) {
        *first = {std::min(first->left, cell.box.left), std::max(first->right, cell.box.right)};
      }
    }
  }
  std::size_t head_rows = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (head_rows == 0 && 2 * rows[i]->size() > fullest[0]->size()) { head_rows = i + 1; }
    for (const PdfLine& cell : *rows[i]) {
      Column& column = columns[column_of(columns, cell.box)];
      column.rows.push_back(i);
      column.figures += is_figure(cell.text) ? 1U : 0U;
      column.leaning += (cell.box.right > column.right - 0.5F ? 1 : 0) -
                        (cell.box.left < column.left + 0.5F ? 1 : 0);
    }
  }
  join_with_names(columns, head_rows);
  return columns;
}

/// Returns whether two texts of a row fall into one column.
bool collide(const Columns& columns, const PdfRow& row) {
  return std::ranges::adjacent_find(
             row, {}, [&](const PdfLine& it) { return column_of(columns, it.box); }) != row.end();
}

bool share_columns(const PdfRows& first, const PdfRows& second) {
  const RowList rows = list_of({&first, &second});
  const Columns both = columns_of(rows);
  return both.size() <= std::max(columns_of(list_of({&first})).size(),
                                 columns_of(list_of({&second})).size()) &&
         std::ranges::none_of(rows, [&](const PdfRow* row) { return collide(both, *row); });
}

/// Returns the space between two rows, in heights of a line.
float gap_between(const PdfRow& above, const PdfRow& below) {
  const auto top = [](const PdfLine& it) { return it.box.top; };
  const auto bottom = [](const PdfLine& it) { return it.box.bottom; };
  const float space = top(*std::ranges::min_element(below, {}, top)) -
                      bottom(*std::ranges::max_element(above, {}, bottom));
  return space / std::max(below[0].box.height(), 1.0F);
}

/// Returns the gaps above the rows but the first, the smallest first.
std::vector<float> sorted_gaps(const PdfRows& rows) {
  std::vector<float> gaps;
  for (std::size_t i = 1; i < rows.size(); ++i) {
    gaps.push_back(gap_between(rows[i - 1], rows[i]));
  }
  std::ranges::sort(gaps);
  return gaps;
}

/// A line overlaps one that is centred beside it by more than this.
constexpr float kOverlap = -0.3F;
/// Gaps that differ by less are meant to be equal.
constexpr float kSame = 0.07F;

/// Returns the gap below which two lines belong to one cell. Those are the closest lines of a
/// table, if its rows stand further apart.
float gap_within_cells(const PdfRows& rows) {
  const std::vector<float> gaps = sorted_gaps(rows);
  const auto closest = std::ranges::upper_bound(gaps, kOverlap);
  if (closest == gaps.end() || *closest > 0.35F) { return kOverlap; }
  // One large gap may only set the header or the sum apart.
  float of_rows = gaps[gaps.size() - std::clamp<std::size_t>(gaps.size() / 4 + 1, 1, 3)];
  // Two lines with figures are two rows, so one of the gaps between them is one of rows.
  std::optional<float> widest;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (widest) { widest = std::max(*widest, gap_between(rows[i - 1], rows[i])); }
    if (!has_figure(rows[i])) { continue; }
    if (widest > kOverlap && rows[i].size() > 1) { of_rows = std::min(of_rows, *widest); }
    widest = -1;
  }
  return of_rows > *closest + kSame ? *closest + kSame : kOverlap;
}

/// Returns the gap from which on rows stand apart like an empty line.
float wide_gap(const PdfRows& rows) {
  std::vector<float> gaps = sorted_gaps(rows);
  std::erase_if(gaps, [close = gap_within_cells(rows)](float it) { return it < close; });
  return gaps.empty() ? 0 : std::max(gaps[(gaps.size() - 1) / 2], 0.3F) + 0.6F;
}

/// Returns whether a line of texts only has further lines of the cells above it. `is_close`: it is
/// nearer to them than rows are to each other; empty: the table's gaps do not tell.
bool extends(const Grid::Row& above, const Grid::Row& line, std::optional<bool> is_close) {
  std::size_t texts = 0;
  bool is_prose = true;
  bool goes_on = true;
  bool has_figures = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i].empty()) { continue; }
    if (is_figure(line[i]) && is_figure(above[i])) { return false; }
    ++texts;
    has_figures = has_figures || is_figure(line[i]);
    is_prose = is_prose && !is_figure(line[i]) && !above[i].empty();
    goes_on = goes_on && u_islower(static_cast<UChar32>(first_character(line[i]))) != 0;
  }
  const auto filled = above.size() - static_cast<std::size_t>(std::ranges::count(above, ""));
  if (has_figures && !line[0].empty() && !above[0].empty() && filled > 1 && texts > 1) {
    return false;
  }
  return is_close.value_or(is_prose && texts < filled && (line[0].empty() || goes_on));
}

/// Returns whether a line above a table's figures goes on with the names above it. It may also be a
/// row of texts, or have the names within a group of columns.
bool extends_names(const Grid::Row& above, const Grid::Row& line, bool is_close) {
  const auto is_lower = [](const std::string& it) {
    return !it.empty() && u_islower(static_cast<UChar32>(first_character(it))) != 0;
  };
  bool has_more = false;
  bool is_below = false;
  bool goes_on = false;
  for (std::size_t i = 1; i < line.size(); ++i) {
    has_more = has_more || (!line[i].empty() && above[i].empty());
    is_below = is_below || (!line[i].empty() && !above[i].empty());
    // The name of a group has no other name in the next column.
    goes_on =
        goes_on || (!above[i].empty() && (is_lower(line[i]) || (i > 1 && !above[i - 1].empty())));
  }
  const bool has_label = !line[0].empty() && (above[0].empty() || !is_lower(line[0]));
  return has_more ? goes_on : is_below && (is_close || !has_label);
}

Grid grid_in(const Columns& columns, const PdfRows& rows, const LineJoiner& joiner) {
  const float close = gap_within_cells(rows);
  const float wide = wide_gap(rows);
  const auto body = static_cast<std::size_t>(std::ranges::find_if(rows, has_figure) - rows.begin());
  const std::vector<float> gaps = sorted_gaps({rows.begin() + static_cast<int>(body), rows.end()});
  const auto is_merged = [&](const PdfLine& it) {
    return std::ranges::count_if(columns, [&](const Column& one) { return one.overlaps(it.box); }) >
           1;
  };
  std::vector<Grid::Row> cells;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    Grid::Row line(columns.size());
    for (const PdfLine& text : rows[i]) {
      std::string& cell = line[column_of(columns, text.box)];
      cell += (cell.empty()                              ? ""
               : is_figure(cell) && is_figure(text.text) ? "; "
                                                         : " ") +
              text.text;
    }
    const float gap = i == 0 ? 0 : gap_between(rows[i - 1], rows[i]);

    const auto is_close =
        close > kOverlap || gap < close ? std::optional(gap < close) : std::nullopt;
    const bool has_names = i > 0 && i < body && !gaps.empty() &&
                           std::ranges::none_of(rows[i - 1], is_merged) &&
                           extends_names(cells.back(), line, gap < gaps[gaps.size() / 2] - kSame);
    if (i > 0 && gap <= wide && (has_names || extends(cells.back(), line, is_close))) {
      for (std::size_t at = 0; at < line.size(); ++at) {
        if (!line[at].empty()) { joiner.append(cells.back()[at], line[at]); }
      }
      continue;
    }
    if (gap > wide) { cells.emplace_back(); }
    cells.push_back(std::move(line));
  }
  Grid grid;
  grid.columns = columns.size();
  for (std::size_t row = 0; row < cells.size(); ++row) {
    for (std::size_t at = 0; at < cells[row].size(); ++at) {
      grid.set(row, at, std::move(cells[row][at]));
    }
  }
  return grid;
}

/// Returns whether a figure has more than a space beside it. A typewriter's space is as wide as a
/// letter.
bool are_apart(const PdfWord& first, const PdfWord& second) {
  const float gap = second.box.left - first.box.right;
  const float letter = first.box.width() / static_cast<float>(first.text.size());
  return gap > 0.36F * first.box.height() && std::abs(gap - letter) > 0.03F * letter &&
         (is_figure(first.text) || is_figure(second.text)) && first.text.size() > 1 &&
         second.text.size() > 1;
}

/// Returns a line in parts, which end between the words for which `parts` holds.
PdfRow parts_of(const PdfLine& line, const auto& parts) {
  PdfRow all;
  std::span<const PdfWord> rest = line.words;
  for (auto last = std::ranges::adjacent_find(rest, parts); last != rest.end();
       last = std::ranges::adjacent_find(rest, parts)) {
    all.push_back(line_of({rest.begin(), last + 1}));
    rest = {last + 1, rest.end()};
  }
  all.push_back(all.empty() ? line : line_of(rest));
  return all;
}

/// Parts each text that has the cells of several narrow columns. Unlike the words of a merged cell,
/// those stand apart, or each is flush with its column or in its middle.
void part_at_columns(PdfRows& rows) {
  const Columns columns = columns_of(list_of({&rows}));
  const auto column_at = [&](const Box& box) -> const Column* {
    const auto overlaps = [&](const Column& it) { return it.overlaps(box); };
    return std::ranges::count_if(columns, overlaps) == 1 ? &columns[column_of(columns, box)]
                                                         : nullptr;
  };
  const auto is_flush = [&](const PdfLine& it) {
    const float left = it.box.left - column_at(it.box)->left;
    const float right = it.box.right - column_at(it.box)->right;
    return std::min({std::abs(left), std::abs(right), std::abs(left + right) / 2}) < 0.1F * it.size;
  };
  const auto are_close = [](const PdfLine& a, const PdfLine& b) {
    return b.box.left - a.box.right < 0.36F * a.size;
  };
  for (PdfRow& row : rows) {
    for (const PdfLine& text : std::exchange(row, {})) {
      const PdfRow parts = parts_of(text, [&](const PdfWord& a, const PdfWord& b) {
        return column_at(b.box) != nullptr &&
               column_of(columns, a.box) != column_of(columns, b.box);
      });
      const bool are_cells =
          std::ranges::all_of(parts, [&](const PdfLine& it) { return column_at(it.box); }) &&
          (std::ranges::all_of(parts, is_flush) ||
           std::ranges::adjacent_find(parts, are_close) == parts.end());
      if (are_cells) {
        row.insert(row.end(), parts.begin(), parts.end());
      } else {
        row.push_back(text);
      }
    }
  }
}

}  // namespace

PdfRows rows_of(std::vector<PdfLine> lines) {
  std::ranges::stable_sort(lines, {}, [](const PdfLine& it) { return it.box.top; });
  PdfRows rows;
  for (PdfLine& line : lines) {
    if (rows.empty() || !rows.back()[0].box.is_level_with(line.box)) { rows.emplace_back(); }
    rows.back().push_back(std::move(line));
  }
  for (PdfRow& row : rows) {
    std::ranges::stable_sort(row, {}, [](const PdfLine& it) { return it.box.left; });
  }
  return rows;
}

std::vector<PdfRows> tables_of(std::vector<PdfLine> lines) {
  for (const PdfLine& line : std::exchange(lines, {})) {
    std::ranges::move(parts_of(line, are_apart), std::back_inserter(lines));
  }
  PdfRows rows = rows_of(std::move(lines));
  const float wide = wide_gap(rows);
  std::vector<PdfRows> blocks;
  for (PdfRow& row : rows) {
    if (blocks.empty() || gap_between(blocks.back().back(), row) > wide) { blocks.emplace_back(); }
    blocks.back().push_back(std::move(row));
  }
  std::vector<PdfRows> tables;
  for (PdfRows& block : blocks) {
    if (tables.empty() || !share_columns(tables.back(), block)) { tables.emplace_back(); }
    std::ranges::move(block, std::back_inserter(tables.back()));
  }
  std::ranges::for_each(tables, part_at_columns);
  return tables;
}

bool continues_table(const PdfRows& table, const PdfRows& next) {
  // Names above figures begin a new table, also if they are the same names.
  const bool has_names = !has_figure(next[0]) && next[0].size() > 1 &&
                         std::ranges::any_of(next, has_figure) &&
                         2 * next[0].size() > std::ranges::max(next, {}, &PdfRow::size).size();
  const bool repeats = std::ranges::equal(table[0], next[0], {}, &PdfLine::text, &PdfLine::text);
  return table.size() > 1 && !has_names && !repeats && share_columns(table, next);
}

std::vector<Grid> grids_of(const std::vector<const PdfRows*>& pieces, const LineJoiner& joiner) {
  const Columns columns = columns_of(list_of(pieces));
  std::vector<Grid> grids;
  grids.reserve(pieces.size());
  for (const PdfRows* piece : pieces) { grids.push_back(grid_in(columns, *piece, joiner)); }
  return grids;
}

}  // namespace murmur::extract
