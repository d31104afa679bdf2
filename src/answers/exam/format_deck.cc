#include "answers/exam/grading.h"
#include "answers/exam/shapes.h"

namespace murmur::moa::exam {
namespace {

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

}  // namespace murmur::moa::exam
