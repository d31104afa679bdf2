#include "api/backends/tool_call_numbers.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

namespace murmur::openai {
namespace {

std::string chunk_of(const std::string& calls) {
  return R"({"id":"x","choices":[{"index":0,"delta":{"tool_calls":[)" + calls +
         R"(]},"finish_reason":null}]})";
}

/// Returns the numbers of the calls in a chunk, joined.
std::string numbers(ToolCallNumbers& stream, const std::string& calls) {
  const auto chunk = boost::json::parse(stream.apply(chunk_of(calls)));
  std::string found;
  for (const auto& call : chunk.at("choices").at(0).at("delta").at("tool_calls").as_array()) {
    found += std::to_string(call.at("index").to_number<int>());
  }
  return found;
}

TEST(ToolCallNumbers, CallsWithOneIndexAndDifferentIdsAreDifferent) {
  ToolCallNumbers stream;
  EXPECT_EQ(numbers(stream, R"({"index":0,"id":"c1","function":{"name":"on","arguments":""}})"),
            "0");
  EXPECT_EQ(numbers(stream, R"({"index":0,"function":{"arguments":"{}"}})"), "0");
  EXPECT_EQ(numbers(stream, R"({"index":0,"id":"c2","function":{"name":"off","arguments":""}})"),
            "1");
  EXPECT_EQ(numbers(stream, R"({"index":0,"function":{"arguments":"{}"}})"), "1");
  EXPECT_EQ(numbers(stream, R"({"index":0,"id":"c1","function":{"arguments":" "}})"), "0");
}

TEST(ToolCallNumbers, CallsWithoutAnIndexGetOne) {
  ToolCallNumbers stream;
  EXPECT_EQ(numbers(stream, R"({"function":{"name":"on"}},{"function":{"name":"on"}})"), "01");
  EXPECT_EQ(numbers(stream, R"({"function":{"arguments":"{}"}})"), "1");
}

TEST(ToolCallNumbers, EveryAnswerInAChunkIsKept) {
  ToolCallNumbers stream;
  const auto chunk = boost::json::parse(stream.apply(
      R"({"choices":[{"index":0,"delta":{"tool_calls":[{"id":"a"},{"id":"b"}]}},
                     {"index":1,"delta":{"tool_calls":[{"id":"c"}]}},
                     {"index":2,"delta":{"content":"none"}}]})"));
  EXPECT_EQ(chunk.at("choices"),
            boost::json::parse(
                R"([{"index":0,"delta":{"tool_calls":[{"id":"a","index":0},{"id":"b","index":1}]}},
                    {"index":1,"delta":{"tool_calls":[{"id":"c","index":0}]}},
                    {"index":2,"delta":{"content":"none"}}])"));
}

TEST(ToolCallNumbers, CorrectNumbersStayUnchanged) {
  ToolCallNumbers stream;
  for (const std::string& chunk :
       {chunk_of(R"({"id":"a", "index":0})"), chunk_of(R"({"id":"b", "index":1})"),
        chunk_of(R"({"index":0})"), chunk_of(""), std::string(R"({"choices":[]})"),
        std::string("\"tool_calls\"")}) {
    EXPECT_EQ(stream.apply(chunk), chunk);
  }
}

}  // namespace
}  // namespace murmur::openai
