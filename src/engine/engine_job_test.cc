#include "engine/engine_job.h"

#include <gtest/gtest.h>

#include "engine/recording_sink.h"

namespace murmur::engine {
namespace {

// Events of llama.cpp, shortened.
constexpr const char* kProgress =
    R"({"choices":[{"finish_reason":null,"index":0,"delta":{"role":"assistant","content":null}}],)"
    R"("object":"chat.completion.chunk","prompt_progress":{"total":43,"cache":0,"processed":9}})";
constexpr const char* kText =
    R"({"choices":[{"finish_reason":null,"index":0,"delta":{"content":"He"}}],)"
    R"("object":"chat.completion.chunk"})";
constexpr const char* kFinish = R"({"choices":[{"finish_reason":"length","index":0,"delta":{}}],)"
                                R"("object":"chat.completion.chunk"})";
constexpr const char* kUsage =
    R"({"choices":[],"object":"chat.completion.chunk",)"
    R"("usage":{"completion_tokens":3,"prompt_tokens":43,"total_tokens":46}})";

TEST(EventReader, NumbersToolCallsThatHaveOneIndexAndDifferentIds) {
  EventReader reader(*plain("{}"));
  const auto call = [](const std::string& id) {
    return R"({"choices":[{"index":0,"delta":{"tool_calls":[{"index":0,"id":")" + id + R"("}]}}]})";
  };
  const auto first = reader.read("", call("c1"));
  const auto second = reader.read("", call("c2"));
  ASSERT_TRUE(first && second);
  EXPECT_EQ(*first->event, call("c1"));
  EXPECT_NE(second->event->find(R"({"index":1,"id":"c2"})"), std::string::npos) << *second->event;
}

TEST(EventReader, GivesTheTextAndTheOddsOfAGenerationWithAForm) {
  const auto form = std::make_shared<const prompt::AnswerForm>();
  EventReader reader(prompt::ChatGeneration{.form = form});
  const auto delta = reader.read("", R"({"choices":[{"delta":{"content":"No"},"logprobs":{
      "content":[{"token":"No","logprob":0,"top_logprobs":[{"token":"No","logprob":0}]}]}}]})");
  ASSERT_TRUE(delta.has_value());
  EXPECT_EQ(delta->text, "No");
  ASSERT_EQ(delta->odds.size(), 1U);
  EXPECT_EQ(delta->odds[0].probability, 1);
}

TEST(EventReader, ReadsTextTokensAndTheEndOfAComposedGeneration) {
  EventReader reader(*chat("x"));
  const auto alive = reader.read("", kProgress);  // an empty piece: still reading the prompt
  ASSERT_TRUE(alive.has_value());
  EXPECT_EQ(alive->tokens, 0U);
  const auto delta = reader.read("", kText);
  ASSERT_TRUE(delta.has_value());
  EXPECT_EQ(delta->text, "He");
  EXPECT_EQ(delta->tokens, 1U);
  EXPECT_EQ(delta->event, nullptr);
  EXPECT_FALSE(reader.read("", kFinish).has_value());
  EXPECT_FALSE(reader.read("", kUsage).has_value());
  EXPECT_FALSE(reader.read("", "[DONE]").has_value());
  const auto end = reader.end();
  ASSERT_TRUE(std::holds_alternative<prompt::GenerationEnd>(end));
  EXPECT_EQ(std::get<prompt::GenerationEnd>(end).finish, prompt::FinishReason::Length);
  EXPECT_EQ(std::get<prompt::GenerationEnd>(end).usage.prompt_tokens, 43U);
  EXPECT_EQ(std::get<prompt::GenerationEnd>(end).usage.completion_tokens, 3U);
}

TEST(EventReader, PassesEveryEventOfAPlainGenerationOnUnchanged) {
  EventReader reader(*plain("{}"));
  for (const char* event : {kText, kFinish, kUsage}) {
    const auto delta = reader.read("", event);
    ASSERT_TRUE(delta.has_value());
    EXPECT_EQ(*delta->event, event);
  }
  EXPECT_FALSE(reader.read("", "[DONE]").has_value());
}

