#include "engine/scripted_engine.h"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "api/chat/chat_chunk.h"
#include "engine/recording_sink.h"

namespace murmur::engine {
namespace {

constexpr JobId kOne{1};
constexpr JobId kTwo{2};

class ScriptedEngineTest : public ::testing::Test {
 protected:
  void launch(const std::string& script) {
    auto parsed = parse_script(script);
    ASSERT_TRUE(parsed.has_value()) << parsed.error().message;
    engine_.emplace(io_.get_executor(), std::move(*parsed), sink_);
    engine_->launch();
    io_.run_one();
    ASSERT_EQ(sink_.ready.size(), 1U);
  }
  /// Runs until nothing is left to do.
  void play() {
    io_.restart();
    io_.run();
  }
  template <class Condition>
  void play_until(Condition condition) {
    io_.restart();
    while (!condition()) { ASSERT_GT(io_.run_one(), 0U); }
  }

  boost::asio::io_context io_;
  RecordingSink sink_;
  std::optional<ScriptedEngine> engine_;
};

TEST_F(ScriptedEngineTest, AnswersByTheFirstRuleThatMatches) {
  launch(R"({"model": "tiny", "rules": [{"when": "France", "answer": "It is Paris."}]})");
  EXPECT_EQ(sink_.ready[0].model, "tiny");
  engine_->start(kOne, chat("the capital of France?"));
  engine_->start(kTwo, chat("of Spain?"));
  EXPECT_TRUE(sink_.jobs.empty());  // not called from inside start()
  play();
  EXPECT_EQ(sink_.jobs[kOne].text(), "It is Paris.");
  ASSERT_NE(sink_.jobs[kOne].done(), nullptr);
  EXPECT_EQ(sink_.jobs[kOne].done()->finish, prompt::FinishReason::Stop);
  EXPECT_EQ(sink_.jobs[kOne].done()->usage.prompt_tokens, 4U);
  EXPECT_EQ(sink_.jobs[kOne].done()->usage.completion_tokens, 3U);
  ASSERT_NE(sink_.jobs[kTwo].failure(), nullptr);
  EXPECT_EQ(sink_.jobs[kTwo].failure()->message, "no rule of the script matches this prompt");
}

TEST_F(ScriptedEngineTest, GivesOddsOnlyToAFormThatAsksForThem) {
  launch(R"({"rules": [{"answer": "Yes", "odds": {"Yes": 0.75, "No": 0.25}}]})");
  auto judging = std::get<prompt::ChatGeneration>(*chat("well?"));
  judging.form =
      std::make_shared<const prompt::AnswerForm>(prompt::AnswerForm{R"("logprobs":true)"});
  engine_->start(kOne, std::make_shared<const prompt::Generation>(judging));
  engine_->start(kTwo, chat("well?"));
  play();
  const prompt::Delta& judged = sink_.jobs[kOne].deltas.at(1);
  ASSERT_EQ(judged.odds.size(), 2U);
  EXPECT_NEAR(openai::parse_chunk(*judged.event)->odds.at(1).probability, 0.25, 1e-6);
  EXPECT_TRUE(sink_.jobs[kTwo].deltas.at(0).odds.empty());
  EXPECT_FALSE(parse_script(R"({"rules": [{"odds": {"Yes": 2}}]})"));
}

TEST_F(ScriptedEngineTest, SendsOneTokenPerTickAtALowRateAndSeveralAtAHighOne) {
  launch(R"({"rules": [{"when": "slow", "answer": "a b c d", "tokens_per_s": 200},
                       {"answer": "a b c d e f g h i j k", "tokens_per_s": 1000, "ttft_ms": 1}]})");
  engine_->start(kOne, chat("slow"));
  engine_->start(kTwo, chat("fast"));
  play();
  EXPECT_EQ(sink_.jobs[kOne].deltas.size(), 4U);
  EXPECT_EQ(sink_.jobs[kOne].deltas[1].text, " b");
  EXPECT_EQ(sink_.jobs[kTwo].deltas.size(), 3U);
  EXPECT_EQ(sink_.jobs[kTwo].deltas[0].tokens, 5U);
}

