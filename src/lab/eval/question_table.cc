#include "lab/eval/question_table.h"

#include <algorithm>
#include <array>
#include <boost/json/object.hpp>
#include <optional>
#include <regex>
#include <string>
#include <utility>

#include "base/csv.h"
#include "base/key_spelling.h"
#include "base/text.h"
#include "lab/eval/dataset.h"

namespace murmur::eval {
namespace {

constexpr std::array<std::string_view, 7> kColumnNames{
    "prompt", "instruction", "question", "answer", "output", "skill", "id"};
constexpr std::size_t kPromptColumns = 3;  // the first of them
constexpr std::size_t kTitleRowsMax = 20;

/// The row with the names of the columns.
struct KnownHead {
  char separator = ',';
  CsvRow row;
  std::size_t known = 0;  ///< cells that are in kColumnNames
};

std::size_t column_named(std::string_view cell) {
  const auto is_cell = [cell](std::string_view name) { return is_same_key(name, cell); };
  return static_cast<std::size_t>(std::ranges::find_if(kColumnNames, is_cell) -
                                  kColumnNames.begin());
}

std::size_t columns_among_first(const CsvRow& row, std::size_t names) {
  return static_cast<std::size_t>(std::ranges::count_if(
      row.cells, [names](const std::string& cell) { return column_named(cell) < names; }));
}

std::optional<KnownHead> head_with(std::string_view text, char separator) {
  CsvReader reader(text, separator);
  std::size_t widest_above = 0;
  for (std::size_t titles = 0; titles <= kTitleRowsMax && !reader.at_end();) {
    CsvRow row = reader.next_row();
    if (row.unclosed_line != 0) { break; }
    const std::size_t known = columns_among_first(row, kColumnNames.size());
    const std::size_t used = used_cells(row);
    // One known word below rows that are as wide is rather a value in a table without names.
    const bool is_head = known > 1 || used > widest_above;
    if (is_head && columns_among_first(row, kPromptColumns) > 0) {
      return KnownHead{separator, std::move(row), known};
    }
    widest_above = std::max(widest_above, used);
    titles += used > 0 ? 1 : 0;
  }
  return std::nullopt;
}

/// Tries each separator. A line feed stands for a table of one column, and wins a tie.
std::optional<KnownHead> find_head(std::string_view text) {
  std::string separators = "\n,;\t";
  const std::string_view first = text.substr(0, text.find('\n'));
  if (const char named = named_separator(first); named != '\0') {
    separators = named;
    text.remove_prefix(first.size());  // its line feed stays, so the lines keep their numbers
  }
  std::optional<KnownHead> best;
  for (const char separator : separators) {
    std::optional<KnownHead> head = head_with(text, separator);
    if (head && (!best || head->known > best->known)) { best = std::move(head); }
  }
  return best;
}

Result<boost::json::object> object_of(const CsvRow& row, const KnownHead& head) {
  const std::vector<std::string>& names = head.row.cells;
  if (used_cells(row) > names.size()) {
    return Error{"has " + std::to_string(used_cells(row)) + " cells, but there are only " +
                 std::to_string(names.size()) + " columns; put a text that contains \"" +
                 head.separator + "\" in quotes"};
  }
  boost::json::object object;
  for (std::size_t i = 0; i < used_cells(row); ++i) {
    const std::size_t column = column_named(names[i]);
    if (column == kColumnNames.size() || row.cells[i].empty()) { continue; }
    if (!object.emplace(kColumnNames[column], row.cells[i]).second) {
      return Error{"has two columns with the name " + std::string(kColumnNames[column])};
    }
  }
  return object;
}

/// Spreadsheets use semicolons where numbers have a decimal comma.
void read_decimal_comma(Question& question) {
  constexpr std::size_t kNumberBytesMax = 64;
  static const std::regex kDecimal(R"(-?(\d+|\d{1,3}(\.\d{3})+),\d+)");
  static const std::regex kThousands(R"(-?[1-9]\d{0,2},\d{3})");
  if (!question.answer || question.answer->size() > kNumberBytesMax) { return; }
  std::string& answer = *question.answer;
  if (std::regex_match(answer, kThousands)) {
    question.why_ungraded = "the comma in its answer " + answer +
                            " may mark decimals or thousands; write a point or no mark";
    question.answer.reset();
  } else if (std::regex_match(answer, kDecimal)) {
    std::erase(answer, '.');
    std::ranges::replace(answer, ',', '.');
  }
}

Result<Question> question_in(const CsvRow& row, const KnownHead& head, std::size_t number) {
  Result<boost::json::object> object = object_of(row, head);
  if (!object) { return object.error(); }
  object->emplace("id", number);  // unless the row has one
  Result<Question> question = question_from(*object, row.line);
  if (question && head.separator == ';') { read_decimal_comma(*question); }
  return question;
}

}  // namespace

Result<std::vector<Question>> parse_question_table(std::string_view text) {
  const std::optional<KnownHead> head = find_head(text);
  if (!head) {
    return Error{
        "it has neither JSON lines, which begin with {, nor a table with a column named prompt, "
        "instruction or question"};
  }
  std::vector<Question> questions;
  for (CsvReader reader(text, head->separator); !reader.at_end();) {
    const CsvRow row = reader.next_row();
    if (row.unclosed_line != 0) {
      return Error{"line " + std::to_string(row.unclosed_line) +
                   " has a quote that is never closed"};
    }
    if (row.line <= head->row.line || used_cells(row) == 0) { continue; }
    Result<Question> question = question_in(row, *head, questions.size() + 1);
    if (!question) {
      return Error{"line " + std::to_string(row.line) + " " + question.error().message};
    }
    questions.push_back(*std::move(question));
  }
  return questions;
}

}  // namespace murmur::eval
