#include "engine/prompt_fitting.h"

#include <gtest/gtest.h>

#include <numeric>

namespace murmur::engine {
namespace {

TEST(TokenCut, KeepsTheTextOfTheFirstTokens) {
  const std::vector<std::string> pieces = {"Scat", "tering", " of", " light"};
  EXPECT_EQ(cut_at_token("Scattering of light", pieces, 3), "Scattering of");
  EXPECT_EQ(cut_at_token("Scattering of light", pieces, 0), "");
  EXPECT_EQ(cut_at_token("Scattering of light", pieces, 4), "Scattering of light");
  EXPECT_EQ(cut_at_token("Scattering of light", pieces, 99), "Scattering of light");
}

TEST(TokenCut, IgnoresASpaceThatATokenizerAddsInFront) {
  EXPECT_EQ(cut_at_token("hello you", {" he", "llo", " you"}, 2), "hello");
}

TEST(TokenCut, NeverSplitsACharacterOfSeveralTokens) {
  const std::vector<std::string> pieces = {"a", "\xf0", "\x9f", "\x98", "\x80"};
  EXPECT_EQ(cut_at_token("a\xf0\x9f\x98\x80", pieces, 3), "a");
}

TEST(TokenCut, CutsInProportionIfTheTokensAreAnotherText) {
  EXPECT_EQ(cut_at_token("HELLO YOU!", {"hello", " you", "!", "?"}, 2), "HELLO");
  EXPECT_EQ(cut_at_token("\xc3\xa9\xc3\xa9", {"", "e", "", "e"}, 3), "\xc3\xa9");
}

TEST(EqualParts, JoinToTheTextAndDifferByOneByteAtMost) {
  const std::string text = "eleven byte";
  for (std::size_t count = 1; count <= text.size(); ++count) {
    const auto parts = equal_parts(text, count);
    EXPECT_EQ(parts.size(), count);
    EXPECT_EQ(std::accumulate(parts.begin(), parts.end(), std::string()), text);
    for (const std::string& part : parts) {
      EXPECT_GE(part.size(), text.size() / count);
      EXPECT_LE(part.size(), text.size() / count + 1);
    }
  }
}

}  // namespace
}  // namespace murmur::engine
