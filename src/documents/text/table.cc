#include "documents/text/table.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "base/trim.h"
#include "base/utf8.h"
#include "documents/text/ascii.h"

namespace murmur::extract {
namespace {

constexpr std::size_t kRowsSampled = 50;
constexpr std::size_t kLegendBytesMax = 1000;

struct SampleRow {
  std::string_view text;
  std::size_t fields = 0;
  std::size_t filled = 0;
  std::size_t numbers = 0;  ///< also dates and amounts
};

struct TableSample {
  std::vector<SampleRow> rows;  ///< without empty ones
  std::size_t columns = 0;      ///< the most frequent number of fields above one
  std::size_t agreeing = 0;     ///< rows with that number
};

/// Removes a field from `rest`, but not the separator or line end after it.
std::string_view take_field(std::string_view& rest, char separator) {
  std::size_t at = std::min(rest.find_first_not_of(' '), rest.size());
  while (at < rest.size() && rest[at] == '"') {  // a doubled quote goes round again
    at = std::min(rest.find('"', at + 1), rest.size() - 1) + 1;
  }
  while (at < rest.size() && rest[at] != separator && rest[at] != '\n') { ++at; }
  const std::string_view field = rest.substr(0, at);
  rest.remove_prefix(at);
  return field;
}

SampleRow take_row(std::string_view& rest, char separator) {
  SampleRow row{rest};
  for (bool goes_on = true; goes_on;) {
    const std::string_view field = take_field(rest, separator);
    ++row.fields;
    if (field.find_first_not_of(" \t\"") != std::string_view::npos) {
      ++row.filled;
      if (field.find_first_not_of(" \"0123456789.,:/+-%$") == std::string_view::npos) {
        ++row.numbers;
      }
    }
    goes_on = rest.starts_with(separator);
    if (!rest.empty()) { rest.remove_prefix(1); }
  }
  row.text = trimmed(row.text.substr(0, row.text.size() - rest.size()));
  return row;
}

TableSample sample_with(char separator, std::string_view rest) {
  TableSample sample;
  std::map<std::size_t, std::size_t> rows_by_fields;
  while (!rest.empty() && sample.rows.size() < kRowsSampled) {
    const SampleRow row = take_row(rest, separator);
    if (row.filled == 0) { continue; }
    sample.rows.push_back(row);
    if (row.fields > 1 && ++rows_by_fields[row.fields] >= sample.agreeing) {
      sample.agreeing = rows_by_fields[row.fields];
      sample.columns = row.fields;
    }
  }
  return sample;
}

TableSample best_sample(std::string_view text, std::string_view separators) {
  if (text.starts_with("sep=")) { take_until(text, '\n'); }  // a line for Excel
  TableSample best = sample_with(separators[0], text);
  for (const char separator : separators.substr(1)) {
    TableSample sample = sample_with(separator, text);
    if (sample.agreeing > best.agreeing) { best = std::move(sample); }
  }
  return best;
}

/// A title has few fields, even if a spreadsheet has padded it with separators.
const SampleRow* first_full_row(const TableSample& sample) {
  std::size_t most = 0;
  for (const SampleRow& row : sample.rows) { most = std::max(most, row.filled); }
  most = std::min(most, std::max<std::size_t>(sample.columns, 1));
  for (const SampleRow& row : sample.rows) {
    const bool is_comment = row.text.starts_with("# ") && row.fields != sample.columns;
    const bool is_wide = row.fields >= sample.columns || row.filled > 2;
    const bool is_indexed = most == 2 && row.fields == 2 && row.text.starts_with(',');
    if (!is_comment && is_wide && (2 * row.filled > most || is_indexed)) { return &row; }
  }
  return nullptr;
}

/// Names may be years, as in "country,2023,2024", but no other numbers.
bool names_columns(const SampleRow& row) {
  if (row.numbers == 0) { return true; }
  std::size_t years = 0;
  for (std::string_view rest = row.text; !rest.empty();) {
    const std::size_t digits = std::min(rest.find_first_not_of("0123456789"), rest.size());
    const int number = number_or(rest.substr(0, digits), 0);
    if (number >= 1900 && number <= 2100) { ++years; }
    rest.remove_prefix(std::min(rest.size(), digits + 1));
  }
  return years >= row.numbers && (years >= 2 || row.filled > 2) && row.numbers < row.filled;
}

}  // namespace

bool looks_like_table(std::string_view text) {
  const TableSample sample = best_sample(text, "\t;,");
  return sample.columns >= 3 && sample.agreeing >= 5 && sample.agreeing == sample.rows.size();
}

document::Span table_header(std::string_view text) {
  const TableSample sample = best_sample(text, "\t;,|");
  const SampleRow* const row = first_full_row(sample);
  if (row == nullptr || !names_columns(*row)) { return {}; }
  const auto begin = static_cast<std::uint32_t>(row->text.data() - text.data());
  return {begin,
          begin + static_cast<std::uint32_t>(utf8_prefix(row->text, kLegendBytesMax).size())};
}

}  // namespace murmur::extract
