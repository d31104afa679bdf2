#include "api/calls/forced_call.h"

#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <boost/json/parse.hpp>
#include <string>


namespace murmur::calls {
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

TEST(ForcedCall, AToolWithoutPropertiesTakesNoArgumentsUnlessItSaysSo) {
  const auto takes_more = [](const std::string& parameters) {
    const auto forced = ForcedCall::demanded_by(
        R"({"tool_choice":"required","tools":[{"function":{"name":"stop","parameters":)" +
        parameters + "}}]}");
    return forced.value().request().find(R"("additionalProperties":false)") == std::string::npos;
  };
  EXPECT_FALSE(takes_more(R"({"type":"object","properties":{}})"));
  EXPECT_TRUE(takes_more(R"({"properties":{},"additionalProperties":true})"));
  EXPECT_TRUE(takes_more(R"({"type":"object"})"));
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

constexpr std::string_view kTools = R"([{"type":"function","function":{"name":"add"}},)"
                                    R"({"type":"function","function":{"name":"stop"}}])";

std::string request_with(std::string_view choice, std::string_view tools = kTools) {
  return R"({"messages":[],"tools":)" + std::string(tools) + R"(,"tool_choice":)" +
         std::string(choice) + "}";
}

/// Returns the names of the tools that may be called.
std::string demanded_by(std::string_view choice) {
  const std::string body = request_with(choice);
  JsonReader reader(body, {});
  std::string names;
  for (const Field& tool : demanded_tools(reader.root())) {
    names.append(*tool["function"]["name"].text()).append(";");
  }
  EXPECT_FALSE(reader.problem());
  return names;
}

std::string choice_error(const std::string& body) {
  JsonReader reader(body, {});
  std::ignore = demanded_tools(reader.root());
  return reader.problem() ? reader.problem()->message : "taken";
}

TEST(ToolChoice, DemandsACallInThreeForms) {
  EXPECT_EQ(demanded_by(R"("required")"), "add;stop;");
  EXPECT_EQ(demanded_by(R"({"type":"function","function":{"name":"stop"}})"), "stop;");
  EXPECT_EQ(demanded_by(R"({"type":"allowed_tools","allowed_tools":{"mode":"required","tools":)"
                        R"([{"type":"function","function":{"name":"add"}}]}})"),
            "add;");
}

TEST(ToolChoice, LeavesTheRestToTheModel) {
  for (const std::string_view choice :
       {R"("auto")", R"("none")", "null", R"({"type":"auto"})",
        R"({"type":"allowed_tools","allowed_tools":{"mode":"auto","tools":[]}})"}) {
    EXPECT_EQ(demanded_by(choice), "") << choice;
  }
}

TEST(ToolChoice, ADemandForAMissingToolIsRefused) {
  constexpr std::string_view kNone =
      "tool_choice: requires a call, but tools has no matching function";
  const std::string unknown = request_with(R"({"type":"function","function":{"name":"sub"}})");
  EXPECT_EQ(choice_error(unknown), kNone);
  EXPECT_EQ(choice_error(request_with(R"("required")", "[]")), kNone);
  EXPECT_EQ(choice_error(R"({"messages":[],"tool_choice":"required"})"), kNone);
  EXPECT_EQ(choice_error(request_with(R"("required")")), "taken");
}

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
}  // namespace murmur::calls
