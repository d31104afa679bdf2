#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/reading/table/cues.h"
#include "answers/reading/table/sheet.h"
#include "base/result.h"
#include "base/say.h"

// A calculation on a sheet. Models write it in a small part of SQL, because they know that; it is
// read into these types, and never given to a database.

namespace murmur::table {

struct Item {
  enum class Function { None, Count, Distinct, Sum, Mean, Median, Least, Most };
  Function function = Function::None;
  std::size_t column = 0;  ///< not used by Count

  [[nodiscard]] bool is_measure() const { return function != Function::None; }
  friend bool operator==(Item, Item) = default;
};

struct Condition {
  enum class Test { Is, IsNot, Below, AtMost, Above, AtLeast, Contains };
  std::size_t column = 0;
  Test test = Test::Is;
  std::string value;     ///< empty: an empty cell
  double number = 0;     ///< the value, for a column of numbers or dates
  Sentence source = {};  ///< the inner query that gave the value, if one did

  friend bool operator==(const Condition&, const Condition&) = default;
};

struct Query {
  std::vector<Item> items;  ///< empty: whole rows
  /// A row counts if one condition of each list holds.
  std::vector<std::vector<Condition>> where;
  std::vector<std::size_t> groups;
  std::optional<Item> order;
  bool descends = false;
  std::size_t limit = 0;  ///< 0: none
  int row_order = 0;      ///< within a day, 1: later rows are newer; -1: older; 0: they tie

  [[nodiscard]] bool measures() const;
  /// Returns whether it shows a column, or tests it for more than leaving out failed rows.
  [[nodiscard]] bool uses(std::size_t column, const std::set<std::string>& failed = {}) const;
};

/// Arithmetic on queries that give one number each, such as a share or a difference. Most have just
/// one query, which may then give anything.
struct Formula {
  /// In postfix order: 'q' takes the next query, 'n' the next number, and + - * / the two last
  /// values.
  std::string steps;
  std::vector<Query> queries;  ///< at least one
  std::vector<double> numbers;
  std::vector<double> factors;  ///< the numbers within derived columns

  [[nodiscard]] bool is_one_query() const { return steps == "q"; }
  /// Returns the value of the steps, given those of a query, of a number and of two joined by a
  /// sign.
  template <class OfQuery, class OfNumber, class Join>
  [[nodiscard]] auto fold(OfQuery of_query, OfNumber of_number, Join join) const {
    std::vector<decltype(of_number(0.0))> values;
    auto query = queries.begin();
    auto number = numbers.begin();
    for (const char step : steps) {
      if (step == 'q' || step == 'n') {
        values.push_back(step == 'q' ? of_query(*query++) : of_number(*number++));
        continue;
      }
      const auto second = values.back();
      values.pop_back();
      values.back() = join(values.back(), step, second);
    }
    return values.back();
  }
};

/// Returns whether a query may name this column. A question about spending gets that in place of
/// the amounts.
[[nodiscard]] bool is_offered(std::size_t column, const Sheet& sheet, Cues cues);

/// Small models lose their way in these longer queries, unless a grammar leads them.
enum class Shape { Any, Share, Difference, Choice };

/// Returns the grammar of queries, in llama.cpp's notation. It always allows NONE, and the
/// beginnings of other calculations, which parse_query() refuses: a model that was forced away from
/// the one that it wants would give a wrong number.
[[nodiscard]] std::string grammar_of(const Sheet& sheet, Cues cues, bool has_comment, Shape shape);

/// Returns a text as a literal of such a grammar.
[[nodiscard]] std::string grammar_text(std::string_view text);

struct ParsedQuery {
  std::optional<Formula> formula = {};  ///< empty: the text is no complete query on this sheet
  bool is_declined = false;             ///< it says NONE, or names a column that the sheet lacks
  std::optional<std::size_t> unfit_column = {};  ///< its cells do not allow what the query does
};

/// Adds the columns that the query derives to the sheet, such as price times quantity.
[[nodiscard]] ParsedQuery parse_query(std::string_view text, Sheet& sheet);

/// Return "Sum of amount", and "Sum of amount where region is North".
[[nodiscard]] Sentence in_words(Item item, const Sheet& sheet);
[[nodiscard]] Sentence in_words(const Query& query, const Sheet& sheet);
[[nodiscard]] Sentence in_words(const Formula& formula, const Sheet& sheet);

}  // namespace murmur::table
