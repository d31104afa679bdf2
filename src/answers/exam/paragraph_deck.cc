#include <algorithm>
#include <utility>

#include "answers/exam/decks.h"
#include "answers/exam/grading.h"
#include "answers/exam/table.h"

namespace murmur::moa::exam {
namespace {

/// Each row is `level | people | sentences about each | question | the blank that answers it`.
/// A person {a} has a room {r}, a phone {p} and a team {t}; a room has a door code {c}. The
/// question is about the first person. With "swap", it is about {b}, who has taken that one's team.
constexpr std::string_view kParagraphShapes = R"(
1 | 2 | room | room? | r
2 | 4 | room phone | phone? | p
3 | 4 | room phone | phone-in-room? | p
4 | 4 | team team-room | team-room? | r
5 | 4 | team team-room code | code? | c
6 | 4 | team team-room code | code? | c | swap
)";

/// Returns people who differ in every blank. No number occurs twice.
std::vector<Blanks> drawn_people(std::size_t count, const Language& language, Rng& rng) {
  const Row names = rng.sample(parts_between(language.people, ';'), count);
  const Row teams = rng.sample(parts_between(language.teams, ';'), count);
  std::vector<Blanks> people;
  for (std::size_t i = 0; i < count; ++i) {
    people.push_back({{'a', std::string(names.at(i))}, {'t', std::string(teams.at(i))}});
  }
  std::vector<std::uint64_t> used;
  for (const auto& [blank, least] : {std::pair{'r', 11U}, {'p', 201U}, {'c', 601U}}) {
    for (Blanks& person : people) {
      std::uint64_t number = least + rng.below(80);
      while (std::ranges::count(used, number) > 0) { ++number; }
      used.push_back(number);
      person[blank] = std::to_string(number);
    }
  }
  return people;
}

ExamQuestion paragraph_question(const Row& shape, const Language& language, Rng& rng) {
  constexpr std::uint32_t kTokens = 192;  // some models follow the chain aloud
  const std::vector<Row> texts = rows_of(language.paragraphs);
  const std::vector<Blanks> people =
      drawn_people(std::stoul(std::string(shape.at(1))), language, rng);
  std::vector<std::string> sentences;
  for (const std::string_view name : parts_between(shape.at(2), ' ')) {
    for (const Blanks& it : people) { sentences.push_back(filled(text_named(name, texts), it)); }
  }
  sentences = rng.sample(sentences, sentences.size());
  Blanks asked = people[0];
  if (shape.back() == "swap") {
    asked['b'] = people[1].at('a');
    sentences.push_back(filled(text_named("swap", texts), asked));
    asked['a'] = asked['b'];
  }
  std::string prompt;
  for (const std::string& sentence : sentences) {
    prompt += (prompt.empty() ? "" : " ") + sentence;
  }
  prompt += "\n\n" + filled(text_named(shape.at(3), texts), asked) + "\n";
  prompt += language.number_only;

  const char blank = shape.at(4)[0];
  // An echo may be cut before it comes to another person's number.
  std::vector<std::string> wrong{sentences[0] + " " + sentences[1]};
  for (std::size_t i = 1; i < people.size(); ++i) { wrong.push_back(people[i].at(blank)); }
  const std::string& key = asked.at(blank);
  return {std::move(prompt), kTokens, paragraph_grader(key, std::move(wrong)), key};
}

}  // namespace

Deck paragraph_deck(const DeckSpec& spec) {
  Rng rng = spec.rng().split();  // the formats of this level draw from the parent
  const Row shape = rows_of(kParagraphShapes).at(spec.level - 1);
  Deck deck;
  while (deck.size() < kDeckSize) {
    ExamQuestion question = paragraph_question(shape, spec.language, rng);
    const auto is_same = [&](const ExamQuestion& it) { return it.prompt == question.prompt; };
    if (std::ranges::none_of(deck, is_same)) { deck.push_back(std::move(question)); }
  }
  return deck;
}

}  // namespace murmur::moa::exam
