#include "documents/text/text_builder.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "base/numbers.h"
#include "base/text.h"
#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

constexpr std::size_t kShortCellBytes = 300;
constexpr std::size_t kHeadingBytesMax = 300;
constexpr std::size_t kBarsMax = 64;

}  // namespace

void TextBuilder::add(std::string_view text) {
  const std::string clean = cleaned(text);
  for (std::string_view rest = clean; !rest.empty();) {
    const char32_t c = take_character(rest);
    if (c == ' ' || c == '\t' || c == '\n' || c == 0xA0) {
      ask_for(Gap::Space);
    } else {
      write_gap();
      append_character(source_.text, c);
    }
  }
}

void TextBuilder::add_verbatim(std::string_view text) {
  if (text.empty()) { return; }
  write_gap();
  source_.text += cleaned(text);
}

void TextBuilder::begin_heading() {
  end_heading();
  gap_ = Gap::Paragraph;
  is_in_heading_ = true;
}

void TextBuilder::end_heading() {
  if (!std::exchange(is_in_heading_, false)) { return; }
  const std::optional<std::uint32_t> begin = std::exchange(heading_, std::nullopt);
  if (begin && *begin < size() && size() - *begin <= kHeadingBytesMax) {
    source_.headings.push_back({*begin, size()});
  }
  gap_ = Gap::Paragraph;
}

void TextBuilder::begin_cell() {
  if (cell_) {
    bars_ = std::min(bars_ + 1, kBarsMax);
  } else {
    gap_ = std::max(gap_, Gap::Line);
  }
  cell_ = size();
}

void TextBuilder::end_row() {
  cell_.reset();
  bars_ = 0;
  end_line();
}

void TextBuilder::begin_page() {
  end_paragraph();
  ++pages_;
}

document::Source TextBuilder::finish() {
  end_heading();
  source_.pages.insert(source_.pages.end(), pages_, size());
  return std::move(source_);
}

void TextBuilder::ask_for(Gap gap) {
  const bool stays_in_line = heading_ || (cell_ && size() - *cell_ < kShortCellBytes);
  gap_ = std::max(gap_, stays_in_line ? Gap::Space : gap);
}

void TextBuilder::write_gap() {
  std::string& text = source_.text;
  const Gap gap = std::exchange(gap_, Gap::None);
  if (gap == Gap::None && bars_ == 0 && !text.empty()) { return; }
  if (!text.empty()) { text += gap == Gap::Paragraph ? "\n\n" : gap == Gap::Line ? "\n" : " "; }
  source_.pages.insert(source_.pages.end(), std::exchange(pages_, 0), size());
  for (; bars_ > 0; --bars_) { text += "| "; }
  if (is_in_heading_ && !heading_) { heading_ = size(); }
}

std::uint32_t TextBuilder::size() const { return static_cast<std::uint32_t>(source_.text.size()); }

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

namespace {

constexpr std::size_t kTitleBytesMax = 300;

/// Returns the beginning of `line` that consists of `mark`.
std::string_view run_of(char mark, std::string_view line) {
  return line.substr(0, line.find_first_not_of(mark));
}

/// Returns the title in a line such as "## Title ##", or an empty text.
std::string_view title_after_hashes(std::string_view line) {
  const std::size_t level = run_of('#', line).size();
  if (level == 0 || level > 6 || line.find_first_of(" \t") != level) { return {}; }
  line.remove_prefix(level);
  const std::string_view open = line.substr(0, line.find_last_not_of('#') + 1);
  return trimmed(open.ends_with(' ') ? open : line);
}

bool is_underline(std::string_view line) {
  return line.size() >= 2 && (run_of('=', line) == line || run_of('-', line) == line);
}

void skip_front_matter(std::string_view& rest) {
  const std::size_t end = rest.starts_with("---\n") ? rest.find("\n---\n") : std::string_view::npos;
  if (end != std::string_view::npos) { rest.remove_prefix(end + 5); }
}

/// Skips the code or comment that `line` opens, and returns whether it opens one.
bool skip_block(std::string_view line, std::string_view& rest) {
  if (line.starts_with("<!--")) {
    while (!contains(line, "-->") && !rest.empty()) { line = take_until(rest, '\n'); }
    return true;
  }
  if (line.starts_with("- ") || line.starts_with("* ")) { line.remove_prefix(2); }
  const std::string_view fence = run_of(line.starts_with('~') ? '~' : '`', line);
  if (fence.size() < 3 || contains(line.substr(fence.size()), "`")) { return false; }
  while (!rest.empty()) {
    line = trimmed(take_until(rest, '\n'));
    if (line.starts_with(fence) && run_of(fence[0], line) == line) { break; }
  }
  return true;
}

}  // namespace

std::vector<document::Span> markdown_headings(std::string_view text) {
  std::vector<document::Span> headings;
  std::string_view rest = text;
  skip_front_matter(rest);
  std::string_view lone_line;  // the line before, if it began a paragraph
  bool is_in_paragraph = false;
  while (!rest.empty()) {
    const std::string_view whole = take_until(rest, '\n');
    const std::string_view line = trimmed(whole);
    const bool is_code =
        skip_block(line, rest) || whole.starts_with("    ") || whole.starts_with('\t');
    const std::string_view title = is_underline(line) ? lone_line : title_after_hashes(line);
    if (!is_code && !title.empty() && title.size() <= kTitleBytesMax) {
      const auto begin = static_cast<std::uint32_t>(title.data() - text.data());
      headings.push_back({begin, begin + static_cast<std::uint32_t>(title.size())});
    }
    const bool is_prose = !is_code && !line.empty() && title.empty();
    const bool may_be_title = is_prose && !is_in_paragraph && !contains("-*>|", line.substr(0, 1));
    lone_line = may_be_title ? line : std::string_view();
    is_in_paragraph = is_prose;
  }
  return headings;
}

}  // namespace murmur::extract
