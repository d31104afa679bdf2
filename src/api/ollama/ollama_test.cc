#include "api/ollama/ollama.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <vector>

#include "api/chat/chat_request.h"
#include "api/chat/chat_translation.h"
#include "api/streams/answer_assembler.h"
#include "api/streams/answer_writer.h"

namespace murmur::openai {
namespace {

namespace json = boost::json;

json::value chat_from(ApiFormat api_format, std::string_view body,
                      Attachments attachments = Attachments::Told) {
  const auto chat = to_chat_body(api_format, body, attachments);
  EXPECT_TRUE(chat.has_value()) << chat.error().message;
  return chat ? json::parse(*chat) : json::value();
}

std::string refused_field(ApiFormat api_format, std::string_view body) {
  const auto chat = to_chat_body(api_format, body, Attachments::Told);
  return chat ? "none" : chat.error().param;
}

TEST(OllamaReader, AChatBecomesAnEquivalentChatCompletion) {
  EXPECT_EQ(chat_from(ApiFormat::OllamaChat, R"({"model":"murmur","keep_alive":"5m","messages":[
        {"role":"system","content":"Be brief."},
        {"role":"user","content":"4 plus 5?"},
        {"role":"assistant","content":"","thinking":"hm","tool_calls":[
          {"function":{"name":"add","arguments":{"a":4,"b":5}}},
          {"function":{"name":"stop","arguments":{}}}]},
        {"role":"tool","tool_name":"stop","content":"ok"},
        {"role":"tool","content":"9"},
        {"role":"user","content":"So?"}],
        "options":{"temperature":0.5,"num_predict":9,"num_ctx":4096,"stop":["END"]}})"),
            json::parse(R"({"messages":[
        {"role":"system","content":"Be brief."},
        {"role":"user","content":"4 plus 5?"},
        {"role":"assistant","content":"","reasoning_content":"hm","tool_calls":[
          {"id":"call_0","type":"function",
            "function":{"name":"add","arguments":"{\"a\":4,\"b\":5}"}},
          {"id":"call_1","type":"function","function":{"name":"stop","arguments":"{}"}}]},
        {"role":"tool","content":"ok","tool_call_id":"call_1"},
        {"role":"tool","content":"9","tool_call_id":"call_0"},
        {"role":"user","content":"So?"}],
        "truncation":"auto",
        "temperature":0.5,"stop":["END"],"max_tokens":9,"model":"murmur","stream":true})"));
}

TEST(OllamaReader, APromptBecomesAQuestion) {
  EXPECT_EQ(chat_from(ApiFormat::OllamaPrompt,
                      R"({"model":"m","prompt":"Hi","system":"Be brief.","format":"json",
                          "think":false,"stream":false,"options":{"num_predict":-1}})"),
            json::parse(R"({"messages":[{"role":"system","content":"Be brief."},
                                        {"role":"user","content":"Hi"}],
                            "response_format":{"type":"json_object"},
                            "chat_template_kwargs":{"enable_thinking":false},
                            "model":"m","stream":false})"));
}

TEST(OllamaReader, ASchemaIsTheFormOfTheAnswer) {
  const json::value chat =
      chat_from(ApiFormat::OllamaChat,
                R"({"messages":[{"role":"user","content":"x"}],"format":{"type":"object"}})");
  EXPECT_EQ(chat.at("response_format"), json::parse(R"({"type":"json_schema",
                            "json_schema":{"name":"answer","schema":{"type":"object"}}})"));
  EXPECT_EQ(refused_field(ApiFormat::OllamaChat,
                          R"({"messages":[{"role":"user","content":"x"}],"format":"xml"})"),
            "format");
}

