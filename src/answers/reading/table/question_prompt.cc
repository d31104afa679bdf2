// The words with which a model is asked for a query. Measure each change with research/tables.py.
#include <algorithm>
#include <array>
#include <cmath>

#include "answers/reading/table/question.h"
#include "base/text.h"

namespace murmur::table {
namespace {

constexpr std::size_t kShownValues = 12;
constexpr std::size_t kShownValueBytes = 80;

constexpr std::string_view kQueryInstruction =
    "Write one SQL query that answers the question about the table t. Use only the conditions "
    "that the question names. Write NONE if the table does not record what the question asks for.";
constexpr std::string_view kExampleTable = R"x(CREATE TABLE t (
"title" TEXT, -- such as 'Dune', 'Emma'
"branch" TEXT, -- 'Oak', 'Harbour', 'Mill'
"lent" DATE, -- 2021-01-04 to 2021-12-20
"copies" NUMBER, -- 1 to 12
"unit price" NUMBER, -- $0.5 to $9
"returned" TEXT, -- 'yes', 'lost', NULL
);
)x";

struct QueryExample {
  std::string_view question;
  std::string_view thought;  ///< a comment before the query, with which a model declines better
  std::string_view query;
};
// clang-format off
constexpr auto kQueryExamples = std::to_array<QueryExample>({
    {"Was sind die Bücher in Harbour wert?", "value: copies times unit price",
     R"x(SELECT SUM("copies" * "unit price") FROM t WHERE "branch" = 'Harbour';)x"},
    {"Wie viel Porto haben wir im Mai bezahlt?", "postage: not in the table", "NONE"},
    {"How often did we lend in July?", "loans: the rows",
     R"x(SELECT COUNT(*) FROM t WHERE MONTH("lent") = 7;)x"},
    {"哪个分馆借出的书最多？", "which place: branch, by total copies",
     R"x(SELECT "branch" FROM t GROUP BY "branch" ORDER BY SUM("copies") DESC LIMIT 1;)x"},
    {"What has not come back yet?", "which books: title",
     R"x(SELECT "title" FROM t WHERE "returned" IS NULL;)x"},
    {"Which book goes out most often?", "which book: title, by number of rows",
     R"x(SELECT "title" FROM t GROUP BY "title" ORDER BY COUNT(*) DESC LIMIT 1;)x"},
    {"How many pages has Emma?", "pages: not in the table", "NONE"},
    {"Emma 最近一次是什么时候借的？", "last time: lent",
     R"x(SELECT MAX("lent") FROM t WHERE "title" = 'Emma';)x"},
    {"Welches Buch ist am billigsten?", "which book: title, by unit price",
     R"x(SELECT "title" FROM t ORDER BY "unit price" ASC LIMIT 1;)x"},
    {"Dune 是谁借走的？", "borrower: not in the table", "NONE"},
    {"Earlier: What does Emma cost? $3\nNow: and Dune?", "cost: unit price",
     R"x(SELECT "unit price" FROM t WHERE "title" = 'Dune';)x"},
});
// clang-format on

std::string range_of(const Column& column) {
  double least = HUGE_VAL;
  double most = -HUGE_VAL;
  for (const double value : column.values) {
    least = std::fmin(least, value);
    most = std::fmax(most, value);
  }
  const auto shown = [&](double value) {
    return column.kind == Column::Kind::Day
               ? column.shown(value, 0)
               : column.style.before + plain_number(value, 2) + column.style.after;
  };
  return least <= most ? shown(least) + " to " + shown(most) : "";
}

}  // namespace

std::string Question::column_line(std::size_t index, std::size_t texts_max) const {
  const Column& column = sheet_.columns[index];
  const char* const gaps = std::ranges::count(column.cells, 0U) > 0 ? ", NULL" : "";
  if (column.kind != Column::Kind::Text) {
    return column.sql + (column.kind == Column::Kind::Day ? " DATE, -- " : " NUMBER, -- ") +
           range_of(column) + (column.use ? ", what a meter shows" : "");
  }
  const bool is_long = column.texts.size() - 1 > texts_max;
  std::string list;
  for (std::size_t i = 1; i < (is_long ? kShownValues / 2 : column.texts.size()); ++i) {
    if (&*std::ranges::find(column.keys, column.keys[i]) != &column.keys[i]) { continue; }
    list += (list.empty() ? "'" : ", '") +
            folded(utf8_prefix(without_ditto(column.texts[i]), kShownValueBytes)) + "'";
  }
  return column.sql + " TEXT, -- " + (is_long ? "such as " : "") + list + gaps;
}

prompt::Conversation Question::conversation(bool is_second, std::string_view advice) const {
  using enum prompt::Role;
  prompt::Conversation messages{{System, std::string(kQueryInstruction)}};
  for (const auto& [question, thought, query] : kQueryExamples) {
    messages.push_back(
        {User, std::string(messages.size() == 1 ? kExampleTable : "") + std::string(question)});
    messages.push_back(
        {Assistant, (is_second ? "" : "-- " + std::string(thought) + "\n") + std::string(query)});
  }
  std::string table = "A new table:\nCREATE TABLE t (\n";
  for (std::size_t i = 0; i < sheet_.columns.size(); ++i) {
    const Column& column = sheet_.columns[i];
    if (!is_offered(i, sheet_, cues_)) { continue; }
    if (column.origin == i) { table += column_line(i, kShownValues) + "\n"; }
    if (!column.failed.empty()) { table += "-- " + column.sql + " needs no condition\n"; }
    if (column.meter) {
      table += column.sql + " NUMBER, -- its SUM() is how much was used or made\n";
    }
    if (column.is_spending && column.sql == R"("spending")") {
      table +=
          column.sql +
          " NUMBER, -- expenses and costs; use this for them, without a condition on the sign\n";
    } else if (column.is_spending) {
      table += column.sql + " NUMBER, -- all money that came in\n";
    }
  }
  // These depend on the question, so they follow what an engine has cached.
  for (const Mention& it : mentions_) {
    const Column& column = sheet_.columns[it.column];
    if (column.texts.size() - 1 <= kShownValues) { continue; }
    table += "-- some rows have " + column.sql + " = '" +
             folded(without_ditto(column.texts[it.text])) + "'\n";
  }
  for (const Part& part : parts_) {
    table +=
        "-- some rows have " + sheet_.columns[part.column].sql + " LIKE '%" + part.word + "%'\n";
  }
  table += ");\n";
  table += (earlier_.empty() ? "" : "Earlier: " + earlier_ + "Now: ") + text_;
  if (!advice.empty()) { table.append("\n(").append(advice) += ')'; }
  messages.push_back({User, table});
  return messages;
}

}  // namespace murmur::table
