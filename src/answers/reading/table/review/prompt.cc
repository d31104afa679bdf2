// The words with which a model is asked for a query. Measure each change with research/tables.py.
#include <algorithm>
#include <array>
#include <cmath>

#include "answers/reading/table/read/meanings.h"
#include "answers/reading/table/review/review.h"
#include "base/text.h"

namespace murmur::table {

/// The content of query.gbnf, to which the columns are added. The build defines it.
extern const std::string_view kQueryGrammar;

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
"copies" NUMBER, -- such as 12
"unit price" NUMBER, -- such as $9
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

/// A question about spending gets that in place of the amounts.
bool is_offered(const Column& column, const Question& question) {
  const Column* const spending = question.sheet->spending();
  return !question.cues.spending || spending == nullptr ||
         &question.sheet->origin_of(*spending) != &column || column.has_signs;
}

/// Numbers get no range, which makes Granite write MIN() or MAX() where it means SUM().
std::string values_of_column(const Column& column) {
  double least = HUGE_VAL;
  double most = -HUGE_VAL;
  for (const double value : column.values) {
    least = std::fmin(least, value);
    most = std::fmax(most, value);
  }
  if (least > most) { return ""; }
  return column.kind == Column::Kind::Day
             ? column.shown(least, 0) + " to " + column.shown(most, 0)
             : "such as " + column.style.before + plain_number(most, 2) + column.style.after;
}

}  // namespace

std::string column_line(const Column& column, std::size_t texts_max) {
  const char* const gaps = std::ranges::count(column.cells, 0U) > 0 ? ", NULL" : "";
  if (column.kind != Column::Kind::Text) {
    return column.sql + (column.kind == Column::Kind::Day ? " DATE, -- " : " NUMBER, -- ") +
           values_of_column(column) + (column.use ? ", what a meter shows" : "");
  }
  const bool is_long = column.texts.size() - 1 > texts_max;
  std::string list;
  for (std::size_t i = 1; i < (is_long ? kShownValues / 2 : column.texts.size()); ++i) {
    if (std::ranges::find(column.keys, column.keys[i]).index != i) { continue; }
    list += (list.empty() ? "'" : ", '") +
            folded(utf8_prefix(without_ditto(column.texts[i]), kShownValueBytes)) + "'";
  }
  return column.sql + " TEXT, -- " + (is_long ? "such as " : "") + list + gaps;
}

prompt::Conversation conversation_for(const Question& question, bool is_second,
                                      std::string_view advice) {
  using enum prompt::Role;
  prompt::Conversation messages{{System, std::string(kQueryInstruction)}};
  for (const auto& [asked, thought, query] : kQueryExamples) {
    messages.push_back(
        {User, std::string(messages.size() == 1 ? kExampleTable : "") + std::string(asked)});
    messages.push_back(
        {Assistant, (is_second ? "" : "-- " + std::string(thought) + "\n") + std::string(query)});
  }
  std::string table = "A new table:\nCREATE TABLE t (\n";
  for (const Column& column : question.sheet->columns) {
    if (!is_offered(column, question)) { continue; }
    if (&question.sheet->origin_of(column) == &column) {
      table += column_line(column, kShownValues) + "\n";
    }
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
  for (const Question::Mention& it : question.mentions) {
    const Column& column = *it.column;
    if (column.texts.size() - 1 <= kShownValues) { continue; }
    table += "-- some rows have " + column.sql + " = '" +
             folded(without_ditto(column.texts[it.text])) + "'\n";
  }
  for (const Question::Part& part : question.parts) {
    table += "-- some rows have " + part.column->sql + " LIKE '%" + part.word + "%'\n";
  }
  table += ");\n";
  table +=
      (question.earlier.empty() ? "" : "Earlier: " + question.earlier + "Now: ") + question.text;
  if (!advice.empty()) { table.append("\n(").append(advice) += ')'; }
  messages.push_back({User, table});
  return messages;
}

std::string grammar_for(const Question& question, bool is_second, Shape shape) {
  const Sheet& sheet = *question.sheet;
  std::string grammar(kQueryGrammar);
  if (shape == Shape::Neighbour) {
    grammar += R"x(neighbour ::= column " FROM t WHERE rowid = (SELECT rowid FROM t WHERE " )x";
    for (const std::string& it : question.single_rows()) {
      grammar.append(grammar.ends_with(' ') ? "(" : " | ") += grammar_text(it);
    }
    grammar += ") \") \" [+-] \" 1;\"\n";
  }
  grammar += !is_second ? "root ::= \"-- \" [^\\n]+ \"\\n\" reply\n" : "root ::= reply\n";
  // A model that wants the amounts, which are not offered, must not be left with counting.
  grammar += question.cues.spending ? "summand ::= cell\n" : "summand ::= cell | \"1\"\n";
  constexpr std::array kShapes{"free", "share", "difference", "choice", "neighbour"};
  grammar.append(R"(reply ::= "NONE" | "SELECT " )")
      .append(kShapes.at(static_cast<std::size_t>(shape))) += '\n';
  std::string choices = "alike whole";
  std::string columns;
  std::string conditions = "column of-any";
  for (const Column& column : sheet.columns) {
    constexpr std::array kTests{" of-text", " of-number", " of-date"};  // by Column::Kind
    if (!is_offered(column, question)) { continue; }
    std::string name = grammar_text(column.sql);
    if (const std::string lower = grammar_text(other_name(column, sheet)); lower != name) {
      name.insert(0, "(").append(" | ").append(lower) += ')';
    }
    columns += (columns.empty() ? "" : " | ") + name;
    conditions += " | " + name + kTests.at(static_cast<std::size_t>(column.kind));
    if (sheet.origin_of(column).kind == Column::Kind::Number || column.kind == Column::Kind::Day) {
      continue;
    }
    choices.append(" | ").append(name).append(R"( " FROM t WHERE " )").append(name);
    choices.append(R"( pair " GROUP BY " )").append(name).append(" winner");
  }
  return grammar + "choice ::= " + choices + "\ncolumn ::= " + columns +
         "\ncondition ::= " + conditions;
}

}  // namespace murmur::table
