#include "platform/csv.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "platform/key_spelling.h"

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
  for (bool goes_on = true; goes_on;) {
    add_cell(row);
    goes_on = !at_end() && rest_.front() != '\n';
    if (!at_end()) { rest_.remove_prefix(1); }
  }
  ++line_;
  return row;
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

}  // namespace murmur
