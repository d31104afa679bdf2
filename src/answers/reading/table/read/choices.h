#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/say.h"

namespace murmur::table {

/// Something that a table can leave open.
enum class Doubt {
  Mark,       ///< 1.234
  DayOrder,   ///< 03/04/2024
  Year,       ///< Jan-25
  Minutes,    ///< 59:10 beside 1:02:03
  TotalsOut,  ///< rows that are probably totals
  TotalsIn,   ///< rows that are probably not
  Headings,   ///< rows with only a text
  Groups,     ///< empty cells below a name
  Hidden,
};

/// Says how a doubt was decided, for each column by its name; "" stands for whole rows.
using Guesses = std::map<std::string, Sentence>;

/// One way to read a table: the likelier choice at each doubt, except at one kind of them.
struct Choices {
  std::optional<Doubt> flipped = {};
  std::map<Doubt, Guesses> met = {};

  /// Notes a doubt, and returns whether this reading follows the guess.
  bool follows(Doubt doubt, Sentence guess, const std::string& column = "") {
    met[doubt].emplace(column, std::move(guess));
    return flipped != doubt;
  }
};

}  // namespace murmur::table
