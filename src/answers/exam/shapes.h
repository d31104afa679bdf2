#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "answers/exam/decks.h"
#include "answers/exam/table.h"

namespace murmur::moa::exam {

/// Makes a question of a shape's row, its text in a language, and the numbers drawn for it. Returns
/// nothing to ask for another draw.
using FromShape = std::function<std::optional<ExamQuestion>(const Row& shape, std::string_view text,
                                                            Blanks blanks, Rng& rng)>;

/// Returns a deck in which the shapes of a level take turns. `shapes` is a table that begins with
/// `level | name | recipe`, and `texts` one of `name | text`. Shapes without a text are left out.
[[nodiscard]] Deck deck_of_shapes(const DeckSpec& spec, std::string_view shapes,
                                  std::string_view texts, const FromShape& make);

}  // namespace murmur::moa::exam
