#include "api/chat/chat_translation.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

namespace murmur::openai {
namespace {

namespace json = boost::json;

json::value chat_of(ApiFormat api_format, std::string_view body) {
  const auto chat = to_chat_body(api_format, body, Attachments::Told);
  EXPECT_TRUE(chat.has_value()) << chat.error().message;
  return chat ? json::parse(*chat) : json::value();
}

TEST(ChatTranslation, AMessagesRequestBecomesAnEquivalentChat) {
  EXPECT_EQ(
      chat_of(ApiFormat::Messages, R"({"model":"murmur","max_tokens":9,"stop_sequences":["END"],
        "system":[{"type":"text","text":"Be"},{"type":"text","text":"brief."}],
        "metadata":{"user_id":"u"},"thinking":{"type":"adaptive"},"murmur":{"layers":1},
        "messages":[
          {"role":"user","content":"4 plus 5?"},
          {"role":"assistant","content":[{"type":"thinking","thinking":"hm","signature":""},
            {"type":"text","text":"I add."},
            {"type":"tool_use","id":"t1","name":"add","input":{"a":4,"b":5}}]},
          {"role":"user","content":[{"type":"tool_result","tool_use_id":"t1",
            "content":[{"type":"text","text":"9"}]},{"type":"text","text":"So?"}]}]})"),
      json::parse(R"({"messages":[
        {"role":"system","content":"Be\nbrief."},
        {"role":"user","content":"4 plus 5?"},
        {"role":"assistant","content":"I add.","reasoning_content":"hm",
         "tool_calls":[{"id":"t1","type":"function",
          "function":{"name":"add","arguments":"{\"a\":4,\"b\":5}"}}]},
        {"role":"tool","content":"9","tool_call_id":"t1"},
        {"role":"user","content":"So?"}],
        "chat_template_kwargs":{"enable_thinking":true},
        "stop":["END"],"model":"murmur","max_tokens":9,"murmur":{"layers":1}})"));
}

TEST(ChatTranslation, AResponsesRequestBecomesAnEquivalentChat) {
  EXPECT_EQ(chat_of(ApiFormat::Responses, R"({"model":"murmur","max_output_tokens":9,"store":false,
        "instructions":"Be brief.","include":["reasoning.encrypted_content"],
        "text":{"format":{"type":"json_schema","name":"n","schema":{"type":"object"}}},
        "input":[
          {"role":"user","content":[{"type":"input_text","text":"4 plus 5?"}]},
          {"type":"reasoning","id":"rs_1","summary":[]},
          {"type":"message","role":"assistant","content":[{"type":"output_text","text":"I add."}]},
          {"type":"function_call","call_id":"t1","name":"add","arguments":"{\"a\":4}"},
          {"type":"function_call","call_id":"t2","name":"add","arguments":"{\"a\":5}"},
          {"type":"function_call_output","call_id":"t1","output":"9"}]})"),
            json::parse(R"({"messages":[
        {"role":"system","content":"Be brief."},
        {"role":"user","content":"4 plus 5?"},
        {"role":"assistant","content":"I add.","tool_calls":[
          {"id":"t1","type":"function","function":{"name":"add","arguments":"{\"a\":4}"}},
          {"id":"t2","type":"function","function":{"name":"add","arguments":"{\"a\":5}"}}]},
        {"role":"tool","content":"9","tool_call_id":"t1"}],
        "response_format":{"type":"json_schema",
          "json_schema":{"name":"n","schema":{"type":"object"}}},
        "max_tokens":9,"model":"murmur"})"));
  EXPECT_EQ(chat_of(ApiFormat::Responses, R"({"input":"Hi"})"),
            json::parse(R"({"messages":[{"role":"user","content":"Hi"}]})"));
}

TEST(ChatTranslation, TheFormatOfAMessageIsTranslated) {
  const std::string format = R"({"type":"json_schema","schema":{"type":"object"}})";
  for (const std::string& member : {R"("output_config":{"effort":"high","format":)" + format + "}",
                                    R"("output_format":)" + format}) {
    EXPECT_EQ(chat_of(ApiFormat::Messages,
                      R"({"messages":[{"role":"user","content":"Hi"}],)" + member + "}"),
              json::parse(R"({"messages":[{"role":"user","content":"Hi"}],"response_format":
                  {"type":"json_schema","json_schema":{"name":"answer","schema":{"type":"object"}}}})"));
  }
}

