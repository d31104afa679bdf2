#include <array>

#include "answers/exam/grading.h"
#include "answers/exam/shapes.h"

namespace murmur::moa::exam {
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

}  // namespace murmur::moa::exam
