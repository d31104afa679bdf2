#include "api/ollama/ollama_backend.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "api/chat/chat_translation.h"
#include "api/streams/answer_writer.h"

namespace murmur::openai {
namespace {

namespace json = boost::json;

/// Returns the `context` that ends the `answer` to a request with these members.
std::string context_after(const std::string& members, const std::string& answer) {
  std::string last;
  const auto writer = make_answer_writer(ApiFormat::OllamaPrompt, {}, "{" + members + "}",
                                         [&](auto, const std::string& line) { last = line; });
  writer->add({.text = answer, .reasoning = "hm"});
  writer->end({});
  return json::serialize(json::parse(last).at("context"));
}

Result<std::string, ApiError> chat_for_prompt(const std::string& members) {
  return to_chat_body(ApiFormat::OllamaPrompt, "{" + members + "}", Attachments::Kept);
}

TEST(OllamaContext, EachPromptSeesTheTurnsBeforeIt) {
  const std::string first = context_after(R"("system":"Be brief.","prompt":"猫 \"a\"")", "é😀");
  const std::string second = context_after(R"("prompt":"b","context":)" + first, "c");
  const json::value chat = json::parse(*chat_for_prompt(R"("prompt":"d","context":)" + second));
  EXPECT_EQ(chat.at("messages"), json::parse(R"([{"role":"system","content":"Be brief."},
      {"role":"user","content":"猫 \"a\""},{"role":"assistant","content":"é😀"},
      {"role":"user","content":"b"},{"role":"assistant","content":"c"},
      {"role":"user","content":"d"}])"));
  EXPECT_EQ(chat.at("truncation"), "auto");
}

TEST(OllamaContext, ANewSystemTextReplacesTheOldOne) {
  const std::string first = context_after(R"("system":"old","prompt":"a")", "b");
  const json::value chat =
      json::parse(*chat_for_prompt(R"("system":"new","prompt":"c","context":)" + first));
  EXPECT_EQ(chat.at("messages").as_array().size(), 4U);
  EXPECT_EQ(chat.at("messages").at(0).at("content"), "new");
}

TEST(OllamaContext, NumbersFromElsewhereAreRefusedByName) {
  const std::string whole = context_after(R"("prompt":"a")", "b");
  const std::string cut = whole.substr(0, whole.rfind(',')) + "]";
  for (const std::string& context : {std::string("[72,105,33]"), std::string(R"("a")"), cut}) {
    EXPECT_EQ(chat_for_prompt(R"("prompt":"c","context":)" + context).error().param, "context");
  }
  EXPECT_TRUE(chat_for_prompt(R"("prompt":"c","context":[])"));
}

TEST(OllamaContext, ARawPromptRefusesWhatOnlyATemplateCouldUse) {
  const std::string raw = R"("raw":true,"prompt":"c",)";
  EXPECT_EQ(chat_for_prompt(raw + R"("context":[1])").error().param, "context");
  EXPECT_EQ(chat_for_prompt(raw + R"("system":"s")").error().param, "system");
  EXPECT_EQ(chat_for_prompt(raw + R"("images":["AA=="])").error().param, "images");
}

}  // namespace
}  // namespace murmur::openai
