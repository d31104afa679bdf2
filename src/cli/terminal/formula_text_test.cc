#include "cli/terminal/formula_text.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

#include "base/rng.h"
#include "cli/terminal/layout.h"

namespace murmur::cli {
namespace {

std::string shown(std::string_view text) {
  FormulaText formulas;
  std::string out;
  for (const char c : text) { out += formulas.add(std::string_view(&c, 1)); }  // as it streams
  return out + formulas.finish();
}

TEST(FormulaText, ShowsWhatModelsWriteForSums) {
  EXPECT_EQ(shown(R"(So \( 17 \times 24 = 408 \).)"), "So 17 × 24 = 408.");
  EXPECT_EQ(shown("It is\n\\[\n\\boxed{408}\n\\]\n"), "It is\n408\n");
  EXPECT_EQ(shown(R"(\(\frac{1}{2} + \dfrac{a + b}{\sqrt{c}}\))"), "1/2 + (a + b)/√c");
  EXPECT_EQ(shown(R"(\(x^2 \leq 5\text{ km}\,(50\%)\))"), "x² ≤ 5 km (50%)");
}

TEST(FormulaText, LeavesEverythingElse) {
  for (const char* text :
       {R"(C:\times\new)", R"(`\(a\)` and ```\[b\]```)", R"(\(a)", "a \\", R"(5 \ 3)"}) {
    EXPECT_EQ(shown(text), text);
  }
  EXPECT_EQ(shown(R"(\(\foo{a}\))"), R"(\foo{a})");
  const std::string endless = "\\(" + std::string(5000, 'a');
  EXPECT_EQ(shown(endless), endless);
}

/// Pieces of answers, and how each must be shown.
const std::vector<std::pair<std::string, std::string>> kAnswerPieces{
    {R"(\(\binom{5}{2}\))", R"(\binom{5}{2})"},
    {R"(\(0.\overline{3}\))", R"(0.\overline{3})"},
    {R"(\(\cancel{3}4\))", R"(\cancel{3}4)"},
    {R"(\(\sqrt[3]{8} + \sqrt{2}3\))", R"(\sqrt[3]{8} + √2 3)"},
    {R"(\(2^{n+1} a_{i-1} 2^30 x^{2} 10^{12}\))", "2^(n+1) a_(i-1) 2^30 x² 10^12"},
    {R"(\(2\frac{1}{2}\))", "2 1/2"},
    {R"(\(6 \div \frac{1}{2}\))", "6 ÷ (1/2)"},
    {R"(\(\frac{1}{2}x + \frac{1}{2x} = \frac 1 2\))", "(1/2)x + 1/(2x) = 1/2"},
    {R"(\(\frac{6}{2\times3}\))", "6/(2×3)"},
    {R"(\(90^\circ, f \circ g\))", "90°, f ∘ g"},
    {"```\necho `\nsed 's/\\(a\\)//'\n```", ""},
    {R"(``\(a\)``)", ""},
    {"408.", ""},
    {"2*3*4 = 24", ""},
    {"$a=$b", ""},
    {"Use the <div> tag", ""},
    {"- [x] ![a cat](cat.png)", ""},
    {R"(\\nas\home)", ""},
    {"長*寬*高", ""},
};

TEST(FormulaText, ShowsEveryPieceOfARandomAnswerInOrder) {
  const auto unspaced = [](std::string text) {
    std::erase_if(text, [](char c) { return c == ' ' || c == '\n'; });
    return text;
  };
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    Rng rng(seed);
    std::string written;
    std::string expected;
    for (const auto& [piece, plain] : rng.sample(kAnswerPieces, 8)) {
      const char* const gap = rng.below(2) == 0 ? " " : "\n";
      written += piece + gap;
      expected += (plain.empty() ? piece : plain) + gap;
    }
    ASSERT_EQ(shown(written), expected) << "seed " << seed;
    WordWrap wrap;
    const std::size_t columns = 5 + rng.below(80);
    const std::string wrapped = wrap.add(expected, columns);
    ASSERT_EQ(unspaced(wrapped + wrap.finish(columns)), unspaced(expected)) << "seed " << seed;
  }
}

TEST(FormulaText, SurvivesUnbalancedBraces) {
  EXPECT_EQ(plain_formula("a} b {c"), "a b c");
  EXPECT_EQ(plain_formula("\\frac"), "/");
  const std::string deep(1000, '{');
  EXPECT_EQ(plain_formula(deep), "");
}

}  // namespace
}  // namespace murmur::cli
