#include "api/backends/server_dialect.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "api/streams/stream_assembler.h"

namespace murmur::openai {
namespace {

namespace json = boost::json;

/// Returns what the server gets for a chat with these members, or else the refusal as a JSON text.
json::value sent_to(const ServerDialect& dialect, const std::string& members) {
  const auto body = in_dialect("{" + members + "}", ApiFormat::Chat, dialect);
  return body ? json::parse(*body) : json::value(body.error().message.text());
}

json::value object_of(const std::string& members) { return json::parse("{" + members + "}"); }

struct Translation {
  ServerKind kind;
  std::string given;
  std::string sent;
};

void expect_translations(std::initializer_list<Translation> all) {
  for (const auto& [kind, given, sent] : all) {
    EXPECT_EQ(sent_to({kind}, given), object_of(sent)) << given;
  }
}

TEST(ServerDialect, ABodyThatNeedsNoChangeStaysByteForByte) {
  const std::string body = R"({ "top_k": 3, "messages": [], "temperature": 0.70, "mine": 1 })";
  for (const ServerKind kind : {ServerKind::Llama, ServerKind::Vllm, ServerKind::Unknown}) {
    EXPECT_EQ(*in_dialect(body, ApiFormat::Chat, {kind}), body);
  }
}

TEST(ServerDialect, LimitsAndPenaltiesGetTheServersNames) {
  using enum ServerKind;
  expect_translations({
      {Ollama, R"("max_completion_tokens":2,"max_tokens":9)", R"("max_tokens":2)"},
      {LmStudio, R"("n_predict":2)", R"("max_tokens":2)"},
      {Ollama, R"("max_tokens":0)", R"("max_tokens":1)"},
      {Vllm, R"("max_tokens":-1)", ""},
      {Vllm, R"("repeat_penalty":1.5)", R"("repetition_penalty":1.5)"},
      {Vllm, R"("repeat_last_n":64)", ""},
      {Llama, R"("repetition_penalty":1.5)", R"("repeat_penalty":1.5)"},
      {Llama, R"("logprobs":true,"top_logprobs":0)", R"("logprobs":true,"top_logprobs":1)"},
      {Unknown, R"("raw":true,"grammar":"g")", R"("grammar":"g")"},
  });
}

TEST(ServerDialect, SchemasAndGrammarsGetTheServersForm) {
  using enum ServerKind;
  const std::string named = R"("response_format":{"type":"json_schema",
      "json_schema":{"name":"answer","schema":{"type":"object"}}})";
  expect_translations({
      {LmStudio, R"("response_format":{"type":"json_object"})", named},
      {Ollama, R"("json_schema":{"type":"object"})", named},
      {Ollama, R"("response_format":{"type":"json_object","schema":{"type":"object"}})", named},
      {Vllm,
       R"("response_format":{"type":"json_schema","json_schema":{"schema":{"type":"object"}}})",
       named},
      {Vllm, R"("grammar":"g")", R"("structured_outputs":{"grammar":"g"})"},
  });
}

TEST(ServerDialect, AChoiceOfToolsNarrowsTheOfferIfTheServerHasNoSuchChoice) {
  using enum ServerKind;
  const std::string add = R"({"type":"function","function":{"name":"add"}})";
  const std::string both = R"("tools":[{"function":{"name":"sub"}},)" + add + "],";
  const std::string only_add = R"("tools":[)" + add + "],";
  const std::string allowed =
      R"("tool_choice":{"allowed_tools":{"mode":"auto","tools":[)" + add + "]}}";
  expect_translations({
      {LmStudio, both + R"("tool_choice":)" + add, only_add + R"("tool_choice":"required")"},
      {Llama, both + allowed, only_add + R"("tool_choice":"auto")"},
      {Vllm, both + allowed, only_add + R"("tool_choice":"auto")"},
      {Vllm, only_add + R"("tool_choice":"required")",
       R"("tools":[{"type":"function","function":{"name":"add","strict":true}}],)"
       R"("tool_choice":"required")"},
      {Ollama, both + R"("tool_choice":"none")", ""},
  });
}

