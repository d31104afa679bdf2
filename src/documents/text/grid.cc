#include "documents/text/grid.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/csv.h"
#include "base/numbers.h"
#include "base/text.h"
#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

constexpr std::size_t kGridCellsMax = 12'000'000;
constexpr std::size_t kRowsSampled = 50;
constexpr std::size_t kHeadRowsMax = 3;
constexpr std::size_t kReservedMax = 32;

std::size_t filled_in(const Grid::Row& row) {
  return row.size() - static_cast<std::size_t>(std::ranges::count(row, ""));
}

bool has_year(std::string_view cell) {
  while (!cell.empty()) {
    const std::optional<unsigned> number = take_leading<unsigned>(cell);
    if (number >= 1900 && number <= 2100) { return true; }
    if (!number) { cell.remove_prefix(1); }
  }
  return false;
}

/// Names may be years or months, as in "country,2023,2024", but no other figures.
bool names_columns(const Grid::Row& row) {
  std::size_t periods = 0;
  bool are_years = true;
  for (std::size_t i = 0; i < row.size(); ++i) {
    if (!is_figure(row[i])) { continue; }
    if (i == 0 || !has_year(row[i])) { return false; }
    ++periods;
    are_years = are_years && row[i].size() == 4;
  }
  return periods != 1 || (are_years && filled_in(row) > 2);
}

/// Returns whether a row names its columns by times, days or sizes that rise, as in
/// "meter,06:00,12:00". They look unlike the figures below them, or rise in equal steps.
bool is_series(const Grid::Row& row, const Grid::Row& next) {
  std::vector<double> steps;
  bool looks_different = true;
  for (std::size_t i = 2; i < std::min(row.size(), next.size()); ++i) {
    if (!is_figure(row[i - 1]) || !is_figure(row[i])) { continue; }
    steps.push_back(number_or(row[i], 0.0) - number_or(row[i - 1], 0.0));
    const std::size_t sign =
        row[i].ends_with('.') ? row[i].size() - 1 : row[i].find_first_of(":/-", 1);
    looks_different =
        looks_different && sign != std::string::npos &&
        std::ranges::count(row[i], row[i][sign]) > std::ranges::count(next[i], row[i][sign]);
  }
  const bool is_even =
      steps.size() > 2 && steps[0] > 0 && std::ranges::count(steps, steps[0]) == std::ssize(steps);
  return !steps.empty() && !is_figure(row[0]) && (looks_different || is_even);
}

/// Returns whether most figures of the next row have a text above them.
bool names_figures(const Grid::Row& row, const Grid::Row& next) {
  int lead = 0;
  for (std::size_t i = 0; i < std::min(row.size(), next.size()); ++i) {
    if (is_figure(next[i])) { lead += row[i].empty() || is_figure(row[i]) ? -1 : 1; }
  }
  return lead > 0;
}

/// Returns whether a row has text above a figure of the next one.
bool stands_above_figures(const Grid::Row& row, const Grid::Row& next) {
  for (std::size_t i = 0; i < std::min(row.size(), next.size()); ++i) {
    if (!row[i].empty() && is_figure(next[i]) && !is_figure(row[i])) { return true; }
  }
  return false;
}

}  // namespace

bool is_figure(std::string_view cell) {
  // A price may have a mark after it, as in "4.36 B" and "900.00 DR".
  const std::size_t end = cell.find_last_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ ") + 1;
  if (end > 3 && cell.size() - end <= 3 && cell.find_last_of(".,") == end - 3) {
    cell = cell.substr(0, end);
  }
  std::size_t digits = 0;
  std::size_t capitals = 0;  // of a currency, as in "12 EUR"
  while (!cell.empty()) {
    const auto c = static_cast<UChar32>(take_character(cell));
    if (u_isdigit(c) != 0) { ++digits; }
    if (u_isalpha(c) == 0) { continue; }
    if (u_isupper(c) == 0) { return false; }
    ++capitals;
  }
  return digits > 0 && (capitals == 0 || (capitals == 3 && digits > 1));
}

void Grid::set(std::size_t row, std::size_t column, std::string text, std::string_view value) {
  if (text.empty() || is_full()) { return; }
  const std::size_t width = row < rows_.size() ? rows_[row].size() : 0;
  cells_ += std::max(row + 1, rows_.size()) - rows_.size() + std::max(column + 1, width) - width;
  bytes_ += text.size();
  if (is_full()) { return; }
  rows_.resize(std::max(row + 1, rows_.size()));
  if (width == 0 && row > 0) { rows_[row].reserve(std::min(rows_[row - 1].size(), kReservedMax)); }
  rows_[row].resize(std::max(column + 1, width));
  rows_[row][column] = std::move(text);
  if (value.empty()) { return; }
  values_.resize(rows_.size());
  values_[row].reserve(rows_[row].capacity());
  values_[row].resize(rows_[row].size());
  values_[row][column] = value;
}

