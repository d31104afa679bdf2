#include "answers/exam/generated.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "answers/exam/grading.h"
#include "answers/exam/table.h"
#include "answers/tuning.h"
#include "base/hash.h"
#include "base/result.h"

namespace murmur::moa::exam {
namespace {

/// Makes a question of a shape's row, its text in a language, and the numbers drawn for it. Returns
/// nothing to ask for another draw.
using FromShape = std::function<std::optional<ExamQuestion>(const Row& shape, std::string_view text,
                                                            Blanks blanks, Rng& rng)>;

/// Returns a deck in which the shapes of a level take turns. `shapes` is a table that begins with
/// `level | name | recipe`, and `texts` one of `name | text`. Shapes without a text are left out.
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

/// The last cell is the right answer. {u} to {z} are different nouns.
constexpr std::string_view kFormatShapes = R"(
1 | word | a=1 | {u}
1 | count | a=1~12 b=a+1 c=a+2 d=a+3 e=a+4 | {a},{b},{c},{d},{e}
2 | json | a=2~99 | {"name":"{u}","count":{a}}
2 | thrice | a=1 | {u}-{u}-{u}
3 | countdown | a=11~60 b=a-1 c=a-2 d=a-3 e=a-4 f=a-5 | {a};{b};{c};{d};{e};{f}
3 | tags | a=1 | <b>{u}</b><i>{v}</i>
4 | sort | a=11~25 b=a+(2~15) c=b+(2~15) d=c+(2~15) e=d+(2~15) | {e}>{d}>{c}>{b}>{a}
4 | reverse | a=1 | {y}/{x}/{w}/{v}/{u}
5 | pairs | a=2~9 b=11~19 c=21~29 d=a*2 e=b*2 f=c*2 | {d}={u};{e}={v};{f}={w}
5 | alternate | a=1 | [{v}][{x}][{z}]
6 | filter | a=(6~9)*2 b=(11~19)*2 c=(21~29)*2 d=(31~45)*2 e=(5~20)*2+1 f=(21~30)*2+1 g=(31~45)*2+1 | ({d})+({c})+({b})+({a})
6 | ranks | a=11~25 b=a+(2~15) c=b+(2~15) d=c+(2~15) e=d+(2~15) | 1:{x}#2:{u}#3:{y}
)";

}  // namespace

Deck format_deck(const DeckSpec& spec) {
  constexpr std::uint32_t kTokens = 56;
  constexpr std::string_view kNounBlanks = "uvwxyz";
  const Row nouns = parts_between(spec.language.nouns, ';');
  const auto make = [&](const Row& shape, std::string_view text, Blanks blanks, Rng& rng) {
    const Row some = rng.sample(nouns, kNounBlanks.size());
    for (std::size_t i = 0; i < some.size(); ++i) { blanks[kNounBlanks[i]] = some[i]; }
    const std::string key = filled(shape.at(3), blanks);
    return ExamQuestion{filled(text, blanks), kTokens, format_grader(key), key};
  };
  return deck_of_shapes(spec, kFormatShapes, spec.language.formats, make);
}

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

