#include "lab/eval/ruler/generators.h"

#include <algorithm>
#include <array>
#include <numbers>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/hash.h"
#include "base/rng.h"
#include "base/text.h"

namespace murmur::eval {
namespace {

/// Draws the words and sentences of generated texts.
class WordSource {
 public:
  explicit WordSource(Rng rng) : rng_(rng) {}

  // None of these five returns a text twice. Each has at least 300,000 of them.

  [[nodiscard]] std::string word();      ///< six letters without a meaning: "bakoti"
  [[nodiscard]] std::string name();      ///< likewise: "Bakoti"
  [[nodiscard]] std::string variable();  ///< "QXRTA"
  [[nodiscard]] std::string number();    ///< seven digits
  [[nodiscard]] std::string uuid();

  /// Returns a pair such as "quiet-lantern", which may repeat.
  [[nodiscard]] std::string pair();
  /// Returns a sentence that sounds like an essay's, and has neither a name nor a number.
  [[nodiscard]] std::string sentence();

 private:
  template <class Draw>
  std::string unused(const Draw& draw);

  Rng rng_;
  std::set<std::string> used_;
};

using Words = std::string_view;

constexpr auto kAdjectives = std::to_array<Words>(
    {"bitter",  "bright",  "broad",  "calm",   "careful", "cheap",   "clever",  "cold",
     "crooked", "curious", "damp",   "dark",   "distant", "dusty",   "faint",   "famous",
     "fragile", "gentle",  "golden", "heavy",  "hollow",  "humble",  "large",   "lonely",
     "loud",    "modern",  "narrow", "noble",  "pale",    "patient", "plain",   "polished",
     "proud",   "quiet",   "rapid",  "rough",  "round",   "rusty",   "shallow", "sharp",
     "silver",  "slender", "smooth", "steady", "strange", "sturdy",  "warm",    "wooden"});
constexpr auto kNouns = std::to_array<Words>(
    {"anchor",  "attic",  "barrel",  "basket", "bell",    "blanket", "bottle",  "bridge",
     "cabin",   "candle", "carpet",  "cellar", "chimney", "clock",   "compass", "curtain",
     "drum",    "engine", "fence",   "ferry",  "garden",  "hammer",  "harbour", "kettle",
     "kitchen", "ladder", "lantern", "letter", "market",  "meadow",  "mirror",  "needle",
     "orchard", "pencil", "pillow",  "road",   "roof",    "saddle",  "school",  "shovel",
     "stable",  "table",  "tower",   "tunnel", "violin",  "wagon",   "window",  "workshop"});
constexpr auto kVerbs = std::to_array<Words>(
    {"admire", "borrow", "build", "describe", "forget", "inherit", "measure", "mend", "neglect",
     "notice", "paint", "praise", "replace", "sell", "share", "study"});
constexpr auto kGroups = std::to_array<Words>({"beginners", "children", "farmers", "neighbours",
                                               "sailors", "teachers", "travellers", "writers"});
// A, N, V and G after a % stand for a word of the lists above.
constexpr auto kSentenceForms =
    std::to_array<Words>({"Most %G would rather %V a %A %N than ask where it came from.",
                          "It takes years to learn why the %N matters more than the %N.",
                          "When %G %V the %N, they seldom think of the %A %N behind it.",
                          "A %A %N is easy to %V, but hard to do without.",
                          "One might object that the %N was never meant to be %A.",
                          "The habit of %G is to %V whatever seems %A at the time.",
                          "Nobody sets out to %V a %N, and yet it happens in every %A season.",
                          "Perhaps the %A %N tells us less about %G than we like to believe.",
                          "In the end, the %N stays %A because %G %V it so rarely.",
                          "There is a lesson here for %G who hope to %V the %N.",
                          "Even a %A %N looks %A after a long winter.",
                          "Good work begins when we %V the %N and leave the %N alone."});

template <class List>
auto any_of_list(const List& list, Rng& rng) {
  return list[rng.below(list.size())];
}

/// Replaces each mark of the pattern by one character of its class, and keeps other characters.
std::string spelled(std::string_view pattern, Rng& rng) {
  std::string text;
  for (const char mark : pattern) {
    switch (mark) {
      case 'c': text += any_of_list(Words("bdfgklmnprstvz"), rng); break;
      case 'v': text += any_of_list(Words("aeiou"), rng); break;
      case 'L': text += any_of_list(Words("ABCDEFGHIJKLMNOPQRSTUVWXYZ"), rng); break;
      case 'x': text += any_of_list(Words("0123456789abcdef"), rng); break;
      case '0': text += any_of_list(Words("0123456789"), rng); break;
      case '1': text += any_of_list(Words("123456789"), rng); break;
      default: text += mark;
    }
  }
  return text;
}

Words word_of_class(char mark, Rng& rng) {
  switch (mark) {
    case 'A': return any_of_list(kAdjectives, rng);
    case 'V': return any_of_list(kVerbs, rng);
    case 'G': return any_of_list(kGroups, rng);
    default: return any_of_list(kNouns, rng);
  }
}

template <class Draw>
std::string WordSource::unused(const Draw& draw) {
  for (;;) {
    std::string text = draw();
    if (used_.insert(text).second) { return text; }
  }
}

std::string WordSource::word() {
  return unused([this] { return spelled("cvcvcv", rng_); });
}

std::string WordSource::name() {
  std::string text = word();
  text.front() = static_cast<char>(text.front() - 'a' + 'A');
  return text;
}

std::string WordSource::variable() {
  return unused([this] { return spelled("LLLLL", rng_); });
}

std::string WordSource::number() {
  return unused([this] { return spelled("1000000", rng_); });
}

std::string WordSource::uuid() {
  return unused([this] { return spelled("xxxxxxxx-xxxx-4xxx-axxx-xxxxxxxxxxxx", rng_); });
}

std::string WordSource::pair() {
  std::string text(any_of_list(kAdjectives, rng_));
  return text.append("-").append(any_of_list(kNouns, rng_));
}

std::string WordSource::sentence() {
  const Words form = any_of_list(kSentenceForms, rng_);
  std::string text;
  for (std::size_t at = 0; at < form.size(); ++at) {
    text += form[at] == '%' ? word_of_class(form[++at], rng_) : form.substr(at, 1);
  }
  return text;
}

using Texts = std::vector<std::string>;

constexpr std::string_view kNoise =
    "The tide comes in. The tide goes out. A gull flies by. Nothing else happens. So it goes on.";
constexpr std::size_t kSentencesInParagraph = 6;
constexpr std::size_t kWordsInLine = 10;

Rng rng_of(const RulerDraw& draw, std::string_view purpose) {
  TraceHash hash;
  hash.add(purpose);
  hash.add(draw.seed);
  hash.add(draw.sample);
  hash.add(draw.length);
  return Rng(hash.value());
}

/// Inserts the texts in their order, at random depths that do not depend on the haystack's size.
Texts hidden_in(Texts haystack, const Texts& hidden, Rng rng) {
  std::vector<double> depths(hidden.size());
  for (double& depth : depths) { depth = rng.uniform01(); }
  std::ranges::sort(depths);
  const auto places = static_cast<double>(haystack.size() + 1);
  for (std::size_t i = hidden.size(); i-- > 0;) {
    haystack.insert(haystack.begin() + static_cast<std::ptrdiff_t>(depths[i] * places), hidden[i]);
  }
  return haystack;
}

Texts shuffled(Texts texts, Rng rng) {
  const std::size_t count = texts.size();
  return rng.sample(std::move(texts), count);
}

/// Joins the texts by spaces, and by `end` after every `in_line` of them.
std::string in_lines(const Texts& texts, std::size_t in_line, std::string_view end = "\n") {
  std::string joined;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (i > 0) { joined += i % in_line == 0 ? end : " "; }
    joined += texts[i];
  }
  return joined;
}

std::string ruler_prompt(const std::string& instruction, const std::string& text,
                         const std::string& question) {
  return instruction + "\n\n" + text + "\n\n" + question;
}

// --- Needles -----------------------------------------------------------------------------------

/// Writes the sentences of one sample that give a key a value.
class NeedleWriter {
 public:
  NeedleWriter(const NeedleForm& form, Rng rng) : form_(form), words_(rng) {}

