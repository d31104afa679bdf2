#include "api/backends/forced_call.h"

#include <gtest/gtest.h>

#include <boost/json.hpp>

namespace murmur::openai {
namespace {

namespace json = boost::json;

constexpr std::string_view kAdd =
    R"({"type":"function","function":{"name":"add","parameters":{"type":"object","properties":)"
    R"({"a":{"$ref":"#/$defs/N"}},"$defs":{"N":{"type":"integer"}}}}})";
constexpr std::string_view kStop = R"({"type":"function","function":{"name":"stop"}})";

std::string request(std::string_view choice, std::string_view more = "") {
  return R"({"messages":[],"tools":[)" + std::string(kAdd) + "," + std::string(kStop) +
         R"(],"tool_choice":)" + std::string(choice) + std::string(more) + "}";
}

json::value schema_for(std::string_view choice) {
  const auto forced = ForcedCall::demanded_by(request(choice));
  const json::value sent = json::parse(forced.value().request());
  return sent.at("response_format").at("json_schema").at("schema");
}

std::string chunk(std::string_view content, std::uint32_t index = 0) {
  return R"({"id":"c1","choices":[{"index":)" + std::to_string(index) +
         R"(,"finish_reason":null,"delta":{"content":)" + json::serialize(json::string(content)) +
         "}}]}";
}

TEST(ForcedCall, IsDemandedOnlyByToolChoice) {
  EXPECT_FALSE(ForcedCall::demanded_by(request(R"("auto")")));
  EXPECT_FALSE(ForcedCall::demanded_by(request(R"("none")")));
  EXPECT_FALSE(ForcedCall::demanded_by(R"({"messages":[],"tool_choice":"required"})"));
  EXPECT_FALSE(ForcedCall::demanded_by(request(R"({"function":{"name":"unknown"}})")));
  EXPECT_TRUE(ForcedCall::demanded_by(request(R"("required")")));
}

TEST(ForcedCall, RequestsACallOfAnyToolByItsSchema) {
  const json::value schema = schema_for(R"("required")");
  const json::array& calls = schema.at("anyOf").as_array();
  ASSERT_EQ(calls.size(), 2U);
  EXPECT_EQ(calls[0].at("properties").at("name").at("const"), "add");
  EXPECT_EQ(calls[1].at("properties").at("name").at("const"), "stop");
  EXPECT_EQ(calls[1].at("required"), (json::array{"name", "arguments"}));
}

TEST(ForcedCall, KeepsTheReferencesOfParametersIntact) {
  const json::value one = schema_for(R"({"type":"function","function":{"name":"add"}})");
  const json::value& parameters = one.at("properties").at("arguments");
  EXPECT_EQ(parameters.at("properties").at("a").at("$ref"), "#/properties/arguments/$defs/N");
  const json::value any = schema_for(R"("required")");
  EXPECT_EQ(any.at_pointer("/anyOf/0/properties/arguments/properties/a/$ref"),
            "#/anyOf/0/properties/arguments/$defs/N");
}

TEST(ForcedCall, AllowsTheModelNoOtherForm) {
  const auto forced = ForcedCall::demanded_by(
      request(R"("required")", R"(,"response_format":{"type":"text"},"grammar":"x","seed":1.0)"));
  const std::string& sent = forced.value().request();
  EXPECT_EQ(json::parse(sent).at("tool_choice"), "none");
  EXPECT_EQ(sent.find(R"("type":"text")"), sent.npos);
  EXPECT_EQ(sent.find("grammar"), sent.npos);
  EXPECT_NE(sent.find(R"("seed":1.0)"), sent.npos) << "all else stays as it is";
}

TEST(ForcedCall, ConvertsTheJsonIntoACallHoweverItIsSplit) {
  const std::string text = R"({ "name" : "add", "arguments": {"a": 1, "s": "}\"{", "l": [{}]} } )";
  const std::string arguments = R"({"a": 1, "s": "}\"{", "l": [{}]})";
  for (std::size_t size = 1; size <= text.size(); ++size) {
    auto forced = ForcedCall::demanded_by(request(R"("required")"));
    std::string heads;
    std::string grown;
    for (std::size_t at = 0; at < text.size(); at += size) {
      const json::value said = json::parse(forced->translate(chunk(text.substr(at, size))));
      const json::object& delta = said.at("choices").at(0).at("delta").as_object();
      EXPECT_FALSE(delta.contains("content"));
      if (!delta.contains("tool_calls")) { continue; }
      const json::object& call = delta.at("tool_calls").at(0).as_object();
      EXPECT_EQ(call.at("index"), 0);
      const json::object& function = call.at("function").as_object();
      if (call.contains("id")) {
        heads += json::serialize(call.at("id")) + json::serialize(function.at("name"));
      }
      grown += function.at("arguments").as_string();
    }
    EXPECT_EQ(heads, R"("call_c1_0""add")") << size;
    EXPECT_EQ(grown, arguments) << size;
  }
}

TEST(ForcedCall, EndsWithToolCallsUnlessItWasCut) {
  constexpr std::string_view kEnd =
      R"({"choices":[{"index":0,"finish_reason":"stop","delta":{}}],"timings":{"predicted_ms":1}})";
  auto forced = ForcedCall::demanded_by(request(R"("required")"));
  forced->translate(chunk(R"({"name":"stop","arguments":{)"));
  EXPECT_EQ(json::parse(forced->translate(kEnd)).at_pointer("/choices/0/finish_reason"), "stop");
  forced->translate(chunk("}}"));
  const json::value end = json::parse(forced->translate(kEnd));
  EXPECT_EQ(end.at_pointer("/choices/0/finish_reason"), "tool_calls");
  EXPECT_EQ(end.at_pointer("/timings/predicted_ms"), 1);
}

TEST(ForcedCall, KeepsSeveralAnswersSeparate) {
  auto forced = ForcedCall::demanded_by(request(R"("required")"));
  forced->translate(chunk(R"({"name":"add",)", 0));
  forced->translate(chunk(R"({"name":"stop",)", 1));
  const json::value first = json::parse(forced->translate(chunk(R"("arguments":{}})", 0)));
  const json::value second = json::parse(forced->translate(chunk(R"("arguments":{}})", 1)));
  const std::string_view call = "/choices/0/delta/tool_calls/0/function/name";
  EXPECT_EQ(first.at_pointer(call), "add");
  EXPECT_EQ(second.at_pointer(call), "stop");
}

TEST(ForcedCall, PassesOnOtherEventsUnchanged) {
  auto forced = ForcedCall::demanded_by(request(R"("required")"));
  for (const std::string_view other : {"[DONE]", R"({"error":{"message":"x"}})",
                                       R"({"choices":[],"usage":{"prompt_tokens":3}})"}) {
    EXPECT_EQ(forced->translate(other), other);
  }
}

}  // namespace
}  // namespace murmur::openai
