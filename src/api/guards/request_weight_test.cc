#include "api/guards/request_weight.h"

#include <gtest/gtest.h>

#include <string>

#include "api/chat/chat_request.h"

namespace murmur::openai {
namespace {

std::size_t weight(std::string_view body, ApiFormat api_format = ApiFormat::Text) {
  const auto head = RequestBody(body).head(api_format);
  EXPECT_TRUE(head.has_value()) << head.error().message;
  return head->generations;
}

/// Returns a list of `count` equal entries.
std::string array_of(std::size_t count, std::string_view entry) {
  std::string list = "[";
  for (std::size_t i = 0; i < count; ++i) { list.append(i == 0 ? "" : ",").append(entry); }
  return list + "]";
}

std::string texts(std::size_t count, std::size_t bytes) {
  return R"({"input":)" + array_of(count, '"' + std::string(bytes, 'x') + '"') + "}";
}

TEST(RequestWeight, EachPromptOfAListIsAGeneration) {
  EXPECT_EQ(weight(R"({"prompt":"a"})"), 1U);
  EXPECT_EQ(weight(R"({"prompt":["a","b","c"]})"), 3U);
  EXPECT_EQ(weight(R"({"prompt":[[1,2],[3]]})", ApiFormat::Native), 2U);
  EXPECT_EQ(weight(R"({"prompt":)" + array_of(60'000, R"("a")") + "}"), 60'000U);
  EXPECT_EQ(weight(R"({"prompt":[]})"), 1U);
}

TEST(RequestWeight, AListOfTokensIsOnePrompt) {
  EXPECT_EQ(weight(R"({"prompt":[1,2,3]})"), 1U);
  EXPECT_EQ(weight(R"({"prompt":["a",2,"b"]})"), 1U);
}

TEST(RequestWeight, EachAnswerIsAGenerationToo) {
  EXPECT_EQ(weight(R"({"messages":[],"n":4})", ApiFormat::Chat), 4U);
  EXPECT_EQ(weight(R"({"prompt":["a","b"],"n_cmpl":4})", ApiFormat::Native), 8U);
  EXPECT_EQ(weight(R"({"n":-1})", ApiFormat::Chat), 1U);
  EXPECT_EQ(weight(R"({"n":1e300})", ApiFormat::Chat), 1'000'000U);
}

TEST(RequestWeight, AConversationOfAnyLengthIsOneGeneration) {
  EXPECT_EQ(weight(R"({"input":[{"role":"user"},{"role":"user"}]})", ApiFormat::Responses), 1U);
}

TEST(RequestWeight, TextsToEmbedCountByBytesAndByNumber) {
  constexpr std::size_t kQueue = 64;  // the node's default
  EXPECT_EQ(weight(texts(1, 100), ApiFormat::Whole), 1U);
  EXPECT_EQ(weight(texts(300, 200), ApiFormat::Whole), 5U);
  // The maximum of OpenAI's clients.
  EXPECT_LE(weight(texts(2'048, 2'000), ApiFormat::Whole), kQueue);
  EXPECT_GT(weight(texts(100'000, 1), ApiFormat::Whole), kQueue);
}

TEST(RequestWeight, AnEmptyListOfTextsIsRefusedByItsName) {
  const auto head = RequestBody(R"({"input":[]})").head(ApiFormat::Whole);
  ASSERT_FALSE(head.has_value());
  EXPECT_EQ(head.error().message, "input: must have at least one text");
}

}  // namespace
}  // namespace murmur::openai
