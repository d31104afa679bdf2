#include "answers/exam/shapes.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"

namespace murmur::moa::exam {

Deck deck_of_shapes(const DeckSpec& spec, std::string_view shapes, std::string_view texts,
                    const FromShape& make) {
  constexpr int kDrawsMax = 100'000;  // a deck takes some hundred
  Rng rng = spec.rng();
  const std::vector<Row> worded = rows_of(texts);
  std::vector<Row> turns = rows_at(spec.level, rows_of(shapes), rng);
  std::erase_if(turns, [&](const Row& shape) { return text_named(shape.at(1), worded).empty(); });
  Deck deck;
  for (int draws = 0; !turns.empty() && deck.size() < kDeckSize; ++draws) {
    MURMUR_ASSERT(draws < kDrawsMax);
    const Row& shape = turns[deck.size() % turns.size()];
    std::optional<Blanks> blanks = drawn(shape.at(2), rng);
    if (!blanks) { continue; }
    auto question = make(shape, text_named(shape[1], worded), std::move(*blanks), rng);
    const auto is_same = [&](const ExamQuestion& it) { return it.prompt == question->prompt; };
    if (question && std::ranges::none_of(deck, is_same)) { deck.push_back(std::move(*question)); }
  }
  return deck;
}

}  // namespace murmur::moa::exam
