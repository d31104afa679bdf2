#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "answers/exam/generated.h"
#include "answers/exam/language.h"
#include "base/rng.h"

namespace murmur::moa::exam {

/// The questions of one topic and level, all different: kDeckSize of them, or none if the language
/// has no words for them.
using Deck = std::vector<ExamQuestion>;
inline constexpr std::size_t kDeckSize = kExamQuestionsMax / kExamLevels;

struct DeckSpec {
  const Language& language;
  std::uint32_t level;  ///< from 1 to kExamLevels
  std::uint64_t seed;   ///< the same for all levels of a topic

  [[nodiscard]] Rng rng() const { return Rng(seed + level); }
};

[[nodiscard]] Deck number_deck(const DeckSpec& spec);
[[nodiscard]] Deck fact_deck(const DeckSpec& spec);
[[nodiscard]] Deck option_deck(const DeckSpec& spec);
[[nodiscard]] Deck format_deck(const DeckSpec& spec);
[[nodiscard]] Deck paragraph_deck(const DeckSpec& spec);

}  // namespace murmur::moa::exam
