#include "engine/job_body.h"

#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <exception>
#include <optional>
#include <string>
#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "engine/fake_server.h"

namespace murmur::engine {
namespace {

/// A conversation of 4096 tokens at most, before a server whose tokenizer the test chooses.
class TurnFitting : public ::testing::Test {
 protected:
  /// Returns how many messages are dropped of a chat whose questions have these texts.
  std::uint32_t dropped(const std::vector<std::string>& questions, Counting counting) {
    openai::JsonWriter out;
    out.begin_object().key("messages").begin_array();
    for (const std::string& question : questions) {
      if (&question != &questions.front()) {
        out.begin_object().member("role", "assistant").member("content", "Yes.").end_object();
      }
      out.begin_object().member("role", "user").member("content", question).end_object();
    }
    out.end_array().end_object();
    const openai::TruncatableChat chat(out.take());
    net::Endpoint endpoint;
    endpoint.host = "127.0.0.1";
    endpoint.port = server_.port();
    net::HttpClient client(io_.get_executor(), endpoint, {});
    TokenCounter counter(client, counting, "m");
    std::optional<std::uint32_t> result;
    boost::asio::co_spawn(io_, fit_turns(counter, chat, {.context_tokens = 4096}),
                          [&](const std::exception_ptr&, auto cut) { result = cut.dropped; });
    while (!result && io_.run_one_for(std::chrono::seconds(20)) > 0) {}
    return result.value_or(UINT32_MAX);
  }

  static std::string repeated(const std::string& unit, std::size_t times) {
    std::string text;
    for (std::size_t i = 0; i < times; ++i) { text += unit; }
    return text;
  }

  boost::asio::io_context io_;
  double bytes_per_token_ = 4;
  testing::FakeServer server_{
      io_, [this](const testing::FakeRequest& request) {
        const double tokens = static_cast<double>(request.body.size()) / bytes_per_token_;
        return testing::ok(R"({"input_tokens":)" + std::to_string(static_cast<int>(tokens)) + "}");
      }};
};

TEST_F(TurnFitting, KeepsATextOfLongTokensThatFits) {
  bytes_per_token_ = 6.5;
  EXPECT_EQ(dropped({repeated("afterwards ", 2000), "Who?", "When?"}, Counting::Llama), 0U);
}

TEST_F(TurnFitting, LeavesRoomForTheAnswerInAChatOfShortTokens) {
  bytes_per_token_ = 1.5;
  const std::vector<std::string> questions(6, repeated("山", 330));  // 700 tokens a turn
  EXPECT_EQ(dropped(questions, Counting::Llama), 4U);
}

TEST_F(TurnFitting, KeepsTheTurnThatAFollowUpIsAboutWithLessRoom) {
  const std::string text = repeated("word", 3700);
  EXPECT_EQ(dropped({text, "Who?"}, Counting::Llama), 0U);
  EXPECT_EQ(dropped({text, "Who?", "When?"}, Counting::Llama), 2U);
}

TEST_F(TurnFitting, DropsASmallTurnBeforeALargeOneAlone) {
  EXPECT_EQ(
      dropped({repeated("word", 700), repeated("word", 3000), "Who?", "When?"}, Counting::Llama),
      2U);
}

TEST_F(TurnFitting, CountsOnlyTheEndOfAVeryLongChat) {
  EXPECT_GT(dropped(std::vector<std::string>(2000, repeated("word", 100)), Counting::Llama), 3900U);
  EXPECT_LT(server_.requests().size(), 10U);
}

TEST_F(TurnFitting, EstimatesByScriptIfTheServerCannotCount) {
  EXPECT_EQ(dropped({repeated("word", 3200), "Who?", "When?"}, Counting::Estimate), 0U);
  EXPECT_EQ(dropped({repeated("山", 3900), "誰？", "何時？"}, Counting::Estimate), 2U);
  EXPECT_TRUE(server_.requests().empty());
}

TEST(RoomForAnswer, GrowsWithTheContextAndEndsAtTheClientsLimit) {
  EXPECT_EQ(room_for_answer(512, std::nullopt), 128U);
  EXPECT_EQ(room_for_answer(4096, std::nullopt), 512U);
  EXPECT_EQ(room_for_answer(32768, std::nullopt), 4096U);
  EXPECT_EQ(room_for_answer(1024, 200), 200U);
  EXPECT_EQ(room_for_answer(1024, 1), 128U);
}

}  // namespace
}  // namespace murmur::engine
