#include "api/anthropic/messages_blocks.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

namespace murmur::openai {
namespace {

namespace json = boost::json;

const std::string kPdfBlock =
    R"({"type":"document","source":{"type":"base64","media_type":"application/pdf","data":"AA=="}})";

std::string question_with(const std::string& blocks, const std::string& later_messages = "") {
  return R"({"messages":[{"role":"user","content":[)" + blocks + "]}" + later_messages + "]}";
}

/// Returns the joined texts of these blocks and of the results among them.
std::string texts_in_blocks(const json::value& blocks) {
  std::string text;
  for (const json::value& block : blocks.as_array()) {
    text += block.at("type") == "text" ? std::string(block.at("text").as_string())
                                       : texts_in_blocks(block.at("content"));
  }
  return text;
}

std::string first_message_of(const std::string& body) {
  const json::value readable = json::parse(*with_readable_blocks(body));
  return texts_in_blocks(readable.at("messages").at(0).at("content"));
}

TEST(MessagesBlocks, ABodyWithoutOtherBlocksStaysByteForByte) {
  const std::string body = question_with(R"({ "type": "text", "text": "a" },
      {"type":"image","source":{"type":"url"}}, {"type":"tool_result","content":[]})");
  EXPECT_EQ(*with_readable_blocks(body), body);
}

TEST(MessagesBlocks, DocumentsAndSearchResultsBecomeTextAlsoInAToolsResult) {
  const std::string blocks = R"(
      {"type":"document","title":"Log","context":"Old.","source":{"type":"text","data":"March"}},
      {"type":"document","source":{"type":"content","content":"April"}},
      {"type":"search_result","title":"T","source":"S","content":[{"type":"text","text":"May"}]})";
  const std::string texts = "Log\nOld.\nMarch\nApril\nT\nS\nMay";
  EXPECT_EQ(first_message_of(question_with(blocks)), texts);
  EXPECT_EQ(first_message_of(question_with(R"({"type":"tool_result","content":[)" + blocks + "]}")),
            texts);
}

TEST(MessagesBlocks, TheModelLearnsThatAToolFailed) {
  EXPECT_EQ(
      first_message_of(question_with(R"({"type":"tool_result","is_error":true,"content":"7"})")),
      "The tool failed:\n7\n");
}

TEST(MessagesBlocks, WhatNoModelCanReadIsRefusedInTheNewestQuestion) {
  const auto refused = [](const std::string& body) { return with_readable_blocks(body).error(); };
  EXPECT_EQ(refused(question_with(kPdfBlock)).param, "messages[0].content[0].source.type");
  EXPECT_NE(refused(question_with(kPdfBlock)).message.find("PDF"), std::string::npos);
  EXPECT_EQ(refused(question_with(R"({"type":"image","source":{"type":"file"}})")).param,
            "messages[0].content[0].source.type");
  EXPECT_EQ(refused(question_with(R"({"type":"container_upload"})")).param,
            "messages[0].content[0].type");
  EXPECT_EQ(refused(R"({"system":[)" + kPdfBlock + "]}").param, "system[0].type");
  EXPECT_EQ(refused(R"({"mcp_servers":[{"name":"n"}]})").param, "mcp_servers");
}

// An agent cannot take these back, so a refusal would end its whole conversation.
TEST(MessagesBlocks, ElsewhereTheModelIsToldOfIt) {
  const std::string words = "(an attachment that cannot be shown here)\n";
  EXPECT_EQ(first_message_of(question_with(kPdfBlock, R"(,{"role":"user","content":"So?"})")),
            words);
  EXPECT_EQ(
      first_message_of(question_with(R"({"type":"tool_result","content":[)" + kPdfBlock + "]}")),
      words);
}

TEST(ReadableBlocks, MessagesAddAndRemoveTools) {
  const auto changed = [](const std::string& schema) {
    return with_readable_blocks(
        R"({"tools":[{"name":"a"},{"name":"b"},{"name":"c"}],"messages":[{"role":"system","content":[
      {"type":"tool_removal","tool":{"type":"tool_reference","name":"a"}},
      {"type":"tool_removal","tool":{"type":"tool_reference","name":"b"}},
      {"type":"tool_addition","tool":{"type":"tool_reference","name":"b"}},
      {"type":"tool_addition","tool":{"definition":{"name":"d","input_schema":)" +
        schema + "}}}]}]}");
  };
  const json::value body = json::parse(*changed("{}"));
  EXPECT_EQ(body.at("tools"),
            json::parse(R"([{"name":"b"},{"name":"c"},{"name":"d","input_schema":{}}])"));
  EXPECT_EQ(body.at("messages").at(0).at("content"), json::array());
  EXPECT_FALSE(changed(R"({"properties":{"x":{"type":"array","minItems":3,"maxItems":2}}})"));
}

}  // namespace
}  // namespace murmur::openai