TEST(OllamaReader, ARawPromptReachesOnlyTheLocalModelAndWithoutAChat) {
  const std::string body = R"({"prompt":"<s>Hi","raw":true,"format":{"type":"object"}})";
  EXPECT_EQ(engine_format(ApiFormat::OllamaPrompt, RequestBody(body).root()), ApiFormat::Text);
  EXPECT_EQ(engine_format(ApiFormat::OllamaPrompt, RequestBody(R"({"prompt":"Hi"})").root()),
            ApiFormat::Chat);
  EXPECT_EQ(chat_from(ApiFormat::OllamaPrompt, body, Attachments::Kept),
            json::parse(R"({"prompt":"<s>Hi","raw":true,"json_schema":{"type":"object"},
                            "stream":true})"));
  EXPECT_EQ(refused_field(ApiFormat::OllamaPrompt, body), "raw");
  EXPECT_EQ(refused_field(ApiFormat::OllamaPrompt, R"({"prompt":"a","suffix":"b"})"), "suffix");
}

TEST(OllamaReader, ContentBesideTheMessagesIsRefusedAndNotIgnored) {
  const auto refused_with = [](const std::string& fields) {
    return refused_field(ApiFormat::OllamaChat,
                         R"({"messages":[{"role":"user","content":"q"}],)" + fields + "}");
  };
  EXPECT_EQ(refused_with(R"("images":["iVBOR"])"), "images");
  EXPECT_EQ(refused_with(R"("system":"Be brief.")"), "system");
  EXPECT_EQ(refused_with(R"("images":[],"system":null)"), "none");
}

TEST(OllamaReader, PicturesReachOnlyTheLocalModel) {
  const std::string picture = R"({"role":"user","content":"What?","images":["iVBOR","/9j/4"]})";
  const std::string newest = R"({"messages":[)" + picture + "]}";
  EXPECT_EQ(chat_from(ApiFormat::OllamaChat, newest, Attachments::Kept).at("messages").at(0),
            json::parse(R"({"role":"user","content":[{"type":"text","text":"What?"},
              {"type":"image_url","image_url":{"url":"data:image/png;base64,iVBOR"}},
              {"type":"image_url","image_url":{"url":"data:image/jpeg;base64,/9j/4"}}]})"));
  EXPECT_EQ(refused_field(ApiFormat::OllamaChat, newest), "messages[0].images");
  const std::string older =
      R"({"messages":[)" + picture + R"(,{"role":"user","content":"And now?"}]})";
  EXPECT_EQ(chat_from(ApiFormat::OllamaChat, older).at("messages").at(0).at("content"),
            "What?\n(a picture that cannot be shown here)\n(a picture that cannot be shown here)");
}

/// Returns the objects that a client gets for an answer with reasoning, a text in two pieces and
/// two tool calls.
std::vector<json::value> written_for(ApiFormat api_format, std::string_view request) {
  std::vector<json::value> objects;
  const auto writer =
      make_answer_writer(api_format, {.id = "1", .model = "murmur", .created_s = 7}, request,
                         [&](std::string_view name, const std::string& object) {
                           EXPECT_EQ(name, "");
                           objects.push_back(json::parse(object));
                         });
  const auto add_call = [&](std::string_view list) {
    prompt::Delta delta;
    delta.event = std::make_shared<const std::string>(R"({"choices":[{"delta":{"tool_calls":)" +
                                                      std::string(list) + "}}]}");
    writer->add(delta);
  };
  writer->add({.text = "", .reasoning = "Hm"});
  writer->add({.text = "I "});
  writer->add({.text = "add"});
  add_call(R"([{"index":0,"id":"c1","function":{"name":"add","arguments":"{\"a\""}}])");
  add_call(R"([{"index":0,"function":{"arguments":":4}"}}])");
  add_call(R"([{"index":1,"id":"c2","function":{"name":"stop","arguments":""}}])");
  writer->end({.usage = {.prompt_tokens = 5, .completion_tokens = 3},
               .timings = {.queue_wait = 1s, .ttft = 2s, .service_time = 4s, .decode_time = 3s}});
  return objects;
}

const char* const kFirstCall =
    R"({"id":"c1","function":{"index":0,"name":"add","arguments":{"a":4}}})";