TEST(ChatTranslation, ToolsAndToolChoiceAreTranslated) {
  const json::value add = json::parse(R"({"type":"function","function":{"name":"add",
    "description":"adds","parameters":{"type":"object"}}})");
  const json::value named = json::parse(R"({"type":"function","function":{"name":"add"}})");
  const std::string tools = R"("tools":[{"name":"add","description":"adds",)";

  const auto messages = [&](std::string_view choice) {
    return chat_of(ApiFormat::Messages, R"({"messages":[{"role":"user","content":"x"}],)" + tools +
                                            R"("input_schema":{"type":"object"}}],"tool_choice":)" +
                                            std::string(choice) + "}");
  };
  EXPECT_EQ(messages(R"({"type":"any"})").at("tools").at(0), add);
  EXPECT_EQ(messages(R"({"type":"any"})").at("tool_choice"), "required");
  EXPECT_EQ(messages(R"({"type":"tool","name":"add"})").at("tool_choice"), named);
  const json::value one = messages(R"({"type":"auto","disable_parallel_tool_use":true})");
  EXPECT_EQ(one.at("tool_choice"), "auto");
  EXPECT_EQ(one.at("parallel_tool_calls"), false);

  const auto response = [&](std::string_view choice) {
    return chat_of(ApiFormat::Responses, R"({"input":"x",)" + tools +
                                             R"("type":"function","parameters":{"type":"object"}},)"
                                             R"({"type":"web_search"}],"tool_choice":)" +
                                             std::string(choice) + "}");
  };
  EXPECT_EQ(response(R"("required")").at("tools").at(0), add);
  EXPECT_EQ(response(R"("required")").at("tool_choice"), "required");
  EXPECT_EQ(response(R"({"type":"function","name":"add"})").at("tool_choice"), named);
  const json::value allowed = response(R"({"type":"allowed_tools","mode":"required",
                                           "tools":[{"type":"function","name":"add"}]})")
                                  .at("tool_choice")
                                  .at("allowed_tools");
  EXPECT_EQ(allowed.at("mode"), "required");
  EXPECT_EQ(allowed.at("tools").at(0), named);
  EXPECT_EQ(response("null").at("tools").as_array().size(), 1U) << "web_search is left out";
}

/// The request of an agent that offers its tools in the list of items.
constexpr std::string_view kAgentRequest = R"({"reasoning":{"effort":"low"},"input":[
  {"type":"additional_tools","role":"developer","tools":[
    {"type":"namespace","name":"functions","tools":[
      {"type":"custom","name":"exec","description":"Runs.",
       "format":{"type":"grammar","syntax":"lark","definition":"start: /.+/"}},
      {"type":"function","name":"wait","parameters":{"type":"object"}}]},
    {"type":"namespace","name":"mcp__lamp","tools":[{"type":"function","name":"on"}]}]},
  {"type":"agent_message","author":"/root","recipient":"/root/child","content":[
    {"type":"input_text","text":"From /root:"},
    {"type":"encrypted_content","encrypted_content":"Light it."}]},
  {"type":"reasoning","summary":[],"content":null,"encrypted_content":null},
  {"type":"custom_tool_call","call_id":"t1","name":"exec","input":"a\"b"},
  {"type":"custom_tool_call_output","call_id":"t1","output":[{"type":"output_text","text":"ok"}]},
  {"type":"function_call","call_id":"t2","name":"on","namespace":"mcp__lamp","arguments":"{}"},
  {"type":"web_search_call","status":"completed"},
  {"role":"assistant","content":"Lit."}]})";

TEST(ChatTranslation, NamespacedToolsAndFreeTextToolsBecomeFunctions) {
  const json::value chat = chat_of(ApiFormat::Responses, kAgentRequest);
  EXPECT_EQ(chat.at("reasoning_effort"), "low");
  EXPECT_EQ(chat.at("tools"), json::parse(R"([
    {"type":"function","function":{"name":"exec",
      "description":"Runs.\nThe input follows this grammar (lark):\nstart: /.+/",
      "parameters":{"type":"object","properties":{"input":{"type":"string"}},
                    "required":["input"]}}},
    {"type":"function","function":{"name":"wait","parameters":{"type":"object"}}},
    {"type":"function","function":{"name":"mcp__lamp__on"}}])"));
  EXPECT_EQ(chat.at("messages"), json::parse(R"([
    {"role":"user","content":"From /root:\nLight it."},
    {"role":"assistant","content":"","tool_calls":[{"id":"t1","type":"function",
      "function":{"name":"exec","arguments":"{\"input\":\"a\\\"b\"}"}}]},
    {"role":"tool","content":"ok","tool_call_id":"t1"},
    {"role":"assistant","content":"Lit.","tool_calls":[{"id":"t2","type":"function",
      "function":{"name":"mcp__lamp__on","arguments":"{}"}}]}])"));
}