  [[nodiscard]] std::string noun() const { return form_.has_uuid_values ? "code" : "number"; }
  /// Returns a key that is not reserved.
  std::string key() {
    for (;;) {
      std::string drawn = form_.has_uuid_keys ? words_.uuid() : words_.pair();
      if (!reserved_.contains(drawn)) { return drawn; }
    }
  }
  std::string reserved_key() { return *reserved_.insert(key()).first; }
  std::string value() { return form_.has_uuid_values ? words_.uuid() : words_.number(); }
  [[nodiscard]] std::string needle(const std::string& key, const std::string& value) const {
    return "A secret " + noun() + " of " + key + " is " + value + ".";
  }
  std::string hay() {
    if (form_.haystack == NeedleForm::Haystack::Noise) { return std::string(kNoise); }
    if (form_.haystack == NeedleForm::Haystack::Essay) { return words_.sentence(); }
    const std::string other = key();
    return needle(other, value());
  }

 private:
  NeedleForm form_;
  WordSource words_;
  std::set<std::string> reserved_;
};

std::string needle_question(const Texts& keys, const std::string& noun, bool has_one_answer) {
  if (has_one_answer) { return "What is the secret " + noun + " of " + keys.front() + "?"; }
  std::string listed = keys.front();
  for (std::size_t i = 1; i < keys.size(); ++i) {
    listed += (i + 1 == keys.size() ? " and " : ", ") + keys[i];
  }
  return "What are all the secret " + noun + "s of " + listed + "?";
}

// --- Questions ---------------------------------------------------------------------------------

struct Valley {
  std::string town;
  std::string river;
  std::string lake;
  Texts paragraphs;  ///< about the town, and about the river
};

Valley draw_valley(WordSource& words) {
  Valley it{words.name(), words.name(), words.name(), {}};
  std::string town = it.town + " is a small town on the banks of the " + it.river + ". ";
  town += "Its people trade mostly with " + words.name() + ". ";
  std::string river = "The " + it.river + " is a river that rises in the hills of ";
  river += words.name() + ". It ends in Lake " + it.lake + ". ";
  it.paragraphs = {town + words.sentence(), river + words.sentence()};
  return it;
}

/// Hides `needed` among `others`, which are cut or extended to `filler` paragraphs.
std::string question_prompt(const Texts& needed, Texts others, const std::string& question,
                            std::size_t filler, WordSource& words, const RulerDraw& draw) {
  while (others.size() < filler) {
    const Valley valley = draw_valley(words);
    others.insert(others.end(), valley.paragraphs.begin(), valley.paragraphs.end());
  }
  others.resize(filler);
  const Texts all = hidden_in(shuffled(std::move(others), rng_of(draw, "order")),
                              shuffled(needed, rng_of(draw, "steps")), rng_of(draw, "depths"));
  return ruler_prompt("Answer the question at the end from these paragraphs, in a few words.",
                      in_lines(all, 1, "\n\n"), question);
}

RulerSample passage_sample(const RulerDraw& draw, std::size_t filler) {
  const RulerPassage& asked = draw.passages[draw.sample % draw.passages.size()];
  std::set<std::string> others;
  for (const RulerPassage& passage : draw.passages) { others.insert(passage.context); }
  others.erase(asked.context);
  WordSource words(rng_of(draw, "passages"));
  return {question_prompt({asked.context},
                          shuffled({others.begin(), others.end()}, rng_of(draw, "others")),
                          folded(asked.question), filler, words, draw),
          asked.answers, false};
}

}  // namespace

