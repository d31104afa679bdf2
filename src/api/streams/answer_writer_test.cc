#include "api/streams/answer_writer.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "api/streams/answer_assembler.h"

namespace murmur::openai {
namespace {

namespace json = boost::json;

/// An answer as a client of one API gets it: as events, and as one object.
class Written {
 public:
  explicit Written(ApiFormat api_format, std::string_view request = "{}")
      : assembler_(make_assembler(api_format, request)),
        writer_(make_answer_writer(api_format, {.id = "1", .model = "murmur", .created_s = 7},
                                   request,
                                   [this](std::string_view name, const std::string& event) {
                                     names.emplace_back(name);
                                     events.push_back(json::parse(event));
                                     EXPECT_EQ(events.back().at("type").as_string(), name);
                                     EXPECT_TRUE(assembler_->add(event).has_value());
                                   })) {}

  AnswerWriter& operator*() { return *writer_; }
  [[nodiscard]] json::value whole() const { return json::parse(assembler_->finish()); }

  std::vector<std::string> names;
  std::vector<json::value> events;

 private:
  std::unique_ptr<AnswerAssembler> assembler_;
  std::unique_ptr<AnswerWriter> writer_;
};

prompt::Delta calls(std::string_view list) {
  prompt::Delta delta;
  delta.event = std::make_shared<const std::string>(
      R"({"choices":[{"index":0,"delta":{"tool_calls":)" + std::string(list) + "}}]}");
  return delta;
}

/// Writes reasoning, a text in two pieces, and two tool calls.
void write_all(AnswerWriter& writer) {
  writer.add({.text = "", .reasoning = "Hm"});
  writer.add({.text = "I "});
  writer.add({.text = "add"});
  writer.add(calls(R"([{"index":0,"id":"c1","function":{"name":"add","arguments":"{\"a\""}}])"));
  writer.add(calls(R"([{"index":0,"function":{"arguments":":4}"}}])"));
  writer.add(calls(R"([{"index":1,"id":"c2","function":{"name":"stop","arguments":"{}"}}])"));
  writer.end({.usage = {.prompt_tokens = 5, .completion_tokens = 3}});
}

using Names = std::vector<std::string>;

TEST(AnswerWriter, MessagesHaveABlockForEachPartOfTheAnswer) {
  Written written(ApiFormat::Messages);
  write_all(*written);
  const std::string start = "content_block_start";
  const std::string delta = "content_block_delta";
  const std::string stop = "content_block_stop";
  EXPECT_EQ(written.names,
            (Names{"message_start", start, delta, delta, stop, start, delta, delta, stop, start,
                   delta, stop, start, delta, stop, "message_delta", "message_stop"}));
  EXPECT_EQ(written.events[6], json::parse(R"({"type":"content_block_delta","index":1,
                                               "delta":{"type":"text_delta","text":"I "}})"));
  EXPECT_EQ(written.whole(), json::parse(R"({"id":"msg_1","type":"message","role":"assistant",
    "model":"murmur","content":[
      {"type":"thinking","thinking":"Hm","signature":""},
      {"type":"text","text":"I add"},
      {"type":"tool_use","id":"c1","name":"add","input":{"a":4}},
      {"type":"tool_use","id":"c2","name":"stop","input":{}}],
    "stop_reason":"tool_use","stop_sequence":null,
    "usage":{"input_tokens":5,"cache_read_input_tokens":0,"output_tokens":3}})"));
}

TEST(AnswerWriter, AResponseHasAnItemForEachPartOfTheAnswer) {
  Written written(ApiFormat::Responses, R"({"input":"x","temperature":0.5})");
  write_all(*written);
  const std::string added = "response.output_item.added";
  const std::string done = "response.output_item.done";
  const std::string arguments = "response.function_call_arguments";
  EXPECT_EQ(written.names, (Names{"response.created",
                                  "response.in_progress",
                                  added,
                                  "response.reasoning_text.delta",
                                  "response.reasoning_text.done",
                                  done,
                                  added,
                                  "response.content_part.added",
                                  "response.output_text.delta",
                                  "response.output_text.delta",
                                  "response.output_text.done",
                                  "response.content_part.done",
                                  done,
                                  added,
                                  arguments + ".delta",
                                  arguments + ".done",
                                  done,
                                  added,
                                  arguments + ".delta",
                                  arguments + ".done",
                                  done,
                                  "response.completed"}));
  for (std::size_t i = 0; i < written.events.size(); ++i) {
    EXPECT_EQ(written.events[i].at("sequence_number"), i);
  }
  EXPECT_EQ(written.events[15].at("arguments"), R"({"a":4})");

  const json::value response = written.whole();
  EXPECT_EQ(response.at("status"), "completed");
  EXPECT_EQ(response.at("created_at"), 7);
  EXPECT_EQ(response.at("temperature"), 0.5);
  EXPECT_EQ(response.at("usage").at("total_tokens"), 8);
  EXPECT_EQ(response.at("output"), json::parse(R"([
    {"id":"rs_1_0","status":"completed","type":"reasoning","summary":[],
     "content":[{"type":"reasoning_text","text":"Hm"}]},
    {"id":"msg_1_1","status":"completed","type":"message","role":"assistant",
     "content":[{"type":"output_text","text":"I add","annotations":[],"logprobs":[]}]},
    {"id":"fc_1_2","status":"completed","type":"function_call","call_id":"c1","name":"add",
     "arguments":"{\"a\":4}"},
    {"id":"fc_1_3","status":"completed","type":"function_call","call_id":"c2","name":"stop",
     "arguments":"{}"}])"));
}

