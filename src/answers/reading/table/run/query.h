#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/reading/table/read/sheet.h"
#include "base/say.h"

// A calculation on a sheet, which must outlive it. Models write it in a small part of SQL, because
// they know that; it is read into these types, and never given to a database.

namespace murmur::table {

struct Item {
  enum class Function { None, Count, Distinct, Sum, Mean, Median, Least, Most };
  Function function = Function::None;
  const Column* column = nullptr;  ///< for Count: the sheet's first

  [[nodiscard]] bool is_measure() const { return function != Function::None; }
  [[nodiscard]] bool counts() const {
    return function == Function::Count || function == Function::Distinct;
  }
  [[nodiscard]] bool is_extreme() const {
    return function == Function::Least || function == Function::Most;
  }
  friend bool operator==(Item, Item) = default;
};

struct Query;

struct Condition {
  enum class Test { Is, IsNot, Below, AtMost, Above, AtLeast, Like };
  const Column* column = nullptr;
  Test test = Test::Is;
  std::string value = {};    ///< empty: an empty cell. With Like, % and _ are SQL's wildcards.
  double number = 0;         ///< the value, for a column of numbers or dates
  std::vector<Query> inner;  ///< none, or one whose result plus `number` is the value
  bool is_word = false;      ///< Like wants a whole word or its plural. Only a rule sets it.

  /// Return the value without wildcards at its ends, and the comparable() form of that.
  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::string key() const;
  friend bool operator==(const Condition&, const Condition&) = default;
};

/// A row counts if one condition of each list holds.
using Where = std::vector<std::vector<Condition>>;

struct Query {
  std::vector<Item> items;  ///< empty: whole rows
  Where where = {};
  std::vector<const Column*> groups = {};
  std::optional<Item> order = {};
  bool descends = false;
  std::size_t limit = 0;  ///< 0: none
  // SQL has none of these. Only a rule of the review sets them.
  int row_order = 0;  ///< within a day, 1: later rows are newer; -1: older; 0: they tie
  bool keeps_ties = false;
  bool skips_copies = false;
  std::vector<const Column*> skips_failed = {};

  [[nodiscard]] bool measures() const;
  /// Returns whether it shows a column, or tests it for more than leaving out its failed rows.
  [[nodiscard]] bool uses(const Column& column) const;
  friend bool operator==(const Query&, const Query&) = default;
};

/// Arithmetic on queries that give one number each, such as a share or a difference. Most have just
/// one query, which may then give anything.
struct Formula {
  /// In postfix order: 'q' takes the next query, 'n' the next number, and + - * / the two last
  /// values.
  std::string steps;
  std::vector<Query> queries;  ///< at least one
  std::vector<double> numbers = {};
  std::vector<double> factors = {};                         ///< the numbers in derived columns
  std::vector<std::shared_ptr<const Column>> derived = {};  ///< such as price times quantity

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
  friend bool operator==(const Formula&, const Formula&) = default;
};

/// Returns the conditions of some queries, with those of their inner ones.
template <class Queries>
[[nodiscard]] auto conditions_in(Queries& queries)
    -> std::vector<decltype(&queries[0].where[0][0])> {
  std::vector<decltype(&queries[0].where[0][0])> all;
  for (auto& query : queries) {
    for (auto& list : query.where) {
      for (auto& condition : list) {
        all.push_back(&condition);
        for (auto* const it : conditions_in(condition.inner)) { all.push_back(it); }
      }
    }
  }
  return all;
}

/// Returns what else models write for a column: its name in the lower case of the examples, unless
/// another column is called so, or the size of what is a size already.
[[nodiscard]] std::string other_name(const Column& column, const Sheet& sheet);

struct ParsedQuery {
  std::optional<Formula> formula = {};  ///< empty: the text is no complete query on this sheet
  bool is_declined = false;             ///< it says NONE, or names a column that the sheet lacks
  const Column* unfit = nullptr;        ///< its cells do not allow what the query does
};

/// The ways in which the same SQL may be meant.
struct Dialect {
  bool takes_sizes = false;     ///< amounts lack the signs that another column gives them
  bool or_binds_first = false;  ///< as in "in March, and in the North or the South"
};

[[nodiscard]] ParsedQuery parse_query(std::string_view text, const Sheet& sheet,
                                      Dialect dialect = {});

/// Return "Sum of amount", and "Sum of amount where region is North".
[[nodiscard]] Sentence in_words(Item item);
[[nodiscard]] Sentence in_words(const Query& query);
[[nodiscard]] Sentence in_words(const Formula& formula);

}  // namespace murmur::table