RulerSample needle_sample(const NeedleForm& form, const RulerDraw& draw, std::size_t filler) {
  NeedleWriter writer(form, rng_of(draw, "needles"));
  Texts asked;
  Texts answers;
  Texts needles;
  for (std::size_t k = 0; k < form.keys; ++k) {
    const std::string key = writer.reserved_key();
    if (k < form.queries) { asked.push_back(key); }
    for (std::size_t v = 0; v < form.values; ++v) {
      const std::string value = writer.value();
      if (k < form.queries) { answers.push_back(value); }
      needles.push_back(writer.needle(key, value));
    }
  }
  Texts hay(filler);
  for (std::string& text : hay) { text = writer.hay(); }
  const Texts all =
      hidden_in(std::move(hay), shuffled(needles, rng_of(draw, "order")), rng_of(draw, "depths"));
  const bool is_essay = form.haystack == NeedleForm::Haystack::Essay;
  return {ruler_prompt("This text hides secret " + writer.noun() + "s. A question follows it.",
                       is_essay ? in_lines(all, kSentencesInParagraph, "\n\n") : in_lines(all, 1),
                       needle_question(asked, writer.noun(), answers.size() == 1)),
          answers};
}

RulerSample tracking_sample(const RulerDraw& draw, std::size_t filler) {
  constexpr std::size_t kHops = 4;
  WordSource words(rng_of(draw, "tracking"));
  const std::string value = words.number().substr(0, 5);
  Texts names;
  Texts chain;
  for (std::size_t hop = 0; hop <= kHops; ++hop) {
    const std::string source = names.empty() ? value : names.back();
    names.push_back(words.variable());
    chain.push_back("Let " + names.back() + " = " + source + ".");
  }
  const Texts all = hidden_in(Texts(filler, std::string(kNoise)), chain, rng_of(draw, "depths"));
  return {ruler_prompt("This text hides assignments to variables. A question follows it.",
                       in_lines(all, 1),
                       "Which variables get the value " + value +
                           ", directly or through others? Name all of them."),
          names};
}

