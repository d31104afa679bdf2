#include "cli/ask/answer_reader.h"

#include <gtest/gtest.h>

#include <vector>

namespace murmur::cli {
namespace {

class RecordingView : public AnswerView {
 public:
  void on_proposal(const ProposalPiece& piece, Duration /*elapsed*/) override {
    seen.push_back(piece.node + ": " + piece.text);
  }
  void on_text(std::string_view text, Duration /*elapsed*/) override { seen.emplace_back(text); }
  void on_tick(Duration /*elapsed*/) override {}
  void on_end() override {}
  std::vector<std::string> seen;
};

const char* const kFirst = R"({"choices":[{"delta":{"content":"The "}}]})";
const char* const kSecond = R"({"choices":[{"delta":{"content":"Rhine"}}]})";
const char* const kLast =
    R"({"choices":[{"delta":{},"finish_reason":"stop"}],"murmur":{"path":"vote","layers":[]}})";
const char* const kUsageEvent =
    R"({"choices":[],"usage":{"prompt_tokens":3,"completion_tokens":2}})";

class AnswerReaderTest : public testing::Test {
 protected:
  RecordingView view;
  Duration now = 0ms;
  AnswerReader reader{view, [this] { return now; }};
};

TEST_F(AnswerReaderTest, JoinsThePiecesOfAnAnswer) {
  now = 100ms;
  EXPECT_TRUE(
      reader.take(R"({"murmur":{"proposal":{"layer":1,"seat":0,"node":"b","text":"Elbe"}}})"));
  now = 300ms;
  EXPECT_TRUE(reader.take(kFirst));
  now = 400ms;
  EXPECT_TRUE(reader.take(kSecond) && reader.take(kLast));
  now = 500ms;
  EXPECT_TRUE(reader.take(kUsageEvent) && reader.take("[DONE]"));

  const auto answer = reader.finish();
  ASSERT_TRUE(answer.has_value());
  EXPECT_EQ(answer->text, "The Rhine");
  EXPECT_EQ(answer->ttft, 300ms);
  EXPECT_EQ(answer->latency, 400ms);
  EXPECT_EQ(answer->report->path, "vote");
  EXPECT_EQ(answer->usage->completion_tokens, 2U);
  EXPECT_EQ(view.seen, (std::vector<std::string>{"b: Elbe", "The ", "Rhine"}));
}

TEST_F(AnswerReaderTest, KeepsOnlyTheThoughtsOfTheLastWriter) {
  for (const std::string node : {"desk", "laptop"}) {
    EXPECT_TRUE(reader.take(R"({"murmur":{"progress":{"layer":0,"state":"pending","node":")" +
                            node + R"("}}})"));
    EXPECT_TRUE(reader.take(R"({"choices":[{"delta":{"reasoning_content":")" + node + R"("}}]})"));
  }
  EXPECT_TRUE(reader.take(kFirst) && reader.take(kLast) && reader.take("[DONE]"));
  EXPECT_EQ(reader.finish()->reasoning, "laptop");
}

TEST_F(AnswerReaderTest, AStreamWithoutAFinishIsNoAnswer) {
  EXPECT_TRUE(reader.take(kFirst));
  EXPECT_EQ(reader.finish().error().message, "the node broke off its answer");
}

TEST_F(AnswerReaderTest, AStreamWithoutDoneIsNoAnswer) {
  EXPECT_TRUE(reader.take(kFirst) && reader.take(kLast));
  EXPECT_FALSE(reader.finish().has_value());
}

TEST_F(AnswerReaderTest, AnErrorInTheStreamStopsTheReading) {
  EXPECT_TRUE(reader.take(kFirst));
  EXPECT_FALSE(reader.take(R"({"error":{"message":"the engine died"}})"));
  EXPECT_EQ(reader.finish().error().message, "the engine died");
}

TEST_F(AnswerReaderTest, InvalidJsonStopsTheReading) {
  EXPECT_FALSE(reader.take("<html>"));
  EXPECT_FALSE(reader.finish().has_value());
}

TEST(AnswerEvent, AChunkCarriesAPieceOfTheAnswer) {
  const auto event = parse_answer_event(
      R"({"choices":[{"index":0,"delta":{"content":"Rhine"},"finish_reason":null}]})");
  ASSERT_TRUE(event.has_value());
  EXPECT_EQ(event->text, "Rhine");
  EXPECT_EQ(event->finish_reason, "");
  EXPECT_FALSE(event->proposal || event->report || event->usage);
}

TEST(AnswerEvent, AProposalsTextIsNotPartOfTheAnswer) {
  const auto event = parse_answer_event(
      R"({"choices":[{"index":0,"delta":{},"finish_reason":null}],)"
      R"("murmur":{"proposal":{"layer":2,"seat":1,"node":"node-3","text":"Elbe"}}})");
  ASSERT_TRUE(event.has_value() && event->proposal);
  EXPECT_EQ(event->text, "");
  EXPECT_EQ(event->proposal->layer, 2U);
  EXPECT_EQ(event->proposal->seat, 1U);
  EXPECT_EQ(event->proposal->node, "node-3");
  EXPECT_EQ(event->proposal->text, "Elbe");
}

TEST(AnswerEvent, UsageComesInAChunkWithoutChoices) {
  const auto event =
      parse_answer_event(R"({"choices":[],"usage":{"prompt_tokens":5,"completion_tokens":7}})");
  ASSERT_TRUE(event.has_value() && event->usage);
  EXPECT_EQ(event->usage->prompt_tokens, 5U);
  EXPECT_EQ(event->usage->completion_tokens, 7U);
}

TEST(AnswerEvent, AnErrorInTheStreamKeepsItsMessage) {
  const auto event = parse_answer_event(R"({"error":{"message":"the engine died","code":500}})");
  ASSERT_TRUE(event.has_value());
  EXPECT_EQ(event->error, "the engine died");
}

TEST(AnswerEvent, InvalidJsonIsAnError) {
  for (const char* text : {"", "[1]", "{", "[DONE]", "{\"a\":\"\xff\"}"}) {
    EXPECT_FALSE(parse_answer_event(text).has_value()) << text;
  }
}

TEST(AnswerEvent, FieldsOfAnotherTypeCountAsMissing) {
  const auto event = parse_answer_event(
      R"({"choices":[{"delta":{"content":7}}],"usage":{"prompt_tokens":-1,"completion_tokens":1.5},)"
      R"("murmur":{"proposal":{"layer":"one","seat":1e30,"node":null,"text":[]}}})");
  ASSERT_TRUE(event.has_value());
  EXPECT_EQ(event->text, "");
  EXPECT_EQ(event->usage->prompt_tokens, 0U);
  EXPECT_EQ(event->usage->completion_tokens, 0U);
  EXPECT_EQ(event->proposal->layer, 0U);
  EXPECT_EQ(event->proposal->seat, 0U);
}

TEST(ErrorMessage, IsFoundInAllCommonForms) {
  EXPECT_EQ(error_message(R"({"error":{"message":"queue full"}})"), "queue full");
  EXPECT_EQ(error_message(R"({"error":"queue full"})"), "queue full");
  EXPECT_EQ(error_message("<html>\n<h1>Bad gateway</h1>"), "<html> <h1>Bad gateway</h1>");
  EXPECT_EQ(error_message(""), "no reason was given");
  EXPECT_LE(error_message(std::string(100'000, 'x')).size(), 300U);
}

}  // namespace
}  // namespace murmur::cli
