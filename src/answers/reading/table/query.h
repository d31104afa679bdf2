#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/reading/table/sheet.h"
#include "base/result.h"
#include "base/say.h"

// A calculation on a sheet. Models write it in a small part of SQL, because they know that; it is
// read into these types, and never given to a database.

namespace murmur::table {

struct Item {
  enum class Function { None, Count, Distinct, Sum, Mean, Least, Most };
  Function function = Function::None;
  std::size_t column = 0;  ///< not used by Count

  [[nodiscard]] bool is_measure() const { return function != Function::None; }
  friend bool operator==(Item, Item) = default;
};

struct Condition {
  enum class Test { Is, IsNot, Below, AtMost, Above, AtLeast, Contains };
  std::size_t column = 0;
  Test test = Test::Is;
  std::string value;  ///< empty: an empty cell
  double number = 0;  ///< the value, for a column of numbers or dates
};

struct Query {
  std::vector<Item> items;  ///< empty: whole rows
  /// A row counts if one condition of each list holds.
  std::vector<std::vector<Condition>> where;
  std::vector<std::size_t> groups;
  std::optional<Item> order;
  bool descends = false;
  std::size_t limit = 0;  ///< 0: none

  [[nodiscard]] bool measures() const;
};

/// The choices that a grammar offers besides the columns.
struct Vocabulary {
  std::vector<std::vector<std::string>> values;  ///< for each column
  /// Words of the question. With them, a model can name what the sheet lacks.
  std::vector<std::string> words;
};

/// Returns the grammar of queries, in llama.cpp's notation. It also allows the beginnings of other
/// calculations, which parse_query() refuses: a model that was forced away from the one that it
/// wants would give a wrong number.
[[nodiscard]] std::string grammar_of(const Sheet& sheet, const Vocabulary& vocabulary);

/// Returns nothing if the text is no complete query on this sheet.
[[nodiscard]] std::optional<Query> parse_query(std::string_view text, const Sheet& sheet);

/// Return "Sum of amount", and "Sum of amount where region is North".
[[nodiscard]] Sentence in_words(Item item, const Sheet& sheet);
[[nodiscard]] Sentence in_words(const Query& query, const Sheet& sheet);

}  // namespace murmur::table
