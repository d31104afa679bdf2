#pragma once

#include <array>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/reading/table/read/sheet.h"
#include "answers/reading/table/run/query.h"

namespace murmur::table {

/// The things in a question that small models leave out of their queries.
struct Cues {
  bool share = false;
  bool difference = false;
  bool spending = false;
  bool refers_back = false;   ///< the conditions of earlier questions still hold
  bool stands_alone = false;  ///< they clearly do not
  bool continues = false;     ///< it repeats the last one with a change, as "And in May?" does
  bool calculates = false;    ///< it wants a result, not the cells
};

/// The classes of the sentence model that finds them (tools/kinds).
inline constexpr auto kCueHeadings = std::to_array<std::string_view>(
    {"[none]", "[share]", "[difference]", "[spending]", "[refers back]"});

[[nodiscard]] Cues cues_in(std::string_view question);

struct Turn {
  std::string question;
  std::string answer;
};

/// A question about a sheet, with the cells and the words of cells that it names.
struct Question {
  struct Mention {
    const Column* column = nullptr;
    std::size_t text = 0;
    bool is_required = false;  ///< it is neither a word of chance, nor only in earlier turns

    [[nodiscard]] std::string key() const { return std::string(column->keys[text]); }
    [[nodiscard]] bool is_one_row() const;
  };

  /// A word of the question that is a part of some cells, such as a shop's name in a booking line.
  struct Part {
    const Column* column = nullptr;
    std::string word;        ///< as the cells have it
    bool is_recent = false;  ///< it is not only in earlier turns
  };

  /// A value of an earlier question, for whose column no later one has another.
  struct Kept {
    std::string word;
    Condition condition;
  };

  /// The sheet must outlive it. `chat` has the earlier turns, the newest first.
  Question(std::string_view asked, std::span<const Turn> chat, const Sheet& about,
           Cues its_cues = {});
  /// Returns the same question about another reading of the sheet.
  [[nodiscard]] Question about(const Sheet& other) const;
  /// Returns the conditions in SQL by which it names just one row.
  [[nodiscard]] std::vector<std::string> single_rows() const;

  const Sheet* sheet;
  Cues cues;
  std::string text;     ///< with plain numbers and dates
  std::string earlier;  ///< likewise
  std::string own;      ///< the comparable() form of `text`
  std::string key;      ///< that of both
  std::string meant;    ///< the one of those two whose conditions hold
  std::vector<Mention> mentions;
  std::vector<Part> parts;
  std::vector<Kept> named;   ///< the cells, words of cells and months of its own text
  std::vector<Kept> kept;    ///< only if it continues, and names a value itself
  bool is_last_try = false;  ///< the model is not asked again, so code mends more
};

/// Returns whether a text stands in another, and not within a word of Latin letters or a number.
[[nodiscard]] bool stands_in(std::string_view part, std::string_view text);
[[nodiscard]] std::vector<std::string_view> words_of_key(std::string_view key);
/// Returns whether two words differ at most in a short ending: "laptops", "Norden".
[[nodiscard]] bool are_one_word(std::string_view a, std::string_view b);
[[nodiscard]] bool has_word(const std::vector<std::string_view>& words, std::string_view word);
/// Returns whether a comparable() question has a text, or a word of it.
[[nodiscard]] bool is_named_in(std::string_view question, std::string_view text);
/// Returns the numbers of a text, but not those of codes such as "Q2".
[[nodiscard]] std::vector<double> plain_numbers_in(std::string_view text);
/// Returns the first name of a month, or an empty text.
[[nodiscard]] std::string_view month_in(std::string_view text);

}  // namespace murmur::table
