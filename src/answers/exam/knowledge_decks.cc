#include <algorithm>
#include <utility>

#include "answers/exam/decks.h"
#include "answers/exam/grading.h"
#include "answers/exam/table.h"
#include "base/assert.h"

namespace murmur::moa::exam {
namespace {

/// Returns the facts as `level | subject | spellings | question`.
std::vector<Row> facts_of(const Language& language) {
  std::vector<Row> facts;
  std::string_view question;
  for (Row& row : rows_of(language.facts)) {
    if (row.size() == 1) {
      question = row[0];
      continue;
    }
    MURMUR_ASSERT(row.size() == 3);
    row.push_back(question);
    facts.push_back(std::move(row));
  }
  return facts;
}

/// Returns the answers to the same question about other subjects, such as the other capitals.
Row rivals_of(const Row& fact, const std::vector<Row>& facts) {
  Row rivals;
  if (fact[3] == "{a}") { return rivals; }  // these questions have nothing in common
  for (const Row& other : facts) {
    if (other[3] == fact[3] && other[2] != fact[2]) {
      rivals.push_back(parts_between(other[2], ';').at(0));
    }
  }
  return rivals;
}

}  // namespace

Deck fact_deck(const DeckSpec& spec) {
  constexpr std::uint32_t kTokens = 48;
  Rng rng = spec.rng();
  const std::vector<Row> facts = facts_of(spec.language);
  Deck deck;
  for (const Row& fact : rows_at(spec.level, facts, rng)) {
    if (deck.size() == kDeckSize) { break; }
    const std::string prompt = filled(fact[3], {{'a', std::string(fact[1])}}) + "\n" +
                               std::string(spec.language.name_only);
    const Row spellings = parts_between(fact[2], ';');
    Grader grader = fact_grader(prompt, spellings, rivals_of(fact, facts), spec.language);
    deck.push_back({prompt, kTokens, std::move(grader), std::string(spellings.at(0))});
  }
  return deck;
}

Deck option_deck(const DeckSpec& spec) {
  const std::uint32_t tokens = spec.level < 3 ? 64 : 384;  // deep ones invite reasoning
  Rng rng = spec.rng();
  Deck deck;
  for (const Row& row : rows_at(spec.level, rows_of(spec.language.options), rng)) {
    if (deck.size() == kDeckSize) { break; }
    const Row listed = parts_between(row.at(2), ';');
    MURMUR_ASSERT(listed.size() == kLetters.size());
    // The right letter moves on with the level and with the round, so a favourite letter scores by
    // chance even in a short exam.
    const std::size_t right =
        (spec.seed % listed.size() + spec.level + deck.size()) % listed.size();
    Row options = rng.sample(listed, listed.size());
    std::swap(*std::ranges::find(options, listed[0]), options[right]);
    std::string prompt = std::string(row[1]) + "\n";
    for (std::size_t i = 0; i < options.size(); ++i) {
      prompt += kLetters[i] + (") " + std::string(options[i])) + "\n";
    }
    prompt += spec.language.letter_only;
    deck.push_back({prompt, tokens, option_grader(prompt, kLetters[right]), {kLetters[right]}});
  }
  return deck;
}

}  // namespace murmur::moa::exam
