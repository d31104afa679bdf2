#include "base/csv.h"

#include <algorithm>
#include <span>
#include <tuple>
#include <utility>

#include "base/key_spelling.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur {
namespace {

/// Returns the place of the quote that closes the one at `opening`.
std::size_t closing_quote(std::string_view text, std::size_t opening) {
  std::size_t at = text.find('"', opening + 1);
  while (at != std::string_view::npos && text.substr(at).starts_with("\"\"")) {
    at = text.find('"', at + 2);
  }
  return at;
}

/// Returns whether each line has as many tabs as the first. Such lines are rows of their own, and
/// the quotes that seem to join them are text, such as an inch mark.
bool are_rows(std::string_view lines) {
  const auto tabs = std::ranges::count(lines.substr(0, lines.find('\n')), '\t');
  while (!lines.empty()) {
    if (std::ranges::count(take_before(lines, "\n"), '\t') != tabs) { return false; }
  }
  return true;
}

std::string with_single_quotes(std::string_view doubled) {
  std::string text;
  for (std::size_t at = 0; at < doubled.size(); at += doubled[at] == '"' ? 2U : 1U) {
    text += doubled[at];
  }
  return text;
}

/// Follows OWASP's list for CSV injection. A negative number is no formula.
bool would_be_formula(std::string_view text) {
  if (text.starts_with('\t') || text.starts_with('\r')) { return true; }
  text = trimmed(text);
  const bool is_number = text.size() > 1 && text.starts_with('-') &&
                         text.find_first_not_of("0123456789.", 1) == std::string_view::npos;
  return !is_number && text.find_first_of("=+-@") == 0;
}

std::string printable_lines(std::string_view text) {
  std::string safe;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of("\t\r\n"), text.size());
    safe += printable(text.substr(0, end));
    safe += text.substr(end, 1);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return safe;
}

}  // namespace

std::size_t CsvReader::end_of_cell(std::size_t from) const {
  std::size_t end = std::min(from, rest_.size());
  while (end < rest_.size() && rest_[end] != separator_ && rest_[end] != '\n') { ++end; }
  return end;
}

void CsvReader::add_cell(CsvRow& row) {
  std::size_t end = end_of_cell(0);
  std::string cell(trimmed(rest_.substr(0, end)));
  if (cell.starts_with('"')) {
    const std::size_t opening = rest_.find('"');
    const std::size_t closing = closing_quote(rest_, opening);
    const std::size_t after = end_of_cell(closing);
    if (closing == std::string_view::npos) {
      if (row.unclosed_line == 0) { row.unclosed_line = line_; }
      row.has_stray_quote = true;
    } else if (trimmed(rest_.substr(closing + 1, after - closing - 1)).empty()) {
      cell = with_single_quotes(rest_.substr(opening + 1, closing - opening - 1));
      line_ += static_cast<std::size_t>(std::ranges::count(cell, '\n'));
      end = after;
    } else if (rest_.substr(0, closing).find('\n') != std::string_view::npos) {
      row.has_stray_quote = true;
    }
  }
  row.cells.push_back(std::move(cell));
  row.sources.push_back(rest_.substr(0, end));
  rest_.remove_prefix(end);
}

CsvRow CsvReader::next_row() {
  CsvRow row{.line = line_};
  const std::string_view text = rest_;
  for (bool goes_on = true; goes_on;) {
    add_cell(row);
    goes_on = !at_end() && rest_.front() != '\n';
    if (!at_end()) { rest_.remove_prefix(1); }
  }
  const auto has_tab = [](const std::string& cell) { return cell.find('\t') != cell.npos; };
  if (separator_ == '\t' && line_ > row.line && std::ranges::any_of(row.cells, has_tab) &&
      are_rows(text.substr(0, text.size() - rest_.size()))) {
    rest_ = text;
    line_ = row.line;
    row = CsvReader(take_before(rest_, "\n"), separator_).next_row();
    row.line = line_;
    row.unclosed_line = 0;
  }
  ++line_;
  return row;
}

bool split_simple_row(std::string_view line, char separator, std::vector<std::string_view>& cells) {
  cells.clear();
  while (!line.empty()) {
    const bool is_quoted = line[0] == '"';
    const std::size_t end =
        is_quoted ? line.find('"', 1) + 1 : std::min(line.find(separator), line.size());
    if (is_quoted && (end == 0 || (end < line.size() && line[end] != separator))) { return false; }
    cells.push_back(trimmed(is_quoted ? line.substr(1, end - 2) : line.substr(0, end)));
    if (!is_quoted && cells.back().starts_with('"')) { return false; }
    line.remove_prefix(std::min(end + 1, line.size()));
  }
  return true;
}

std::size_t used_cells(const CsvRow& row) {
  std::size_t used = row.cells.size();
  while (used > 0 && trimmed(row.cells[used - 1]).empty()) { --used; }
  return used;
}

char named_separator(std::string_view line) {
  if (line.starts_with('"')) { line.remove_prefix(1); }
  return line.size() > 4 && is_same_key(line.substr(0, 4), "sep=") ? line[4] : '\0';
}

std::string csv_quoted(std::string_view text) {
  std::string quoted = "\"";
  for (const char letter : text) { quoted.append(letter == '"' ? 2 : 1, letter); }
  return quoted + "\"";
}

std::string csv_text_cell(std::string_view text, bool in_quotes) {
  std::string safe = (would_be_formula(text) ? "'" : "") + printable_lines(text);
  // A spreadsheet may also split at semicolons and tabs.
  if (!in_quotes && safe.find_first_of(",;\t\"\r\n") == std::string::npos) { return safe; }
  return csv_quoted(safe);
}

