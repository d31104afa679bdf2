#include "api/backends/engine_event.h"

#include <gtest/gtest.h>

namespace murmur::openai {
namespace {

EngineEvent read(ApiFormat api_format, std::string_view json, std::string_view name = "") {
  const auto event = parse_engine_event(api_format, name, json);
  EXPECT_TRUE(event) << json;
  return event ? *event : EngineEvent{};
}

TEST(EngineEvent, APieceOfTextIsATokenInEveryFormat) {
  EXPECT_TRUE(read(ApiFormat::Text, R"({"choices":[{"text":"a"}]})").has_text);
  EXPECT_TRUE(read(ApiFormat::Native, R"({"content":"a","stop":false})").has_text);
  EXPECT_TRUE(read(ApiFormat::Messages, R"({"type":"content_block_delta"})").has_text);
}

TEST(EngineEvent, TheLastOneHasTheFinishReasonAndTheUsage) {
  const auto text = read(ApiFormat::Text, R"({"choices":[{"text":"","finish_reason":"length"}],)"
                                          R"("usage":{"prompt_tokens":3,"completion_tokens":2},)"
                                          R"("timings":{"predicted_ms":1500}})");
  EXPECT_EQ(text.finish, prompt::FinishReason::Length);
  EXPECT_EQ(text.prompt_tokens, 3U);
  EXPECT_EQ(text.completion_tokens, 2U);
  EXPECT_EQ(text.decode_time, std::chrono::milliseconds(1500));

  const auto native = read(ApiFormat::Native,
                           R"({"content":"","stop":true,"stop_type":"eos","tokens_predicted":2})");
  EXPECT_EQ(native.finish, prompt::FinishReason::Stop);
  EXPECT_EQ(native.completion_tokens, 2U);

  const auto message =
      read(ApiFormat::Messages, R"({"type":"message_delta","delta":{"stop_reason":"max_tokens"},)"
                                R"("usage":{"output_tokens":2}})");
  EXPECT_EQ(message.finish, prompt::FinishReason::Length);
}

TEST(EngineEvent, AnEndReducedByTheClientIsStillAnEnd) {
  EXPECT_TRUE(read(ApiFormat::Native, R"({"content":""})").finish.has_value());
  EXPECT_FALSE(read(ApiFormat::Native, R"({"content":"","stop":false})").finish.has_value());
}

TEST(EngineEvent, APrefillIsProgressWithoutText) {
  const auto event =
      read(ApiFormat::Native, R"({"content":"","stop":false,"prompt_progress":{"total":9}})");
  EXPECT_TRUE(event.prefill_progress);
  EXPECT_FALSE(event.has_text);
}

TEST(EngineEvent, AnErrorIsRecognisedByItsNameOrItsMember) {
  const auto named =
      read(ApiFormat::Messages, R"({"code":500,"message":"boom","type":"server_error"})", "error");
  ASSERT_TRUE(named.error.has_value());
  EXPECT_EQ(named.error->message, "boom");
  EXPECT_TRUE(read(ApiFormat::Text, R"({"error":{"code":400,"message":"no"}})").error.has_value());
}

TEST(EngineEvent, InvalidJsonIsAnError) {
  EXPECT_FALSE(parse_engine_event(ApiFormat::Text, "", "<html>"));
}

}  // namespace
}  // namespace murmur::openai
