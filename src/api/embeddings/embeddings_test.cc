#include "api/embeddings/embeddings.h"

#include <gtest/gtest.h>

#include <boost/json.hpp>

namespace murmur::openai {
namespace {

namespace json = boost::json;

constexpr std::string_view kAnswer =
    R"({"model":"tiny","data":[{"embedding":[0.48,0.64,0.6],"index":0},)"
    R"({"embedding":[0,0.6,0.8],"index":1}],"usage":{"prompt_tokens":5}})";

std::string answer_to(std::string_view request, std::string_view answer = kAnswer) {
  const auto sized = with_dimensions(request, std::string(answer));
  return sized ? *sized : sized.error().message.text();
}

TEST(EmbeddingSize, KeepsTheFirstNumbersAndTheLength) {
  const json::value said = json::parse(answer_to(R"({"input":["a","b"],"dimensions":2})"));
  const json::value& first = said.at("data").at(0).at("embedding");
  ASSERT_EQ(first.as_array().size(), 2U);
  EXPECT_NEAR(first.at(0).to_number<double>(), 0.6, 1e-6);
  EXPECT_NEAR(first.at(1).to_number<double>(), 0.8, 1e-6);
  EXPECT_EQ(said.at("data").at(1).at("embedding").as_array().size(), 2U);
  EXPECT_EQ(said.at("data").at(1).at("index"), 1);
  EXPECT_EQ(said.at("usage").at("prompt_tokens"), 5);
}

TEST(EmbeddingSize, KeepsBase64) {
  // struct.pack("<3f", 0.48, 0.64, 0.6), and "<2f" of 0.6, 0.8
  const json::value said = json::parse(
      answer_to(R"({"dimensions":2})", R"({"data":[{"embedding":"j8L1PgrXIz+amRk/"}]})"));
  EXPECT_EQ(said.at("data").at(0).at("embedding"), "mpkZP83MTD8=");
}

TEST(EmbeddingSize, ChangesNothingWithoutDimensions) {
  EXPECT_EQ(answer_to(R"({"input":"dimensions"})"), kAnswer);
  EXPECT_EQ(answer_to(R"({"input":"a","dimensions":null})"), kAnswer);
}

TEST(EmbeddingSize, RefusesMoreDimensionsThanTheModelHas) {
  EXPECT_EQ(answer_to(R"({"dimensions":4})"),
            "dimensions: must be at most 3, as many as the model has");
  EXPECT_EQ(answer_to(R"({"dimensions":0})"),
            "dimensions: must be a whole number from 1 to 4294967295");
}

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
