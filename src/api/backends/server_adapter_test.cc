#include "api/backends/server_adapter.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "api/streams/stream_assembler.h"

namespace murmur::openai {
namespace {

namespace json = boost::json;

class ServerAdapterTest : public ::testing::Test {
 protected:
  Result<PlainRequest, Failure> adapt(ServerKind kind, const std::string& body,
                                      ApiFormat api_format = ApiFormat::Chat) {
    return adapter_.adapt({body, api_format}, {kind}, {.id = "7", .now_s = 9});
  }

  /// Returns the whole answer that these events of the server make.
  json::value answer_of(std::initializer_list<std::string_view> events) {
    StreamAssembler assembler;
    for (const std::string_view event : events) {
      for (const std::string& chunk : adapter_.events_of(event)) { assembler.add(chunk).value(); }
    }
    return json::parse(assembler.finish(nullptr));
  }

  ServerAdapter adapter_;
};

TEST_F(ServerAdapterTest, OllamaIsAskedInItsOwnApi) {
  const auto request = adapt(ServerKind::Ollama, R"({"model":"m","top_k":3,"stop":"END",
      "max_completion_tokens":2,"think":false,"response_format":{"type":"json_object"},"messages":[
      {"role":"developer","content":"Be brief."},
      {"role":"user","content":[{"type":"text","text":"Who?"},
        {"type":"image_url","image_url":{"url":"data:image/png;base64,AA=="}}]},
      {"role":"assistant","content":null,"reasoning_content":"hm","tool_calls":[
        {"id":"t","function":{"name":"look","arguments":"{\"at\":1}"}}]},
      {"role":"tool","tool_call_id":"t","content":"a cat"}]})");
  EXPECT_EQ(request->path, "/api/chat");
  EXPECT_EQ(json::parse(request->body), json::parse(R"({"model":"m","messages":[
      {"role":"system","content":"Be brief."},
      {"role":"user","content":"Who?","images":["AA=="]},
      {"role":"assistant","content":"","thinking":"hm","tool_calls":[
        {"id":"t","function":{"name":"look","arguments":{"at":1}}}]},
      {"role":"tool","content":"a cat","tool_call_id":"t","tool_name":"look"}],
      "options":{"temperature":1,"top_p":1,"top_k":3,"num_predict":2,"stop":["END"]},
      "format":"json","think":false,"stream":true,"truncate":false,"shift":false})"));
}

TEST_F(ServerAdapterTest, APartThatOllamaCannotReadIsRefusedByName) {
  const auto request =
      adapt(ServerKind::Ollama, R"({"messages":[{"role":"user","content":[{"type":"file"}]}]})");
  EXPECT_TRUE(request.error().message.starts_with("messages[0].content[0].type: "));
}

TEST_F(ServerAdapterTest, OllamasLinesBecomeAChatCompletion) {
  ASSERT_TRUE(adapt(ServerKind::Ollama, R"({"messages":[]})"));
  const json::value answer = answer_of(
      {R"({"model":"m","message":{"content":"","thinking":"hm"},"done":false})",
       R"({"message":{"content":"Hi"},"logprobs":[{"token":"Hi","logprob":-1}],"done":false})",
       R"({"message":{"tool_calls":[{"function":{"name":"add","arguments":{"a":4}}}]}})",
       R"({"done":true,"done_reason":"stop","prompt_eval_count":5,"eval_count":3})"});
  EXPECT_EQ(answer.at("id"), "chatcmpl-7");
  EXPECT_EQ(answer.at("usage").at("total_tokens"), 8);
  EXPECT_EQ(answer.at("choices").at(0), json::parse(R"({"index":0,"finish_reason":"tool_calls",
      "logprobs":{"content":[{"token":"Hi","logprob":-1}],"refusal":null},
      "message":{"role":"assistant","content":"Hi","reasoning_content":"hm","refusal":null,
        "tool_calls":[{"id":"call_7_0","type":"function",
                       "function":{"name":"add","arguments":"{\"a\":4}"}}]}})"));
}

TEST_F(ServerAdapterTest, OllamasErrorsGetOpenAisForm) {
  ASSERT_TRUE(adapt(ServerKind::Ollama, R"({"prompt":"x"})", ApiFormat::Text));
  constexpr std::string_view kError = R"({"error":"no memory"})";
  for (const std::string& body :
       {adapter_.refusal_of(std::string(kError), 500), adapter_.events_of(kError).at(0)}) {
    EXPECT_EQ(json::parse(body).at("error").at("message"), "no memory");
  }
}

TEST_F(ServerAdapterTest, OnlyTheFirstCallPassesIfTheServerIgnoresParallelToolCalls) {
  const auto calls_in_answer = [&](const std::string& body) {
    EXPECT_TRUE(adapt(ServerKind::LmStudio, body));
    const json::value answer = answer_of(
        {R"({"choices":[{"delta":{"tool_calls":[{"index":0,"id":"a","function":{"name":"f"}}]}}]})",
         R"({"choices":[{"delta":{"tool_calls":[{"index":0,"function":{"arguments":"{}"}},
                                                {"index":1,"id":"b","function":{"name":"g"}}]}}]})",
         R"({"choices":[{"delta":{"tool_calls":[{"index":1,"function":{"arguments":"{}"}}]}}]})"});
    return answer.at("choices").at(0).at("message").at("tool_calls").as_array();
  };
  EXPECT_EQ(calls_in_answer("{}").size(), 2U);
  EXPECT_EQ(
      calls_in_answer(R"({"parallel_tool_calls":false})"),
      json::parse(R"([{"id":"a","type":"function","function":{"name":"f","arguments":"{}"}}])"));
}

}  // namespace
}  // namespace murmur::openai
