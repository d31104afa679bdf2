#include "lab/eval/ruler/words.h"

#include <array>
#include <string_view>

namespace murmur::eval {
namespace {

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

}  // namespace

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

}  // namespace murmur::eval
