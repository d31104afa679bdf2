#include "api/chat/token_odds.h"

#include <gtest/gtest.h>

namespace murmur::openai {
namespace {

std::vector<prompt::TokenOdds> odds_in(const std::string& logprobs) {
  const auto chunk =
      parse_chunk(R"({"choices":[{"delta":{"content":"Yes"},"logprobs":)" + logprobs + "}]}");
  EXPECT_TRUE(chunk && chunk->text == "Yes") << logprobs;
  return chunk ? chunk->odds : std::vector<prompt::TokenOdds>();
}

TEST(TokenOdds, AreThoseOfTheFirstTokenWithTheMostProbableFirst) {
  const auto odds = odds_in(R"({"content":[{"token":"Yes","logprob":-2,"top_logprobs":[
      {"token":"Yes","logprob":-2},{"token":"No","logprob":-0.5}]},{"token":".","logprob":0}]})");
  ASSERT_EQ(odds.size(), 2U);
  EXPECT_EQ(odds[0].token, "No");
  EXPECT_NEAR(odds[0].probability, 0.6065, 1e-4);
  EXPECT_NEAR(odds[1].probability, 0.1353, 1e-4);
}

TEST(TokenOdds, AreTheWrittenTokensIfTheServerListsNoOthers) {
  const auto odds = odds_in(R"({"content":[{"token":"Yes","logprob":0.001,"top_logprobs":[]}]})");
  ASSERT_EQ(odds.size(), 1U);
  EXPECT_EQ(odds[0].token, "Yes");
  EXPECT_EQ(odds[0].probability, 1);
}

TEST(TokenOdds, InAnotherFormDoNotSpoilTheText) {
  for (const char* logprobs :
       {"null", "7", "[]", R"({"content":[]})", R"({"content":[3]})",
        R"({"content":[{"token":"Yes","logprob":null,"top_logprobs":1}]})"}) {
    EXPECT_TRUE(odds_in(logprobs).empty()) << logprobs;
  }
}

TEST(TokenOdds, SurviveAChunkUpToTheirLimit) {
  prompt::Delta delta{.text = "Yes", .odds = {{"never", 0}, {"Yes", 0.5}}};
  delta.odds.resize(prompt::kOddsMax + 5, {"other", 0.01});
  const auto chunk = parse_chunk(odds_chunk({}, delta));
  ASSERT_TRUE(chunk);
  ASSERT_EQ(chunk->odds.size(), prompt::kOddsMax);
  EXPECT_EQ(chunk->odds.front().token, "Yes");
  EXPECT_NEAR(chunk->odds.front().probability, 0.5, 1e-6);
  EXPECT_EQ(chunk->odds.back().token, "other");
}

}  // namespace
}  // namespace murmur::openai