std::string_view Grid::value(std::size_t row, std::size_t column) const {
  return row < values_.size() && column < values_[row].size()
             ? std::string_view(values_[row][column])
             : "";
}

void Grid::merge(const Merge& cells) {
  if (cells.columns > 1) {
    std::size_t& width = narrowest_.try_emplace(cells.row, cells.columns).first->second;
    width = std::min(width, cells.columns);
  }
  if (cells.rows > 1 || cells.columns > 1) { merges_.push_back(cells); }
}

bool Grid::is_full() const { return cells_ > kGridCellsMax || bytes_ > document::kTextBytesMax; }

Grid::Head Grid::head_in(std::size_t first, std::size_t end, bool is_first) const {
  if (first < marked_rows) { return {first, std::min(marked_rows, end - 1)}; }
  const std::size_t sampled = std::min(end, first + kRowsSampled);
  std::size_t most = 0;
  for (std::size_t i = first; i < sampled; ++i) { most = std::max(most, filled_in(rows_[i])); }
  Head head{first + rows_above_header(std::span(rows_).subspan(first, sampled - first), most)};
  head.end = head.first + 1;
  const bool is_partial = !is_first && filled_in(rows_[head.first]) + 1 < most;
  if (head.end == end || is_partial ||
      !(names_columns(rows_[head.first]) || is_series(rows_[head.first], rows_[head.end]) ||
        names_figures(rows_[head.first], rows_[head.end])) ||
      !(is_first || stands_above_figures(rows_[head.first],
                                         rows_[head.end + (rows_[head.end].empty() ? 1 : 0)]))) {
    return {};
  }
  // A cell over some of the columns names their group, and the next row names each.
  const auto groups_columns = [&](std::size_t row) {
    const auto found = narrowest_.find(row);
    return found != narrowest_.end() && found->second < most;
  };
  if (head.first > first && groups_columns(head.first - 1)) { --head.first; }
  // CSV has no merged cells, but leaves them empty.
  const auto names_more = [&](std::size_t row) {
    return filled_in(rows_[row]) > filled_in(rows_[row - 1]) &&
           stands_above_figures(rows_[row], rows_[row + 1]);
  };
  while (head.end + 1 < end && head.end - head.first < kHeadRowsMax &&
         (groups_columns(head.end - 1) || names_more(head.end)) && names_columns(rows_[head.end])) {
    ++head.end;
  }
  return head;
}

std::vector<Grid::Head> Grid::heads() const {
  const auto end_of_block = [this](std::size_t row) {
    while (row < rows_.size() && !rows_[row].empty()) { ++row; }
    return row;
  };
  std::vector<Head> heads;
  for (std::size_t first = 0; first < rows_.size(); ++first) {
    std::size_t end = end_of_block(first);
    // An empty row may stand below the header.
    const bool is_lone = end > first && (end == first + 1 || filled_in(rows_[end - 2]) < 2);
    const std::size_t names = is_lone && end + 1 < rows_.size() ? filled_in(rows_[end - 1]) : 0;
    if (names > 1 && (!names_columns(rows_[end + 1]) || filled_in(rows_[end + 1]) < names)) {
      end = end_of_block(end + 1);
    }
    if (end < first + 2) { continue; }
    const Head head = head_in(first, end, heads.empty());
    if (head.end > head.first && filled_in(rows_[head.end - 1]) + filled_in(rows_[head.end]) > 1) {
      heads.push_back(head);
    }
    first = end;
  }
  return heads;
}

void Grid::fill_merged(std::string_view mark) {
  const std::vector<Head> all = merges_.empty() ? std::vector<Head>() : heads();
  std::size_t width = 0;
  for (const Row& row : rows_) { width = std::max(width, row.size()); }
  for (const Merge& cells : merges_) {
    if (cells.row >= rows_.size() || cells.column >= rows_[cells.row].size()) { continue; }
    const std::string text = rows_[cells.row][cells.column];
    const auto head = std::ranges::upper_bound(all, cells.row, {}, &Head::end);
    const bool is_name = head != all.end() && head->first <= cells.row && cells.columns < width;
    const std::size_t across = is_name ? cells.columns : 1;
    const std::size_t count = std::min(cells.rows, rows_.size() - cells.row) * across;
    for (std::size_t i = 1; i < count && !text.empty() && !is_full(); ++i) {
      set(cells.row + i / across, cells.column + i % across, std::string(mark) + text);
    }
  }
}