const char* const kSecondCall =
    R"({"id":"c2","function":{"index":1,"name":"stop","arguments":{}}})";

TEST(OllamaWriter, AStreamHasAnObjectForEachPieceAndOneForTheEnd) {
  const auto objects = written_for(ApiFormat::OllamaChat, "{}");
  ASSERT_EQ(objects.size(), 6U);
  EXPECT_EQ(objects[0], json::parse(R"({"model":"murmur","created_at":"1970-01-01T00:00:07+00:00",
      "message":{"role":"assistant","content":"","thinking":"Hm"},"done":false})"));
  EXPECT_EQ(objects[2].at("message").at("content"), "add");
  EXPECT_EQ(objects[3].at("message").at("tool_calls").at(0), json::parse(kFirstCall));
  EXPECT_EQ(objects[4].at("message").at("tool_calls").at(0), json::parse(kSecondCall));
  EXPECT_EQ(objects[5], json::parse(R"({"model":"murmur","created_at":"1970-01-01T00:00:07+00:00",
      "message":{"role":"assistant","content":""},"done":true,"done_reason":"stop",
      "total_duration":5000000000,"load_duration":0,"prompt_eval_count":5,
      "prompt_eval_duration":1000000000,"eval_count":3,"eval_duration":3000000000})"));
}

TEST(OllamaWriter, WithoutAStreamOneObjectHasTheWholeAnswer) {
  const auto objects = written_for(ApiFormat::OllamaChat, R"({"stream":false})");
  ASSERT_EQ(objects.size(), 1U);
  const json::value& message = objects[0].at("message");
  EXPECT_EQ(message.at("content"), "I add");
  EXPECT_EQ(message.at("thinking"), "Hm");
  EXPECT_EQ(message.at("tool_calls").at(0), json::parse(kFirstCall));
  EXPECT_EQ(message.at("tool_calls").at(1), json::parse(kSecondCall));
  EXPECT_EQ(objects[0].at("done"), true);
}

TEST(OllamaWriter, APromptIsAnsweredWithoutAMessage) {
  const auto objects = written_for(ApiFormat::OllamaPrompt, R"({"stream":false})");
  ASSERT_EQ(objects.size(), 1U);
  EXPECT_EQ(objects[0].at("response"), "I add");
  EXPECT_EQ(objects[0].at("thinking"), "Hm");
}

TEST(OllamaWriter, ATextCompletionsTextIsInItsEvents) {
  std::string text;
  const auto writer = make_answer_writer(ApiFormat::OllamaPrompt, {.id = "1", .model = "m"}, "{}",
                                         [&](std::string_view, const std::string& object) {
                                           text += json::parse(object).at("response").as_string();
                                         });
  for (const char* piece : {"4 ", "5"}) {
    prompt::Delta delta;
    delta.event = std::make_shared<const std::string>(
        R"({"object":"text_completion","choices":[{"text":")" + std::string(piece) + R"("}]})");
    writer->add(delta);
  }
  writer->end({});
  EXPECT_EQ(text, "4 5");
}