TEST(EventReader, ReportsThePrefillOnlyOnTheClientsRequest) {
  EXPECT_FALSE(EventReader(*plain("{}")).read("", kProgress).has_value());
  EXPECT_TRUE(EventReader(*plain(R"({"return_progress":true})")).read("", kProgress).has_value());
}

TEST(ReadingPace, LearnsHowMuchAttentionSlowsTheModel) {
  for (const double half_speed_at : {2000.0, 6000.0, 50'000.0}) {
    const auto seconds = [&](double tokens) {
      return tokens * (1 + tokens / half_speed_at / 2) / 40;
    };
    for (const double cached : {0, 4096}) {
      ReadingPace pace;
      const double total = cached + 8192;
      EXPECT_EQ(pace.seconds_left(cached, total, 0), 0U);
      for (double done = cached + 256; done < total; done += 256) {
        const double said = pace.seconds_left(done, total, seconds(done) - seconds(cached));
        const double error = done < cached + 3000 ? 0.6 : 0.15;
        EXPECT_NEAR(said / (seconds(total) - seconds(done)), 1, error) << half_speed_at << done;
      }
    }
  }
}

TEST(EventReader, FailsIfTheStreamBreaksOffIsInvalidOrHasAnError) {
  EventReader broken(*chat("x"));
  (void)broken.read("", kText);
  EXPECT_EQ(std::get<Failure>(broken.end()).kind, FailureKind::EngineFailed);

  EventReader nonsense(*chat("x"));
  EXPECT_FALSE(nonsense.read("", "<html>").has_value());
  EXPECT_EQ(std::get<Failure>(nonsense.end()).kind, FailureKind::EngineFailed);

  EventReader error(*chat("x"));
  (void)error.read("", R"({"error":{"code":500,"message":"boom","type":"server_error"}})");
  EXPECT_NE(std::get<Failure>(error.end()).message.find("boom"), std::string::npos);
}

std::shared_ptr<const prompt::Generation> plain_in(openai::ApiFormat api_format, std::string body) {
  return std::make_shared<const prompt::Generation>(
      openai::wrapped({std::move(body), api_format, "/"}));
}

TEST(EventReader, PassesNamedEventsOnAndCountsTheirTokens) {
  EventReader reader(*plain_in(openai::ApiFormat::Messages, "{}"));
  const auto start = reader.read(
      "message_start", R"({"type":"message_start","message":{"usage":{"input_tokens":9}}})");
  ASSERT_TRUE(start.has_value());
  EXPECT_EQ(start->event_name, "message_start");
  EXPECT_EQ(start->tokens, 0U);
  const auto text = reader.read("content_block_delta", R"({"type":"content_block_delta"})");
  EXPECT_EQ(text->tokens, 1U);
  (void)reader.read("message_delta",
                    R"({"type":"message_delta","delta":{"stop_reason":"end_turn"},)"
                    R"("usage":{"output_tokens":1}})");
  const auto end = reader.end();
  ASSERT_TRUE(std::holds_alternative<prompt::GenerationEnd>(end));
  EXPECT_EQ(std::get<prompt::GenerationEnd>(end).usage.prompt_tokens, 9U);
}

TEST(EventReader, KeepsTheEnginesErrorForAClientsOwnRequest) {
  constexpr const char* kError = R"({"code":500,"message":"boom","type":"server_error"})";
  EventReader reader(*plain_in(openai::ApiFormat::Messages, "{}"));
  EXPECT_FALSE(reader.read("error", kError).has_value());
  const auto end = reader.end();
  ASSERT_NE(std::get<Failure>(end).said, nullptr);
  EXPECT_EQ(std::get<Failure>(end).said->body, kError);
}

TEST(EventReader, PassesTheEventsOfAnAnswerWithAFormOn) {
  auto generation = std::get<prompt::ChatGeneration>(*chat("x"));
  generation.form = std::make_shared<const prompt::AnswerForm>();
  EventReader reader(prompt::Generation{generation});
  const auto delta = reader.read("", kText);
  ASSERT_TRUE(delta.has_value());
  EXPECT_EQ(delta->text, "He");
  EXPECT_EQ(*delta->event, kText);
}

}  // namespace
}  // namespace murmur::engine