TEST(AnswerWriter, AClientsToolsAreCalledInTheirOriginalForm) {
  Written written(ApiFormat::Responses, R"({"tools":[{"type":"custom","name":"exec"},
    {"type":"namespace","name":"lamp","tools":[{"type":"function","name":"on"}]}]})");
  (*written).add(
      calls(R"([{"index":0,"id":"c1","function":{"name":"exec","arguments":"{\"input\": \"a"}}])"));
  (*written).add(calls(R"([{"index":0,"function":{"arguments":"\\nb\"}"}}])"));
  (*written).add(
      calls(R"([{"index":1,"id":"c2","function":{"name":"lamp__on","arguments":"{}"}}])"));
  (*written).end({});
  const Names& names = written.names;
  EXPECT_EQ(Names(names.begin() + 2, names.begin() + 6),
            (Names{"response.output_item.added", "response.custom_tool_call_input.delta",
                   "response.custom_tool_call_input.done", "response.output_item.done"}));
  EXPECT_EQ(written.events[4].at("input"), "a\nb");
  EXPECT_EQ(written.whole().at("output"), json::parse(R"([
    {"id":"fc_1_0","status":"completed","type":"custom_tool_call","call_id":"c1","name":"exec",
     "input":"a\nb"},
    {"id":"fc_1_1","status":"completed","type":"function_call","call_id":"c2","name":"on",
     "namespace":"lamp","arguments":"{}"}])"));
}

TEST(AnswerWriter, CallsWithoutAnIndexStaySeparate) {
  Written written(ApiFormat::Messages);
  (*written).add(calls(R"([{"id":"c1","function":{"name":"add","arguments":"{}"}},
                           {"id":"c2","function":{"name":"add","arguments":"{}"}}])"));
  (*written).end({});
  EXPECT_EQ(written.whole().at("content").as_array().size(), 2U);
}

TEST(AnswerWriter, AnAnswerThatWasCutIsMarked) {
  for (const ApiFormat api_format : {ApiFormat::Messages, ApiFormat::Responses}) {
    Written written(api_format);
    (*written).add({.text = "Once"});
    (*written).end({.finish = prompt::FinishReason::Length});
    const json::value whole = written.whole();
    if (api_format == ApiFormat::Messages) {
      EXPECT_EQ(whole.at("stop_reason"), "max_tokens");
    } else {
      EXPECT_EQ(written.names.back(), "response.incomplete");
      EXPECT_EQ(whole.at("incomplete_details").at("reason"), "max_output_tokens");
      EXPECT_EQ(whole.at("output").as_array().back().at("status"), "incomplete");
    }
  }
}

TEST(AnswerWriter, NoEventHasACallThatWasCutAndEarlierCallsStay) {
  using enum prompt::FinishReason;
  for (const ApiFormat api_format : {ApiFormat::Messages, ApiFormat::Responses}) {
    // A stop sequence cuts a call too.
    for (const auto& [arguments, finish] :
         {std::pair(R"({\"a\":)", Length), {"", Length}, {"{", Stop}}) {
      Written written(api_format);
      (*written).add(calls(R"([{"index":0,"id":"c1","function":{"name":"first"}}])"));
      (*written).add(calls(R"([{"index":1,"id":"c2","function":{"name":"second","arguments":")" +
                           std::string(arguments) + R"("}}])"));
      (*written).end({.finish = finish});
      for (const json::value& event : written.events) {
        EXPECT_EQ(json::serialize(event).find("second"), std::string::npos) << event;
      }
      const json::value whole = written.whole();
      const bool is_message = api_format == ApiFormat::Messages;
      EXPECT_EQ(whole.at(is_message ? "content" : "output").at(0).at("name"), "first");
      EXPECT_EQ(whole.at(is_message ? "stop_reason" : "status"),
                is_message ? "max_tokens" : "incomplete");
    }
  }
}

TEST(AnswerWriter, AFailureHasNoHalfCall) {
  Written written(ApiFormat::Responses);
  (*written).add(calls(R"([{"index":0,"id":"c1","function":{"name":"add","arguments":"{"}}])"));
  (*written).fail({.message = "gone"});
  EXPECT_EQ(written.whole().at("output"), json::array());
}

TEST(AnswerWriter, ThePiecesOfCallsMayAlternate) {
  Written written(ApiFormat::Messages);
  (*written).add(calls(R"([{"index":0,"id":"c1","function":{"name":"add","arguments":"{\"a\":"}},
                           {"index":1,"id":"c2","function":{"name":"stop","arguments":"{}"}},
                           {"index":0,"function":{"arguments":"4}"}}])"));
  (*written).end({});
  EXPECT_EQ(written.whole().at("content").at(0).at("input"), json::parse(R"({"a":4})"));
  EXPECT_EQ(written.whole().at("stop_reason"), "tool_use");
}

}  // namespace
}  // namespace murmur::openai
