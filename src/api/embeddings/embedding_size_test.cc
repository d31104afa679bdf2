#include "api/embeddings/embedding_size.h"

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

}  // namespace
}  // namespace murmur::openai