TEST(ServerDialect, EveryWayToSwitchThinkingReachesTheServer) {
  using enum ServerKind;
  const std::string off = R"("chat_template_kwargs":{"enable_thinking":false})";
  expect_translations({
      {Ollama, off, R"("chat_template_kwargs":{},"reasoning_effort":"none")"},
      {Ollama, R"("think":false)", R"("reasoning_effort":"none")"},
      {Ollama, R"("think":true)", ""},
      {Ollama, R"("reasoning_effort":"minimal")", R"("reasoning_effort":"low")"},
      {LmStudio, R"("thinking_budget_tokens":4000)", R"("reasoning_effort":"medium")"},
      {Llama, R"("think":false)", R"("think":false,)" + off},
      {Llama, R"("thinking":{"type":"disabled"})", R"("thinking":{"type":"disabled"},)" + off},
      {Vllm, R"("thinking_budget_tokens":9)",
       R"("thinking_budget_tokens":9,"thinking_token_budget":9)"},
  });
  EXPECT_EQ(sent_to({.kind = Ollama, .may_think = false}, R"("reasoning_effort":"high")"),
            object_of(""));
}

TEST(ServerDialect, AFieldThatTheServerWouldIgnoreIsRefusedByName) {
  using enum ServerKind;
  for (const auto& [kind, given, name] : std::initializer_list<Translation>{
           {Ollama, R"("grammar":"g")", "grammar"},
           {Ollama, R"("n":2)", "n"},
           {Ollama, R"("chat_template_kwargs":{"enable_thinking":true,"a":1})",
            "chat_template_kwargs"},
           {Vllm, R"("repeat_penalty":1.5,"repeat_last_n":8)", "repeat_last_n"},
           {LmStudio, R"("mirostat":2)", "mirostat"},
           {Mii, R"("seed":1)", "seed"},
           {Mii, R"("stop":["a","b"])", "stop"},
           {Llama, R"("functions":[{"name":"add"}])", "functions"},
           {Llama, R"("web_search_options":{})", "web_search_options"}}) {
    const json::value sent = sent_to({kind}, given);
    ASSERT_TRUE(sent.is_string()) << given;
    EXPECT_TRUE(sent.as_string().starts_with(name + ": ")) << sent;
  }
}

TEST(ServerDialect, AValueThatAsksForNothingIsNotRefused) {
  const std::string defaults = R"("mirostat":0,"typical_p":1.0,"n":1,"logit_bias":{},"grammar":"",
      "modalities":["text"],"logprobs":false,"top_k":null,"seed":-1)";
  EXPECT_EQ(sent_to({ServerKind::Mii}, defaults), object_of(defaults));
}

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
      "options":{"top_k":3,"num_predict":2,"stop":["END"]},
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

json::value settled(const std::string& members, ThinkingControl control = {true, true},
                    std::size_t free_tokens = 4096) {
  const std::string body = "{" + members + "}";
  return json::parse(
      with_thinking_settled(body, control, would_think(body, control, false), free_tokens));
}

TEST(Thinking, IsOffUnlessTheRequestSaysAnythingAboutIt) {
  EXPECT_EQ(settled("", {.switches = true}), object_of(R"("enable_thinking":false)"));
  for (const char* wish :
       {R"("think":true)", R"("reasoning_effort":"high")", R"("thinking":{"type":"enabled"})",
        R"("chat_template_kwargs":{"enable_thinking":true})", R"("reasoning_budget_tokens":-1)"}) {
    EXPECT_EQ(settled(wish, {.switches = true}), object_of(wish));
  }
  EXPECT_EQ(settled(R"("max_tokens":9)", {}), object_of(R"("max_tokens":9)"));
}

TEST(Thinking, LeavesRoomForTheAnswer) {
  const auto budget = [](const std::string& members) {
    return settled(R"("think":true,)" + members).at("reasoning_budget_tokens").to_number<int>();
  };
  EXPECT_EQ(budget(R"("max_tokens":200)"), 90);
  EXPECT_EQ(budget(R"("max_tokens":3000)"), 1956);
  EXPECT_EQ(budget(R"("max_tokens":1)"), 8) << "a template's empty thoughts must fit";
  EXPECT_TRUE(settled("").at("reasoning_budget_message").as_string().ends_with("now.\n"));
  EXPECT_EQ(budget(R"("max_tokens":200,"thinking_budget_tokens":120)"), 120);
  EXPECT_EQ(budget(R"("max_tokens":200,"thinking_budget_tokens":5000)"), 135);
  EXPECT_EQ(settled(R"("think":true)", {true, true}, 2020).at("reasoning_budget_tokens"), 1000);
  EXPECT_EQ(settled(R"("think":true)", {true, true}, 16'000).at("reasoning_budget_tokens"), 3072);
}

}  // namespace
}  // namespace murmur::openai