std::vector<std::size_t> columns_named(const CsvRow& row, const std::string& name) {
  std::vector<std::size_t> exact;
  std::vector<std::size_t> similar;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    if (is_same_key(row.cells[i], name)) { (row.cells[i] == name ? exact : similar).push_back(i); }
  }
  return exact.empty() ? similar : exact;
}

namespace {

constexpr std::size_t kSampleRows = 50;

using Cells = std::vector<std::string>;

std::size_t filled_cells(const Cells& row) {
  return static_cast<std::size_t>(
      std::ranges::count_if(row, [](const std::string& it) { return !trimmed(it).empty(); }));
}

bool is_mostly_digits(const std::string& cell) {
  const auto count = [&](char first, char last) {
    return std::ranges::count_if(cell, [&](char c) { return c >= first && c <= last; });
  };
  return count('0', '9') > count('a', 'z') + count('A', 'Z');
}

/// Returns whether a row has no figures, and one of the next few has some. Both must be wide.
bool begins_figures(std::span<const Cells> rows, std::size_t wider_than) {
  return filled_cells(rows[0]) > wider_than && std::ranges::none_of(rows[0], is_mostly_digits) &&
         std::ranges::any_of(
             rows.first(std::min<std::size_t>(rows.size(), 4)), [&](const Cells& it) {
               return it.size() > wider_than && std::ranges::any_of(it, is_mostly_digits);
             });
}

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

/// Returns whether several rows from this one on are equally wide. In a single column of texts with
/// commas they are not, or a space follows each comma.
bool is_grid_from(const Sample& sample, std::size_t first) {
  const auto is_alike = [&](const TableHead& head) {
    return head.row.cells.size() == sample[first].row.cells.size() &&
           (head.row.cells.size() > 2 || !head.row.sources.back().starts_with(' '));
  };
  return first + 1 < sample.size() &&
         std::ranges::all_of(std::span(sample).subspan(first), is_alike);
}

/// Returns the first row that is no title. A spreadsheet fills a title's row with empty cells, and
/// people leave a blank line below it.
std::size_t first_below_titles(const Sample& sample) {
  std::vector<Cells> rows;
  for (const TableHead& head : sample) { rows.push_back(head.row.cells); }
  bool has_bare_title = false;
  for (std::size_t i = rows_above_header(rows); i < sample.size(); ++i) {
    const CsvRow& row = sample[i].row;
    if (row.cells.size() == 1) {
      has_bare_title = true;
      continue;
    }
    return !has_bare_title || sample[i].follows_blank || is_grid_from(sample, i) ? i : 0;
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

/// Returns how well a header fits the rows below it; more is better. It may be a line about a wider
/// table further down.
auto fit_of(const Sample& sample, std::size_t head) {
  const auto width_of = [](const TableHead& it) { return it.row.cells.size(); };
  const std::size_t width = width_of(sample[head]);
  const auto below = std::span(sample).subspan(head);
  std::ptrdiff_t rows = 0;
  for (const TableHead& it : below) {
    const bool is_header =
        width_of(it) > width && std::ranges::none_of(it.row.cells, is_mostly_digits);
    if (&it == below.data() || is_header) {
      rows = std::max(rows, std::ranges::count(below, width_of(it), width_of));
    }
  }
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

}  // namespace

std::size_t rows_above_header(std::span<const Cells> rows, std::size_t width) {
  std::size_t most = 0;
  for (const Cells& row : rows) { most = std::max(most, filled_cells(row)); }
  // A title fills few of its cells. The corner above the names of the rows may be empty.
  const auto is_title = [&](const Cells& row) {
    const std::size_t filled = filled_cells(row);
    const bool has_corner = most == 2 && filled == 1 && row.size() == 2 && row[0].empty();
    return filled < most && 2 * filled <= (width > 0 ? width : row.size()) && !has_corner;
  };
  const auto first =
      static_cast<std::size_t>(std::ranges::find_if_not(rows, is_title) - rows.begin());
  // Notes such as "Account, 1234" are narrower than the table. A row with gaps names groups of
  // its columns.
  std::size_t widest = 0;
  for (std::size_t i = first; i + 2 < rows.size(); ++i) {
    const std::size_t filled = filled_cells(rows[i]);
    const bool has_gap = std::ranges::count(std::span(rows[i]).first(filled), "") > 0;
    widest = std::max(widest, filled);
    const bool may_name_groups = i == first && filled + 1 == width && filled > 1 &&
                                 (filled_cells(rows[i + 1]) != filled || rows[i + 1][0].empty()) &&
                                 !rows[i][0].ends_with(':') &&
                                 std::ranges::none_of(rows[i], is_mostly_digits);
    if ((has_gap || may_name_groups) && !is_title(rows[i])) { break; }
    // Alone, a cell may name a column of sentences with commas.
    if (begins_figures(rows.subspan(i + 1), std::max<std::size_t>(widest, 2))) { return i + 1; }
    const auto wider = std::ranges::find_if(
        rows.subspan(i), [&](const Cells& it) { return filled_cells(it) > widest; });
    if (rows.end() - wider > wider - rows.begin() && begins_figures({wider, rows.end()}, widest)) {
      continue;
    }
    if (widest > 1 && begins_figures(rows.subspan(i), widest - 1) && filled + 1 >= most) { break; }
  }
  return first;
}

std::optional<TableHead> find_table_head(std::string_view text,
                                         const std::vector<std::string>& names) {
  std::vector<Sample> samples;
  const char named = named_separator(text.substr(0, text.find('\n')));
  if (std::string_view(",;\t|").find(named) != std::string_view::npos) {
    samples.push_back(sample_of(text, named, true));
  } else {
    for (const char separator : {',', ';', '\t'}) {
      samples.push_back(sample_of(text, separator, false));
    }
  }
  return best_head(samples, names);
}

}  // namespace murmur