namespace {

/// The arithmetic of each story; x is its answer. The stories themselves are in each language.
/// A term that no story uses may still reject a draw, such as a score above 100.
constexpr std::string_view kStoryShapes = R"(
1 | plus | a=2~9 b=2~9 x=a+b
1 | apples | a=6~15 b=2~5 x=a-b
1 | times | a=2~9 b=2~5 x=a*b
1 | birds | a=10~20 b=2~9 x=a+b
1 | minus | a=10~20 b=2~9 x=a-b
1 | bags | a=2~5 b=2~6 x=a*b
2 | boxes | a=11~15 b=12~25 x=a*b
2 | bus | a=31~60 b=11~19 c=11~29 x=a-b+c
2 | share | b=4~9 x=12~40 a=b*x
2 | sum | a=21~99 b=21~99 c=21~99 x=a+b+c
2 | precedence | a=11~40 b=3~9 c=3~9 x=a+b*c
2 | pages | a=120~400 b=35~99 x=a-b
3 | change | a=3~8 b=3~9 c=2~5 d=6~12 x=100-a*b-c*d
3 | discount | a=(2~15)*20 b=(2~8)*5 c=3~9 x=a*(100-b)/100+c
3 | stamps | a=11~25 b=2~4 c=3~9 x=a+a*b+a*b-c
3 | eggs | a=11~30 b=3~9 c=4~15 x=(a*b-c)/6
3 | savings | b=5~15 c=20~90 x=4~20 a=c+b*x
3 | equation | a=3~9 b=5~40 x=4~25 c=a*x-b
4 | library | a=(3~15)*60 b=(2~8)*5 c=11~25 d=11~19 x=a*(100-b)/100/3-c
4 | overtime | a=(5~12)*2 b=43~52 c=(3~9)*25 x=40*a+(b-40)*a*3/2-c
4 | average | a=4~8 b=60~80 c=b+(2~4) x=(a+1)*c-a*b y=101-x
4 | tank | a=(4~15)*40 b=12~25 c=3~9 d=2~5 x=a*3/4/(b-c)
4 | trip | a=2~4 b=(10~18)*5 c=(8~14)*5 d=(2~5)*10 e=2~5 f=a*b+e*c x=a*60+d+e*60
4 | fence | a=6~20 b=3~9 c=2~4 d=3~9 e=11~30 x=(2*(a+a+b)-c)*d
5 | tickets | a=11~19 b=4~9 y=20~70 z=20~70 c=y+z d=a*y+b*z x=b*z
5 | fruit | a=(2~9)*40 b=2~4 c=(1~3)*10 d=b+(3~5) e=b-1 f=(3~9)*5 g=a*(100-c)/100 x=g*3/4*d+g/4*e-a*b-f
5 | purse | x=(10~60)*6 a=11~40 b=(x*2/3-a)*3/4
5 | ages | a=4~7 c=2~3 y=4~12 b=y*(a-c)/(c-1) d=2~9 x=y+a*y+2*d
5 | chase | a=(8~14)*5 b=a+(2~6)*5 c=(2~8)*15 x=a*b*c/(b-a)/60
5 | marbles | a=2~3 b=a+(1~2) c=b+(1~3) y=6~20 d=(a+b+c)*y e=3~9 x=c*y-e-(a*y+e)
6 | multiples | a=101~250 b=600~990 k=2~3 m=2~3 n=(2~3)*2+1 c=k*m d=k*n l=k*m*n x=b:c-(a-1):c+b:d-(a-1):d-2*(b:l-(a-1):l)
6 | crew | a=11~24 b=18~40 c=4~9 d=3~8 e=3~6 f=d+(2~9) x=c+e+(a*b-a*c-(a-d)*e)/(a-d+f)
6 | brine | a=(2~9)*20 b=(2~6)*5 c=(1~4)*10 d=(8~12)*5 e=(2~4)*5 f=a*3/4 x=(f*b+c*d)/e-f-c
6 | remainders | x=120~410 a=x%5 b=x%7 c=x%9 y=a*b*c-0
6 | seats | a=14~30 b=2~4 c=15~25 d=5~9 e=7~12 f=3~6 g=d*a+b*d*(d-1)/2 x=g*e+(c*a+b*c*(c-1)/2-g)*f
6 | coins | y=7~25 a=2~4 b=3~9 z=a*y-b c=y+a*y+z d=10*y+2*a*y+5*z x=c
)";

}  // namespace

Deck number_deck(const DeckSpec& spec) {
  constexpr std::uint32_t kReasonedFrom = 3;
  // Some models explain even when asked for the number only.
  constexpr std::array<std::uint32_t, kExamLevels> kTokens{128, 192, 384, 448, 576, 640};
  const Language& language = spec.language;
  const std::string how(spec.level < kReasonedFrom ? language.number_only : language.reason_first);
  const auto make = [&](const Row&, std::string_view text, const Blanks& blanks,
                        Rng&) -> std::optional<ExamQuestion> {
    const std::string prompt = filled(text, blanks) + "\n" + how;
    const std::string& key = blanks.at('x');
    if (mentions(prompt, key)) { return std::nullopt; }  // copying would solve it
    return ExamQuestion{prompt, kTokens.at(spec.level - 1), number_grader(prompt, key, language),
                        key};
  };
  return deck_of_shapes(spec, kStoryShapes, language.stories, make);
}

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

namespace murmur::moa {

static_assert(kTuning.exam.round == kExamLevels);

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