TEST(ChatTranslation, TheNodesOwnEngineGetsPicturesAndReasoning) {
  const auto chat = to_chat_body(ApiFormat::Responses, R"({"input":[
    {"role":"user","content":[{"type":"input_text","text":"Who?"},
      {"type":"input_image","image_url":"data:,"}]},
    {"type":"reasoning","summary":[],"content":[{"type":"reasoning_text","text":"hm"}]},
    {"role":"assistant","content":"A cat."}]})",
                                 Attachments::Kept);
  ASSERT_TRUE(chat);
  EXPECT_EQ(json::parse(*chat).at("messages"), json::parse(R"([
    {"role":"user","content":[{"type":"text","text":"Who?"},
      {"type":"image_url","image_url":{"url":"data:,"}}]},
    {"role":"assistant","content":"A cat.","reasoning_content":"hm"}])"));
  EXPECT_FALSE(to_chat_body(
      ApiFormat::Responses,
      R"({"input":[{"role":"user","content":[{"type":"input_image","file_id":"f"}]}]})",
      Attachments::Kept));
  EXPECT_FALSE(to_chat_body(ApiFormat::Responses,
                            R"({"input":[{"role":"user","content":[{"type":"input_file"}]}]})",
                            Attachments::Kept));
}

TEST(ChatTranslation, TheNodesOwnEngineGetsThoseOfAnthropicsMessagesToo) {
  const auto chat = to_chat_body(ApiFormat::Messages, R"({"messages":[
    {"role":"assistant","content":[{"type":"thinking","thinking":"hm"},
      {"type":"tool_use","id":"t","name":"look","input":{}}]},
    {"role":"user","content":[
      {"type":"tool_result","tool_use_id":"t","content":[
        {"type":"image","source":{"type":"url","url":"data:,"}}]},
      {"type":"image","source":{"type":"base64","media_type":"image/png","data":"AA=="}},
      {"type":"text","text":"Who?"}]}]})",
                                 Attachments::Kept);
  const json::value messages = json::parse(*chat).at("messages");
  EXPECT_EQ(messages.at(0).at("reasoning_content"), "hm");
  EXPECT_EQ(messages.at(1).at("content").at(0).at("image_url").at("url"), "data:,");
  EXPECT_EQ(messages.at(2).at("content"), json::parse(R"([
    {"type":"image_url","image_url":{"url":"data:image/png;base64,AA=="}},
    {"type":"text","text":"Who?"}])"));
}

TEST(ChatTranslation, AResponseCanAskForLogProbabilities) {
  const json::value included =
      chat_of(ApiFormat::Responses, R"({"input":"x","include":["message.output_text.logprobs"]})");
  EXPECT_EQ(included.at("logprobs"), true);
  EXPECT_EQ(included.at("top_logprobs"), 0);
  EXPECT_EQ(chat_of(ApiFormat::Responses, R"({"input":"x","top_logprobs":3})").at("top_logprobs"),
            3);
}

TEST(ChatTranslation, PicturesAndServerToolsAreAccepted) {
  constexpr std::string_view kMessages = R"({"tools":[{"type":"web_search_20250305","name":"w"}],
    "messages":[
      {"role":"user","content":[{"type":"image","source":{}},{"type":"text","text":"Who?"}]},
      {"role":"assistant","content":[{"type":"server_tool_use","id":"s","name":"w","input":{}},
        {"type":"web_search_tool_result","tool_use_id":"s","content":[]},
        {"type":"tool_use","id":"t","name":"find","input":{}}]},
      {"role":"user","content":[{"type":"tool_result","tool_use_id":"t","content":[
        {"type":"tool_reference","tool_name":"look"},{"type":"image","source":{}}]}]}]})";
  const json::value chat = chat_of(ApiFormat::Messages, kMessages);
  EXPECT_EQ(chat.at("tools"), json::array());
  const json::value& messages = chat.at("messages");
  EXPECT_EQ(messages.at(0).at("content"), "(a picture that cannot be shown here)\nWho?");
  EXPECT_EQ(messages.at(1).at("content"), "");
  EXPECT_EQ(messages.at(2).at("content"), "look\n(a picture that cannot be shown here)");

  const json::value response = chat_of(ApiFormat::Responses, R"({"input":[
    {"role":"user","content":[{"type":"input_image","image_url":"data:"}]},
    {"role":"user","content":"So?"}]})");
  EXPECT_EQ(response.at("messages").at(0).at("content"), "(a picture that cannot be shown here)");
  EXPECT_FALSE(to_chat_body(ApiFormat::Messages, kMessages, Attachments::Refused));
}