TEST_F(ScriptedEngineTest, StopsAtMaxTokens) {
  launch(R"({"rules": [{"answer": "one two three"}]})");
  engine_->start(kOne, chat("count", {.max_tokens = 2}));
  play();
  EXPECT_EQ(sink_.jobs[kOne].text(), "one two");
  EXPECT_EQ(sink_.jobs[kOne].done()->finish, prompt::FinishReason::Length);
}

TEST_F(ScriptedEngineTest, GivesJobsTheirServiceTimesInTurn) {
  launch(R"({"service_ms": [3600000, 0], "rules": [{"answer": "a b", "tokens_per_s": 0.001}]})");
  for (std::uint64_t job = 1; job <= 4; ++job) { engine_->start(JobId{job}, chat("x")); }
  // An hour, no time, and again from the first.
  play_until([&] { return sink_.jobs[JobId{4}].ended(); });
  EXPECT_EQ(sink_.history, (std::vector<std::string>{"ready", "ended 2", "ended 4"}));
  EXPECT_EQ(sink_.jobs[kTwo].deltas.size(), 1U);  // the text in one piece
  EXPECT_TRUE(sink_.jobs[kOne].deltas.empty());
}

TEST_F(ScriptedEngineTest, EchoesThePromptAsTheModelWouldReadIt) {
  launch(R"({"rules": [{"echo": true}]})");
  const prompt::Proposals proposals = {"rain", "sun"};
  engine_->start(kOne, chat("weather?", {}, std::make_shared<prompt::Proposals>(proposals)));
  play();
  const std::string text = sink_.jobs[kOne].text();
  EXPECT_TRUE(text.starts_with("weather?"));
  EXPECT_NE(text.find("\nsun\n"), std::string::npos);
}

TEST_F(ScriptedEngineTest, FailsAfterTheAnswersText) {
  launch(R"({"rules": [{"answer": "half an", "fail": "out of memory"}]})");
  engine_->start(kOne, chat("x"));
  play();
  EXPECT_EQ(sink_.jobs[kOne].text(), "half an");
  EXPECT_EQ(sink_.jobs[kOne].failure()->kind, FailureKind::EngineFailed);
  EXPECT_EQ(sink_.jobs[kOne].failure()->message, "out of memory");
}

TEST_F(ScriptedEngineTest, HangsUntilItIsCancelled) {
  launch(R"({"rules": [{"answer": "well", "hang": true}]})");
  engine_->start(kOne, chat("x"));
  play_until([&] { return !sink_.jobs[kOne].deltas.empty(); });
  engine_->cancel(kOne);
  engine_->cancel(kOne);
  EXPECT_FALSE(sink_.jobs[kOne].ended());  // not called from inside cancel()
  play();
  EXPECT_EQ(sink_.jobs[kOne].failure()->kind, FailureKind::Cancelled);
  EXPECT_EQ(sink_.history.back(), "ended 1");
}

TEST_F(ScriptedEngineTest, CancelsAJobBeforeItBeganAndIgnoresUnknownOnes) {
  launch(R"({"rules": [{"answer": "never"}]})");
  engine_->start(kOne, chat("x"));
  engine_->cancel(kOne);
  engine_->cancel(kTwo);
  play();
  EXPECT_EQ(sink_.jobs[kOne].failure()->kind, FailureKind::Cancelled);
  EXPECT_TRUE(sink_.jobs[kOne].deltas.empty());
  EXPECT_FALSE(sink_.jobs.contains(kTwo));
}

TEST_F(ScriptedEngineTest, CrashesWithAllItsJobsAndComesBack) {
  launch(R"({"rules": [{"when": "boom", "crash": true, "restart_ms": 1},
                       {"when": "after", "answer": "back"}, {"hang": true}]})");
  engine_->start(kOne, chat("wait"));
  play_until([&] { return io_.poll_one() == 0; });
  engine_->start(kTwo, chat("boom"));
  play();
  EXPECT_EQ(sink_.history,
            (std::vector<std::string>{"ready", "lost", "ended 1", "ended 2", "ready"}));
  EXPECT_EQ(sink_.jobs[kOne].failure()->kind, FailureKind::EngineFailed);
  engine_->start(JobId{3}, chat("after"));
  play();
  EXPECT_EQ(sink_.jobs[JobId{3}].text(), "back");
}

