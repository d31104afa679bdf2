#pragma once

#include <string_view>

namespace murmur::moa::exam {

/// All words of the exam in one language. Tables have the form that table.h reads, and lists are
/// separated by semicolons. A language has no questions of a kind whose table is empty.
struct Language {
  // These follow a question, and say how to answer.
  std::string_view number_only;
  std::string_view reason_first;
  std::string_view name_only = {};
  std::string_view letter_only = {};
  std::string_view or_words;  ///< a list of the words with which a text offers a second answer

  /// A table of `shape | text`, for any of the shapes in number_deck.cc, at least one a level.
  std::string_view stories;
  /// Tables of `level | subject | list of accepted spellings`, with kDeckSize rows a level or more.
  /// A row of one cell is the question for the rows below it, with {a} for their subject. A
  /// spelling may be the stem of a word, unless it ends in an ASCII letter.
  std::string_view facts = {};
  /// A table of `level | question | list of four options`, the right one first, with kDeckSize rows
  /// a level or more. No option has a word from A to D, which would read as a letter.
  std::string_view options = {};
  /// A table of `shape | text`, for the shapes in format_deck.cc.
  std::string_view formats = {};
  std::string_view nouns = {};  ///< a list of at least 16, for formats

  /// A table of `name | text`, for all sentences and questions in paragraph_deck.cc.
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
