#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/exam/table.h"
#include "answers/votes/asked.h"
#include "base/rng.h"

namespace murmur::moa {

/// A question whose answer the node knows.
struct ExamQuestion {
  std::string prompt;            ///< one message of the user
  std::uint32_t max_tokens = 0;  ///< enough for a model that reasons before it answers
  /// Returns whether a model's text is right. The text may be anything, and may have been cut.
  std::function<bool(std::string_view text)> is_right;
  std::string key = {};  ///< a text that is right; may be empty
};

/// Returns a topic's question with this number, from 0; nothing if it has no more. Every model gets
/// the same question for the same number, so that luck in the draw favours none.
using ExamQuestions = std::function<std::optional<ExamQuestion>(Topic topic, std::uint32_t number)>;

/// Depth rotates with a question's number: number % kExamLevels is 0 for the easiest.
inline constexpr std::uint32_t kExamLevels = 6;
/// A topic has this many different questions, or none.
inline constexpr std::uint32_t kExamQuestionsMax = 14 * kExamLevels;

/// All nodes ask the same questions, so that a model answers each only once for its cluster.
inline constexpr std::uint64_t kExamSeed = 1;

/// Returns Murmur's own questions. Each depends only on the seed, its topic and its number.
/// Their max_tokens (48 to 640) leave no room for thoughts, which a thinking model needs on top.
[[nodiscard]] ExamQuestions generated_questions(std::uint64_t seed);

}  // namespace murmur::moa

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