TEST_F(ScriptedEngineTest, RefusesJobsWhileItIsAway) {
  launch(R"({"rules": [{"crash": true, "restart_ms": 3600000}]})");
  engine_->start(kOne, chat("x"));
  play_until([&] { return !sink_.lost.empty(); });
  engine_->start(kTwo, chat("x"));
  play_until([&] { return sink_.jobs[kTwo].ended(); });
  EXPECT_EQ(sink_.jobs[kTwo].failure()->kind, FailureKind::EngineUnavailable);
}

TEST_F(ScriptedEngineTest, AnswersAPlainBodyWithEventsLikeTheRealEngines) {
  launch(R"({"rules": [{"when": "hi", "answer": "hello there"}]})");
  engine_->start(kOne, plain(R"({"model":"tiny","messages":[{"role":"user","content":"hi"}]})"));
  play();
  std::string text;
  std::optional<prompt::FinishReason> finish;
  std::optional<prompt::Usage> usage;
  for (const prompt::Delta& delta : sink_.jobs[kOne].deltas) {
    ASSERT_NE(delta.event, nullptr);
    const auto chunk = openai::parse_chunk(*delta.event);
    ASSERT_TRUE(chunk.has_value()) << *delta.event;
    EXPECT_EQ(chunk->model, "tiny");
    text += chunk->text;
    if (chunk->finish) { finish = chunk->finish; }
    if (chunk->usage) { usage = chunk->usage; }
  }
  EXPECT_EQ(text, "hello there");
  EXPECT_EQ(finish, prompt::FinishReason::Stop);
  EXPECT_EQ(usage->completion_tokens, 2U);
}

TEST_F(ScriptedEngineTest, RefusesAPlainBodyThatItCannotRead) {
  launch(R"({"rules": [{}]})");
  engine_->start(kOne, plain(R"({"model":"tiny","messages":7})"));
  play();
  EXPECT_EQ(sink_.jobs[kOne].failure()->kind, FailureKind::BadRequest);
}

TEST_F(ScriptedEngineTest, SendsNothingAfterItsDestruction) {
  launch(R"({"rules": [{"answer": "a b c", "tokens_per_s": 100}]})");
  engine_->start(kOne, chat("x"));
  engine_.reset();
  play();
  EXPECT_TRUE(sink_.jobs.empty());
}

TEST_F(ScriptedEngineTest, RefusesWhatItCannotPlay) {
  launch(R"({"rules": [{"answer": "yes"}]})");
  engine_->start(kOne, std::make_shared<const prompt::Generation>(openai::wrapped(
                           {R"({"input":"x"})", openai::ApiFormat::Whole, "/v1/embeddings"})));
  std::optional<std::variant<openai::EngineReply, Failure>> reply;
  engine_->query({.path = "/props"}, [&](auto said) { reply = std::move(said); });
  EXPECT_FALSE(reply.has_value());  // not called from inside query()
  play();
  ASSERT_NE(sink_.jobs[kOne].failure(), nullptr);
  EXPECT_EQ(sink_.jobs[kOne].failure()->said->status, 501U);
  ASSERT_TRUE(reply.has_value());
  EXPECT_EQ(std::get<openai::EngineReply>(*reply).status, 501U);
}

TEST_F(ScriptedEngineTest, WritesAsManyAnswersAsRequested) {
  launch(R"({"rules": [{"answer": "a b"}]})");
  auto conversation =
      std::make_shared<const prompt::Conversation>(1, prompt::Message{prompt::Role::User, "?"});
  auto form = std::make_shared<const prompt::AnswerForm>(prompt::AnswerForm{"", 2});
  engine_->start(kOne, std::make_shared<const prompt::Generation>(
                           prompt::ChatGeneration{{std::move(conversation)}, {}, std::move(form)}));
  play();
  const auto& record = sink_.jobs[kOne];
  EXPECT_EQ(record.text(), "a ba b");
  EXPECT_EQ(record.deltas.front().choice, 0U);
  EXPECT_EQ(record.deltas.back().choice, 2U);  // the usage, after both
  for (const prompt::Delta& delta : record.deltas) { EXPECT_NE(delta.event, nullptr); }
  EXPECT_EQ(record.done()->usage.completion_tokens, 4U);
}

}  // namespace
}  // namespace murmur::engine
