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

/// Returns the header with the most known names. A line feed separates a table of one column.
std::optional<KnownHead> find_head(std::string_view text) {
  std::optional<KnownHead> best;
  for (std::size_t i = 0; i < kPromptColumns; ++i) {
    const auto head = find_table_head(text, {std::string(kColumnNames.at(i))});
    if (!head) { continue; }
    const auto known =
        static_cast<std::size_t>(std::ranges::count_if(head->row.cells, [](const std::string& it) {
          return column_named(it) < kColumnNames.size();
        }));
    if (!best || known > best->known) {
      best = {head->row.cells.size() == 1 ? '\n' : head->separator, head->row, known};
    }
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
