#include "answers/prompt/token_estimate.h"

#include <gtest/gtest.h>

namespace murmur::prompt {
namespace {

TEST(TokenEstimate, DependsOnTheScriptAndNotOnBytes) {
  EXPECT_EQ(estimated_tokens("the quince trees"), 4U);
  EXPECT_EQ(estimated_tokens("2026-12-24"), 5U);
  EXPECT_EQ(estimated_tokens("дерево"), 3U);
  EXPECT_EQ(estimated_tokens("台灣最高的山"), 6U);
  EXPECT_EQ(estimated_tokens(""), 0U);
}

TEST(TokenEstimate, OfAConversationIncludesTheTemplate) {
  const Conversation chat{{Role::User, "台灣"}, {Role::Assistant, ""}};
  EXPECT_EQ(estimated_tokens(chat), 2 + 2 * kTokensAroundMessage);
}

}  // namespace
}  // namespace murmur::prompt
