#include "api/embeddings/long_embeddings.h"

#include <gtest/gtest.h>

#include <boost/json.hpp>

namespace murmur::openai {
namespace {

namespace json = boost::json;

constexpr std::string_view kTooLong =
    R"x({"error":{"code":500,"message":"input (5 tokens) is too large to process. increase the )x"
    R"x(physical batch size (current batch size: 2)","type":"server_error"}})x";

/// Simulates a server with a batch of 2 tokens; returns the client's response.
json::value embed(LongEmbeddings work) {
  while (!work.done()) {
    EXPECT_EQ(work.take_tokens(R"({"tokens":[10,11,12,13,14]})"), 5U);
    const json::value wanted = json::parse(work.vectors_wanted());
    EXPECT_EQ(wanted.at("input"), json::parse("[[10],[11,12],[13,14]]"));
    EXPECT_TRUE(work.take_vectors(
        R"({"model":"tiny","data":[{"embedding":[3,0]},{"embedding":[0,4]},{"embedding":[0,0]}]})"));
  }
  return json::parse(work.response());
}

TEST(LongEmbeddings, IsForTextsThatAreTooLongForTheServer) {
  EXPECT_TRUE(LongEmbeddings::after(R"({"input":"x"})", kTooLong));
  EXPECT_FALSE(LongEmbeddings::after(R"({"input":"x"})", R"({"error":{"message":"no"}})"));
  EXPECT_FALSE(LongEmbeddings::after(R"({"content":"x"})", kTooLong));
}

TEST(LongEmbeddings, TakesTheMeanOfPartsThatFit) {
  const auto work = LongEmbeddings::after(R"({"input":"a long text"})", kTooLong);
  EXPECT_EQ(json::parse(work->tokens_wanted()).at("content"), "a long text");
  const json::value said = embed(*work);
  EXPECT_EQ(said.at("model"), "tiny");
  EXPECT_EQ(said.at("usage").at("prompt_tokens"), 5);
  const json::value& vector = said.at("data").at(0).at("embedding");
  EXPECT_NEAR(vector.at(0).to_number<double>(), 0.6, 1e-6);
  EXPECT_NEAR(vector.at(1).to_number<double>(), 0.8, 1e-6);
}

TEST(LongEmbeddings, AnswersAListInItsOrder) {
  const auto work = LongEmbeddings::after(R"({"input":["a",[7,8],"c"]})", kTooLong);
  const json::value said = embed(*work);
  ASSERT_EQ(said.at("data").as_array().size(), 3U);
  EXPECT_EQ(said.at("data").at(2).at("index"), 2);
  EXPECT_EQ(said.at("usage").at("total_tokens"), 15);
}

TEST(LongEmbeddings, AListOfTokensIsOneText) {
  const auto work = LongEmbeddings::after(R"({"input":[7,8,9]})", kTooLong);
  EXPECT_EQ(json::parse(work->tokens_wanted()).at("content"), json::parse("[7,8,9]"));
}

TEST(LongEmbeddings, WritesBase64OnRequest) {
  const auto work = LongEmbeddings::after(R"({"input":"x","encoding_format":"base64"})", kTooLong);
  // struct.pack("<2f", 0.6, 0.8)
  EXPECT_EQ(embed(*work).at("data").at(0).at("embedding"), "mpkZP83MTD8=");
}

TEST(LongEmbeddings, ReportsAnInvalidAnswer) {
  auto work = LongEmbeddings::after(R"({"input":"x"})", kTooLong);
  EXPECT_FALSE(work->take_tokens(R"({"tokens":[]})"));
  EXPECT_FALSE(work->take_vectors(R"({"data":[]})"));
  EXPECT_FALSE(work->take_vectors("no JSON"));
}

TEST(LongEmbeddings, CutsATextToTheContextOnlyIfAskedTo) {
  constexpr std::string_view kTokens = R"({"tokens":[10,11,12,13,14]})";
  EXPECT_EQ(LongEmbeddings::after(R"({"input":"x"})", kTooLong)->take_tokens(kTokens, 4), 5U);
  auto work = LongEmbeddings::after(R"({"input":"x","truncate":true})", kTooLong);
  EXPECT_EQ(work->take_tokens(kTokens, 4), 3U);
  EXPECT_EQ(json::parse(work->vectors_wanted()).at("input"), json::parse("[[10],[11,14]]"));
  constexpr std::string_view kFull =
      "request (5 tokens) exceeds the available context size (4 tokens)";
  EXPECT_TRUE(LongEmbeddings::after(R"({"input":"x","truncate":true})", kFull));
  EXPECT_FALSE(LongEmbeddings::after(R"({"input":"x"})", kFull));
}

}  // namespace
}  // namespace murmur::openai
