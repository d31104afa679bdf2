#include "answers/exam/generated.h"

#include <utility>

#include "answers/exam/decks.h"
#include "answers/tuning.h"
#include "base/hash.h"

namespace murmur::moa {

static_assert(kTuning.exam.round == kExamLevels);
namespace exam {
namespace {

const Language* language_in(document::Script script) {
  switch (script) {
    case document::Script::Latin: return &kEnglish;
    case document::Script::Chinese: return &kChinese;
    case document::Script::Japanese: return &kJapanese;
    case document::Script::Korean: return &kKorean;
    case document::Script::Cyrillic: return &kRussian;
    case document::Script::Arabic: return &kArabic;
    case document::Script::Devanagari: return &kHindi;
    case document::Script::Thai: return &kThai;
    case document::Script::Other: break;
  }
  return nullptr;
}

/// Formats and paragraphs take turns, both from one level to the next and within a level.
Deck open_deck(const DeckSpec& spec) {
  Deck deck = paragraph_deck(spec);
  Deck formats = format_deck(spec);
  for (std::size_t round = spec.level % 2; round < formats.size(); round += 2) {
    deck.at(round) = std::move(formats[round / 2]);
  }
  return deck;
}

Deck deck_of(Wanted kind, const DeckSpec& spec) {
  switch (kind) {
    case Wanted::Anything: return open_deck(spec);
    case Wanted::Fact: return fact_deck(spec);
    case Wanted::Number: return number_deck(spec);
    case Wanted::Option: return option_deck(spec);
  }
  return {};
}

}  // namespace
}  // namespace exam

ExamQuestions generated_questions(std::uint64_t seed) {
  return [seed](Topic topic, std::uint32_t number) -> std::optional<ExamQuestion> {
    const exam::Language* language = exam::language_in(topic.script);
    if (language == nullptr) { return std::nullopt; }
    TraceHash hash;
    hash.add(seed);
    hash.add(static_cast<std::uint64_t>(topic.kind));
    hash.add(static_cast<std::uint64_t>(topic.script));
    exam::Deck deck =
        exam::deck_of(topic.kind, {*language, number % kExamLevels + 1, hash.value()});
    const std::uint32_t round = number / kExamLevels;
    if (round >= deck.size()) { return std::nullopt; }
    return std::move(deck[round]);
  };
}

}  // namespace murmur::moa