std::string csv_of(const Grid& grid) {
  std::size_t width = 0;
  for (const Grid::Row& row : grid.rows()) { width = std::max(width, row.size()); }
  std::string csv;
  for (const Grid::Row& row : grid.rows()) {
    for (std::size_t i = 0; i < width && !row.empty(); ++i) {
      const std::string_view cell = i < row.size() ? std::string_view(row[i]) : "";
      csv += i > 0 ? "," : "";
      csv += cell.find_first_of(",;\t\"\n") == cell.npos ? std::string(cell) : csv_quoted(cell);
    }
    csv += '\n';
  }
  return csv;
}

namespace {

bool is_surely_csv(std::string_view text, char separator) {
  CsvReader reader(text, separator);
  std::size_t rows = 0;
  for (std::size_t width = 0; !reader.at_end() && rows < kRowsSampled;) {
    const CsvRow row = reader.next_row();
    if (used_cells(row) == 0) { continue; }
    if (row.cells.size() < 3 || (rows++ > 0 && row.cells.size() != width)) { return false; }
    width = row.cells.size();
  }
  return rows >= 5;
}

}  // namespace

void find_csv_tables(document::Source& source, bool is_named) {
  const std::string_view text = source.text;
  const std::optional<TableHead> first = find_table_head(text);
  if (!first) { return; }
  const bool has_bars = first->row.cells.size() == 1 && contains(first->row.cells[0], "|");
  const char separator = has_bars ? '|' : first->separator;
  if (!is_named && (has_bars || !is_surely_csv(text, separator))) { return; }
  const auto offset_of = [&](std::string_view part) {
    return static_cast<std::uint32_t>(part.data() - text.data());
  };
  Grid grid;
  std::vector<document::Span> spans;
  // The rows above the header may be a narrower table.
  CsvReader reader(text, separator);
  if (named_separator(text) != 0) { (void)reader.next_row(); }
  // Headers depend only on the first and the last rows between two empty ones.
  std::size_t sampled = 0;
  std::vector<document::Span> skipped;
  std::vector<std::string_view> cells;
  const auto add = [&](document::Span span) {
    const CsvRow row = CsvReader(span.in(text), separator).next_row();
    for (std::size_t i = 0; i < row.cells.size(); ++i) { grid.set(spans.size(), i, row.cells[i]); }
    spans.push_back(span);
  };
  for (std::string_view rest = reader.rest(); !rest.empty();) {
    std::string_view line = rest.substr(0, rest.find('\n'));
    bool has_text = false;
    if (!split_simple_row(line, separator, cells)) {
      reader = CsvReader(rest, separator);
      has_text = used_cells(reader.next_row()) > 0;
      line = rest.substr(0, rest.size() - reader.rest().size());
      rest = reader.rest();
    } else {
      has_text = std::ranges::any_of(cells, [](std::string_view it) { return !it.empty(); });
      rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    }
    line = line.substr(0, line.find_last_not_of(" \t\n") + 1);  // a tab at its start is a cell
    const document::Span span{offset_of(line),
                              offset_of(line) + static_cast<std::uint32_t>(line.size())};
    if (!line.empty()) { source.rows.push_back(span); }
    sampled = has_text ? sampled + 1 : 0;
    if (sampled > 2 * kRowsSampled) {
      if (skipped.size() == 2) { skipped.erase(skipped.begin()); }
      skipped.push_back(span);
      continue;
    }
    std::ranges::for_each(std::exchange(skipped, {}), add);
    add(span);
  }
  std::ranges::for_each(skipped, add);
  for (const Grid::Head head : grid.heads()) {
    if (!source.tables.empty()) { source.tables.back().rows.end = spans[head.first].begin; }
    source.tables.push_back({{spans[head.first].begin, spans[head.end - 1].end},
                             {spans[head.end].begin, source.rows.back().end},
                             static_cast<std::uint32_t>(separator)});
  }
  // Some banks export no header. A date shows that the first row is a record.
  const auto is_date = [](const std::string& cell) {
    return is_figure(cell) && std::ranges::count_if(cell, [](char c) {
                                return c == '.' || c == '/' || c == '-';
                              }) >= 2;
  };
  if (source.tables.empty() && first->row.cells.size() > 1 &&
      std::ranges::any_of(first->row.cells, is_date)) {
    source.tables.push_back({{},
                             {offset_of(first->row.sources[0]), source.rows.back().end},
                             static_cast<std::uint32_t>(separator)});
  }
}

}  // namespace murmur::extract
