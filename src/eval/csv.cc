#include "eval/csv.h"

#include <algorithm>
#include <utility>

#include "base/printable.h"
#include "base/trim.h"

namespace murmur::eval {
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
  return std::min(rest_.find_first_of(std::string{separator_, '\n'}, from), rest_.size());
}

Result<std::string> CsvReader::next_cell() {
  std::size_t end = end_of_cell(0);
  std::string cell(trimmed(rest_.substr(0, end)));
  if (cell.starts_with('"')) {
    const std::size_t opening = rest_.find('"');
    const std::size_t closing = closing_quote(rest_, opening);
    if (closing == std::string_view::npos) {
      return Error{"line " + std::to_string(line_) + " has a quote that is never closed"};
    }
    const std::size_t after = end_of_cell(closing);
    if (trimmed(rest_.substr(closing + 1, after - closing - 1)).empty()) {
      cell = with_single_quotes(rest_.substr(opening + 1, closing - opening - 1));
      line_ += static_cast<std::size_t>(std::ranges::count(cell, '\n'));
      end = after;
    }
  }
  rest_.remove_prefix(end);
  return {boost::system::in_place_value, std::move(cell)};
}

Result<CsvRow> CsvReader::next_row() {
  CsvRow row{.line = line_};
  for (bool goes_on = true; goes_on;) {
    Result<std::string> cell = next_cell();
    if (!cell) { return cell.error(); }
    row.cells.push_back(*std::move(cell));
    goes_on = !at_end() && rest_.front() != '\n';
    if (!at_end()) { rest_.remove_prefix(1); }
  }
  ++line_;
  return row;
}

std::string csv_text_cell(std::string_view text) {
  std::string safe = (would_be_formula(text) ? "'" : "") + printable_lines(text);
  // A spreadsheet may also split at semicolons and tabs.
  if (safe.find_first_of(",;\t\"\r\n") == std::string::npos) { return safe; }
  std::string quoted = "\"";
  for (const char letter : safe) { quoted.append(letter == '"' ? 2 : 1, letter); }
  return quoted + "\"";
}

}  // namespace murmur::eval
