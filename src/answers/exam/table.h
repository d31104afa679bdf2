#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/rng.h"

// The notation of the exam's data. The data is our own, so a mistake in it stops the process.

namespace murmur::moa::exam {

using Row = std::vector<std::string_view>;
/// The texts that stand for {a}, {b} and so on.
using Blanks = std::map<char, std::string>;

/// Returns the trimmed parts of a text between its separators, without the empty ones.
[[nodiscard]] Row parts_between(std::string_view text, char separator);
/// Returns the rows of a table. Each line is a row, with "|" between its cells.
[[nodiscard]] std::vector<Row> rows_of(std::string_view table);
/// Returns the rows whose first cell is this level, in random order.
[[nodiscard]] std::vector<Row> rows_at(std::uint32_t level, std::vector<Row> rows, Rng& rng);
/// Returns the second cell of the row that begins with `name`; empty if there is none.
[[nodiscard]] std::string_view text_named(std::string_view name, const std::vector<Row>& rows);

/// Returns the text with its blanks filled. Other braces stay.
[[nodiscard]] std::string filled(std::string_view text, const Blanks& blanks);

/// Draws numbers by a recipe such as "a=2~9 b=(1~5)*10 x=b/a". Its operators are + - * / and, as
/// strong as *, % (remainder), : (division that rounds down) and ~ (a uniform draw between two
/// bounds). Returns nothing if a difference is not positive or / leaves a remainder.
[[nodiscard]] std::optional<Blanks> drawn(std::string_view recipe, Rng& rng);

/// All words of the exam in one language. Tables have the form that rows_of() reads, and lists are
/// separated by semicolons. A language has no questions of a kind whose table is empty.
struct Language {
  // These follow a question, and say how to answer.
  std::string_view number_only;
  std::string_view reason_first;
  std::string_view name_only = {};
  std::string_view letter_only = {};
  std::string_view or_words;  ///< a list of the words with which a text offers a second answer

  /// A table of `shape | text`, for any of the shapes in generated.cc, at least one a level.
  std::string_view stories;
  /// Tables of `level | subject | list of accepted spellings`, with kDeckSize rows a level or more.
  /// A row of one cell is the question for the rows below it, with {a} for their subject. A
  /// spelling may be the stem of a word, unless it ends in an ASCII letter.
  std::string_view facts = {};
  /// A table of `level | question | list of four options`, the right one first, with kDeckSize rows
  /// a level or more. No option has a word from A to D, which would read as a letter.
  std::string_view options = {};
  /// A table of `shape | text`, for the shapes in generated.cc.
  std::string_view formats = {};
  std::string_view nouns = {};  ///< a list of at least 16, for formats

  /// A table of `name | text`, for all sentences and questions in generated.cc.
  std::string_view paragraphs;
  std::string_view people;  ///< a list of at least 6 names
  std::string_view teams;   ///< a list of at least 4 names
};

extern const Language kEnglish;
extern const Language kChinese;
extern const Language kJapanese;
extern const Language kKorean;
extern const Language kRussian;
extern const Language kArabic;
extern const Language kHindi;
extern const Language kThai;

}  // namespace murmur::moa::exam
