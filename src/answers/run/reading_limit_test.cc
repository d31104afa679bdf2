#include "answers/run/reading_limit.h"

#include <gtest/gtest.h>

#include <memory>

namespace murmur::moa {
namespace {

/// Returns the limit's seconds for each token of a prompt with so many words.
double token_limit_s(const Plan& plan, int words) {
  prompt::Conversation conversation(1);
  for (int i = 0; i < words; ++i) { conversation[0].content += "rent "; }
  Task task;
  task.prompt.conversation = std::make_shared<const prompt::Conversation>(conversation);
  return to_seconds(reading_limit(plan, task)) /
         static_cast<double>(prompt::estimated_tokens(conversation));
}

TEST(ReadingLimit, GivesOnlyDeepTokensMoreTime) {
  EXPECT_NEAR(token_limit_s(Plan(), 300), 0.25, 1e-6);
  EXPECT_GT(token_limit_s(Plan(), 16'000), 0.5);
}

TEST(ReadingLimit, DoesNotLengthenAShortDeadline) {
  Plan hurried;
  hurried.layer_deadline /= 2;
  EXPECT_EQ(token_limit_s(hurried, 16'000), 0);
}

}  // namespace
}  // namespace murmur::moa