TEST(ChatTranslation, AnErrorNamesTheFieldInTheClientsOwnRequest) {
  const auto param_of = [](ApiFormat api_format, std::string_view body) {
    const auto chat = to_chat_body(api_format, body, Attachments::Told);
    return chat ? "" : chat.error().param;
  };
  EXPECT_EQ(param_of(ApiFormat::Messages, R"({"system":"s","messages":[]})"), "messages");
  EXPECT_EQ(param_of(ApiFormat::Messages, R"({"system":"s","messages":[{"role":"me"}]})"),
            "messages[0].role");
  EXPECT_EQ(param_of(ApiFormat::Messages, R"({"messages":[{"role":"user","content":[
    {"type":"text","text":"this"},{"type":"image","source":{}}]}]})"),
            "messages[0].content[1].type");
  EXPECT_EQ(param_of(ApiFormat::Responses, R"({"instructions":"i"})"), "input");
  EXPECT_EQ(param_of(ApiFormat::Responses, R"({"input":"x","previous_response_id":"resp_1"})"),
            "previous_response_id");
  EXPECT_EQ(param_of(ApiFormat::Responses, R"({"input":[{"type":"item_reference","id":"x"}]})"),
            "input[0].type");
}

TEST(ChatTranslation, ClaudeCodesChangingHeaderDoesNotReachTheModel) {
  const json::value chat = chat_of(ApiFormat::Messages, R"({"system":[
        {"type":"text","text":"x-anthropic-billing-header: cch=a1b2c;"},
        {"type":"text","text":"Be brief."}],"messages":[{"role":"user","content":"Hi"}]})");
  EXPECT_EQ(chat.at("messages").at(0).at("content"), "Be brief.");
}

TEST(ChatTranslation, AnthropicsSettingsForThinkingReachTheModel) {
  const auto with = [](const std::string& thinking) {
    return chat_of(ApiFormat::Messages,
                   R"({"messages":[{"role":"user","content":"Hi"}],"thinking":)" + thinking + "}");
  };
  EXPECT_EQ(with(R"({"type":"disabled"})").at("chat_template_kwargs").at("enable_thinking"), false);
  EXPECT_EQ(
      with(R"({"type":"disabled"},"chat_template_kwargs":{"a":1})").at("chat_template_kwargs"),
      json::parse(R"({"a":1,"enable_thinking":false})"));
  EXPECT_EQ(with(R"({"type":"enabled","budget_tokens":99})").at("thinking_budget_tokens"), 99);
}

TEST(ChatTranslation, OnlyAClientForbidsParallelCalls) {
  const auto wish = [](ApiFormat api_format, const std::string& more) {
    const json::value chat = chat_of(
        api_format, R"({"input":"x","messages":[{"role":"user","content":"x"}])" + more + "}");
    const json::value* const it = chat.as_object().if_contains("parallel_tool_calls");
    return it == nullptr ? json::value() : *it;
  };
  using enum ApiFormat;
  const std::string choice = R"(,"tool_choice":{"type":"auto","disable_parallel_tool_use":)";
  EXPECT_EQ(wish(Messages, choice + "true}"), false);
  EXPECT_EQ(wish(Messages, choice + "false}"), nullptr);
  EXPECT_EQ(wish(Responses, R"(,"parallel_tool_calls":false)"), false);
  for (const ApiFormat it : {Messages, Responses, OllamaChat}) { EXPECT_EQ(wish(it, ""), nullptr); }
}

TEST(ChatTranslation, AnthropicsToolsForClientsAreRefusedAlsoIfTheyAreNew) {
  for (const std::string type : {"browser_toolset_20260801", "bash_20250124", "abacus_20990101"}) {
    const auto chat = to_chat_body(
        ApiFormat::Messages,
        R"({"messages":[{"role":"user","content":"x"}],"tools":[{"type":")" + type + R"("}]})",
        Attachments::Told);
    ASSERT_FALSE(chat) << type;
    EXPECT_EQ(chat.error().param, "tools[0].type");
  }
}

TEST(ChatTranslation, TheLastUpdateOfEachSettingOfAResponseCounts) {
  const json::value chat = chat_of(ApiFormat::Responses, R"({"reasoning":{"effort":"low"},"input":[
    {"type":"configuration_update","reasoning":{"effort":"medium"}},
    {"type":"configuration_update","reasoning":{"effort":"high"}},
    {"type":"configuration_update","text":{"format":{"type":"json_object"}}},
    {"role":"user","content":"x"}]})");
  EXPECT_EQ(chat.at("reasoning_effort"), "high");
  EXPECT_EQ(chat.at("response_format").at("type"), "json_object");
  EXPECT_EQ(chat.at("messages").as_array().size(), 1U);
}

}  // namespace
}  // namespace murmur::openai
