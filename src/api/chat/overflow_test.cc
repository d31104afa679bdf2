#include "api/chat/overflow.h"

#include <gtest/gtest.h>

#include <string>

namespace murmur::openai {
namespace {

std::string overflow_told(ApiFormat api_format, const std::string& message) {
  return in_words_of(api_format, {FailureKind::ContextExceeded, message}).message;
}

TEST(Overflow, BeginsWithTheWordsOfEachApisOwnServer) {
  const std::string own = to_message({7790, 4096});
  EXPECT_TRUE(overflow_told(ApiFormat::Chat, own)
                  .starts_with("This model's maximum context length is 4096 tokens. However, your "
                               "messages resulted in 7790 tokens."));
  EXPECT_TRUE(overflow_told(ApiFormat::Responses, own)
                  .starts_with("Your input exceeds the context window of this model."));
  EXPECT_TRUE(overflow_told(ApiFormat::Messages, own)
                  .starts_with("prompt is too long: 7790 tokens > 4096 maximum"));
  EXPECT_TRUE(overflow_told(ApiFormat::OllamaChat, own)
                  .starts_with("the input length exceeds the context length"));
  EXPECT_EQ(overflow_told(ApiFormat::Native, own), own);
}

TEST(Overflow, OfSeveralModelsNamesTheLargestContext) {
  const std::string all = "a refused (" + to_message({9000, 512}) + "); b refused (" +
                          to_message({8800, 8192}) + "); " + to_message({9000, 4096});
  EXPECT_TRUE(overflow_told(ApiFormat::Messages, all)
                  .starts_with("prompt is too long: 8800 tokens > 8192 maximum"));
}

TEST(Overflow, WithoutNumbersStillHasTheWordsAndItsReason) {
  EXPECT_EQ(overflow_told(ApiFormat::Messages, "no room"), "prompt is too long (no room)");
}

TEST(Overflow, LeavesOtherFailuresAlone) {
  EXPECT_EQ(in_words_of(ApiFormat::Chat, {FailureKind::QueueFull, "full"}).message, "full");
}

}  // namespace
}  // namespace murmur::openai