RulerSample common_words_sample(const RulerDraw& draw, std::size_t filler) {
  constexpr std::size_t kCommonWords = 10;
  const bool is_short = draw.length < 4096;  // RULER's rule, as are the counts
  WordSource words(rng_of(draw, "common"));
  Texts answers;
  Texts all;
  for (std::size_t i = 0; i < kCommonWords; ++i) {
    answers.push_back(words.word());
    all.insert(all.end(), is_short ? 6 : 30, answers.back());
  }
  for (std::size_t i = 0; i < filler; ++i) {
    all.insert(all.end(), is_short ? 1 : 3, words.word());
  }
  all = shuffled(std::move(all), rng_of(draw, "order"));
  for (std::size_t i = 0; i < all.size(); ++i) { all[i].insert(0, std::to_string(i + 1) + ". "); }
  return {ruler_prompt("Some words of this numbered list occur more often than the others.",
                       in_lines(all, kWordsInLine), "Which 10 words are most common in the list?"),
          answers};
}

RulerSample frequent_words_sample(const RulerDraw& draw, std::size_t filler) {
  // With fewer words, the fourth and the fifth could occur equally often.
  constexpr std::size_t kWordsMin = 100;
  constexpr std::size_t kAsked = 3;
  constexpr double kZetaOfTwo = std::numbers::pi * std::numbers::pi / 6;
  const auto first = static_cast<std::size_t>(static_cast<double>(kWordsMin + filler) / kZetaOfTwo);
  WordSource words(rng_of(draw, "frequent"));
  Texts answers;
  Texts all(first, "...");
  for (std::size_t rank = 2; rank * rank <= first; ++rank) {
    all.insert(all.end(), first / (rank * rank), words.word());
    if (answers.size() < kAsked) { answers.push_back(all.back()); }
  }
  return {ruler_prompt("This text consists of invented words and dots. The dots do not count.",
                       in_lines(shuffled(std::move(all), rng_of(draw, "order")), kWordsInLine),
                       "Which 3 words are most frequent in the text?"),
          answers};
}

RulerSample one_step_sample(const RulerDraw& draw, std::size_t filler) {
  if (!draw.passages.empty()) { return passage_sample(draw, filler); }
  WordSource words(rng_of(draw, "one step"));
  const Valley asked = draw_valley(words);
  return {question_prompt({asked.paragraphs.front()}, {},
                          "On which river does " + asked.town + " lie?", filler, words, draw),
          {asked.river},
          false};
}

RulerSample two_step_sample(const RulerDraw& draw, std::size_t filler) {
  WordSource words(rng_of(draw, "two steps"));
  const Valley asked = draw_valley(words);
  const std::string question = "Into which lake does the river of " + asked.town + " flow?";
  return {
      question_prompt(asked.paragraphs, {}, question, filler, words, draw), {asked.lake}, false};
}

}  // namespace murmur::eval
