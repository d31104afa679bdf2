#include "batches/sheet/table_head.h"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "base/printable.h"
#include "base/say.h"
#include "base/utf8.h"
#include "platform/key_spelling.h"

namespace murmur::sheet {
namespace {

constexpr std::size_t kSampleRows = 50;
constexpr std::size_t kColumnsMax = 16'384;  // as in Excel

/// The first rows with text, if they are split at one separator. Each might be the header.
using Sample = std::vector<TableHead>;

Sample sample_of(std::string_view text, char separator, bool skips_first) {
  Sample sample;
  CsvReader reader(text, separator);
  if (skips_first) { (void)reader.next_row(); }
  for (bool follows_blank = false; !reader.at_end() && sample.size() < kSampleRows;) {
    CsvRow row = reader.next_row();
    const bool is_blank = used_cells(row) == 0;
    if (!is_blank) {
      sample.push_back(
          {separator, text.size() - reader.rest().size(), std::move(row), follows_blank});
    }
    follows_blank = is_blank;
  }
  return sample;
}

std::vector<std::size_t> columns_named(const CsvRow& row, const std::string& name) {
  std::vector<std::size_t> exact;
  std::vector<std::size_t> similar;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    if (is_same_key(row.cells[i], name)) { (row.cells[i] == name ? exact : similar).push_back(i); }
  }
  return exact.empty() ? similar : exact;
}

/// Returns the first row that is no title. A spreadsheet fills a title's row with empty cells, and
/// people leave a blank line below it.
std::size_t first_below_titles(const Sample& sample) {
  std::size_t widest = 0;
  for (const TableHead& head : sample) { widest = std::max(widest, used_cells(head.row)); }
  bool has_bare_title = false;
  for (std::size_t i = 0; i < sample.size(); ++i) {
    const CsvRow& row = sample[i].row;
    const std::size_t used = used_cells(row);
    if (used < widest && used * 2 <= row.cells.size()) { continue; }
    if (row.cells.size() == 1) {
      has_bare_title = true;
      continue;
    }
    return !has_bare_title || sample[i].follows_blank ? i : 0;
  }
  return 0;
}

/// Returns whether the rows above one can be titles: they are narrower, or a few that a blank line
/// sets apart. Otherwise a cell that equals a missing column's name would hide the rows above it.
bool has_only_titles_above(const Sample& sample, std::size_t index) {
  constexpr std::size_t kWideTitlesMax = 5;
  const CsvRow& row = sample[index].row;
  const auto is_narrower = [&](const TableHead& above) {
    return used_cells(above.row) < used_cells(row);
  };
  const auto end = sample.begin() + static_cast<std::ptrdiff_t>(index);
  return std::all_of(sample.begin(), end, is_narrower) ||
         (index <= kWideTitlesMax && sample[index].follows_blank);
}

/// Returns the first row with all names. A title may be a column's name, so rows of several cells
/// have priority.
std::optional<std::size_t> first_with(const Sample& sample, const std::vector<std::string>& names) {
  std::optional<std::size_t> found;
  for (std::size_t i = 0; i < sample.size(); ++i) {
    const CsvRow& row = sample[i].row;
    const auto is_missing = [&](const auto& name) { return columns_named(row, name).empty(); };
    if (std::ranges::any_of(names, is_missing) || !has_only_titles_above(sample, i)) { continue; }
    if (used_cells(row) > 1) { return i; }
    if (!found) { found = i; }
  }
  return found;
}

/// Returns how well a header fits the rows below it; more is better.
auto fit_of(const Sample& sample, std::size_t head) {
  const std::size_t width = sample[head].row.cells.size();
  const auto rows =
      std::count_if(sample.begin() + static_cast<std::ptrdiff_t>(head), sample.end(),
                    [width](const TableHead& other) { return other.row.cells.size() == width; });
  return std::tuple(width > 1, rows, width);
}

std::optional<TableHead> best_head(const std::vector<Sample>& samples,
                                   const std::vector<std::string>& names) {
  const Sample* best = nullptr;
  std::size_t best_row = 0;
  for (const Sample& sample : samples) {
    if (sample.empty()) { continue; }
    const auto row = names.empty() ? first_below_titles(sample) : first_with(sample, names);
    // With one column, the first separator is as good as any.
    if (!row || (best != nullptr && sample[*row].row.cells.size() == 1)) { continue; }
    if (best == nullptr || fit_of(sample, *row) > fit_of(*best, best_row)) {
      best = &sample;
      best_row = *row;
    }
  }
  if (best == nullptr) { return std::nullopt; }
  return (*best)[best_row];
}

std::vector<Sentence> shown_columns(const CsvRow& row) {
  constexpr std::size_t kShownMax = 30;
  constexpr std::size_t kShownBytes = 60;
  std::vector<Sentence> names;
  for (const std::string& cell : row.cells) {
    if (cell.empty() || names.size() == kShownMax) { continue; }
    names.emplace_back(printable(utf8_prefix(folded(cell), kShownBytes)));
  }
  return names;
}

}  // namespace

Result<TableHead, Problem> find_table_head(std::string_view text,
                                           const std::vector<std::string>& wanted) {
  std::vector<Sample> samples;
  const char named = named_separator(text.substr(0, text.find('\n')));
  if (std::string_view(",;\t|").find(named) != std::string_view::npos) {
    samples.push_back(sample_of(text, named, true));
  } else {
    for (const char separator : {',', ';', '\t'}) {
      samples.push_back(sample_of(text, separator, false));
    }
  }
  std::optional<TableHead> head = best_head(samples, wanted);
  if (!head) { head = best_head(samples, {}); }  // for the error
  if (!head || head->row.cells.size() > kColumnsMax) {
    return Problem{.line = 1, .message = say("sheet_no_header")};
  }
  const std::uint64_t line = head->row.line;
  for (const std::string& name : wanted) {
    const std::vector<std::size_t> found = columns_named(head->row, name);
    if (found.empty()) {
      return Problem{line, name, say("sheet_no_column", name, shown_columns(head->row))};
    }
    if (found.size() > 1) { return Problem{line, name, say("sheet_column_twice", name)}; }
    head->wanted.push_back(found.front());
  }
  return *std::move(head);
}

}  // namespace murmur::sheet