TEST(Ollama, ARequestWithoutAQuestionOnlyLoadsTheModel) {
  const auto loaded = [](ApiFormat api_format, std::string_view body) {
    return answer_to_load(api_format, RequestBody(body).root(), 7);
  };
  const auto chat = loaded(ApiFormat::OllamaChat, R"({"model":"m","messages":[]})");
  ASSERT_TRUE(chat);
  EXPECT_EQ(json::parse(*chat), json::parse(R"({"model":"m",
      "created_at":"1970-01-01T00:00:07+00:00","message":{"role":"assistant","content":""},
      "done_reason":"load","done":true})"));
  const auto prompt = loaded(ApiFormat::OllamaPrompt, R"({"model":"m","keep_alive":0})");
  ASSERT_TRUE(prompt);
  EXPECT_EQ(json::parse(*prompt).at("done_reason"), "unload");
  EXPECT_FALSE(loaded(ApiFormat::OllamaPrompt, R"({"prompt":"Hi"})"));
  constexpr auto kEmbed = ApiFormat::OllamaEmbeddings;
  EXPECT_EQ(loaded(kEmbed, R"({"model":"m","input":""})"), R"({"model":"m","embeddings":[]})");
  EXPECT_EQ(loaded(kEmbed, R"({"model":"m","prompt":""})"), R"({"model":"m","embedding":[]})");
  EXPECT_EQ(loaded(kEmbed, R"({"model":"m"})"), R"({"model":"m","embedding":[],"embeddings":[]})");
  for (const char* body : {R"({"input":[""]})", R"({"input":7})", R"({"prompt":"a"})"}) {
    EXPECT_FALSE(loaded(kEmbed, body)) << body;
  }
}

TEST(Ollama, AModelWithoutATagIsTheLatest) {
  EXPECT_EQ(to_ollama_name("murmur"), "murmur:latest");
  EXPECT_EQ(to_ollama_name("murmur:moa"), "murmur:moa");
  EXPECT_EQ(from_ollama_name("murmur:latest"), "murmur");
  EXPECT_EQ(from_ollama_name("murmur:moa"), "murmur:moa");
}

TEST(Ollama, EmbeddingsAreTranslatedBothWays) {
  const std::string request = R"({"model":"m","input":["a","b"],"dimensions":4,"truncate":true})";
  EXPECT_EQ(json::parse(*to_embeddings_body(request)),
            json::parse(R"({"input":["a","b"],"dimensions":4,"truncate":true})"));
  const std::string answer =
      R"({"data":[{"embedding":[0.5,1]},{"embedding":[2]}],"usage":{"prompt_tokens":3}})";
  const auto newer = make_assembler(ApiFormat::OllamaEmbeddings, request);
  ASSERT_TRUE(newer->add(answer));
  EXPECT_EQ(json::parse(newer->finish()),
            json::parse(R"({"model":"m","embeddings":[[0.5,1],[2]],"prompt_eval_count":3})"));

  const std::string older_request = R"({"model":"m","prompt":"a"})";
  EXPECT_EQ(*to_embeddings_body(older_request), R"({"input":"a","truncate":true})");
  const auto older = make_assembler(ApiFormat::OllamaEmbeddings, older_request);
  ASSERT_TRUE(older->add(answer));
  EXPECT_EQ(json::parse(older->finish()), json::parse(R"({"embedding":[0.5,1]})"));
}

TEST(Ollama, APromptWithASuffixIsTranslatedBothWays) {
  const std::string body = R"({"prompt":"a","suffix":"c"})";
  EXPECT_EQ(chat_from(ApiFormat::OllamaPrompt, body, Attachments::Kept),
            json::parse(R"({"input_prefix":"a","input_suffix":"c","stream":true})"));
  std::string line;
  make_answer_writer(ApiFormat::OllamaPrompt, {}, body,
                     [&](std::string_view, const std::string& json) { line = json; })
      ->add({.event = std::make_shared<const std::string>(
                 R"({"content":"b","stop":false,"tokens_predicted":1})")});
  EXPECT_EQ(json::parse(line).at("response"), "b");
}

TEST(OllamaRequest, ThoughtsInAMessageOfTheirOwnBelongToTheNextAnswer) {
  const json::value chat = chat_from(ApiFormat::OllamaChat, R"({"messages":[
    {"role":"user","content":"Hi"},{"role":"thinking","content":"Hm"},
    {"role":"assistant","content":"Ho"},{"role":"user","content":"So?"}]})");
  EXPECT_EQ(chat.at("messages").at(1),
            json::parse(R"({"role":"assistant","content":"Ho","reasoning_content":"Hm"})"));
  EXPECT_EQ(chat.at("messages").as_array().size(), 3U);
}

}  // namespace
}  // namespace murmur::openai
