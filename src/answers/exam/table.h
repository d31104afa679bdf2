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

}  // namespace murmur::moa::exam
