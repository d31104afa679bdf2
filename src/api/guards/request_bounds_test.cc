#include "api/guards/request_bounds.h"

#include <gtest/gtest.h>

#include <string>

#include "api/chat/chat_request.h"

namespace murmur::openai {
namespace {

/// Returns the error for a body with this one member, and checks that it names the field.
std::string told_of(std::string_view name, std::string_view value) {
  std::string body = "{\"";
  body.append(name).append("\":").append(value).append("}");
  const auto head = RequestBody(body).head();
  if (head) { return "taken"; }
  EXPECT_EQ(head.error().status, 400U);
  EXPECT_EQ(head.error().code, "bad_request");
  EXPECT_TRUE(head.error().param.starts_with(name)) << head.error().param;
  return head.error().message.text().substr(head.error().param.size() + 2);
}

std::string list_of(std::size_t count, std::string_view entry) {
  std::string list = "[";
  for (std::size_t i = 0; i < count; ++i) { list.append(i == 0 ? "" : ",").append(entry); }
  return list + "]";
}

std::string repeated(std::size_t times, std::string_view text) {
  std::string all;
  for (std::size_t i = 0; i < times; ++i) { all += text; }
  return all;
}

std::string quoted(const std::string& text) { return '"' + text + '"'; }

TEST(RequestBounds, ANumberThatCostsMemoryForEachJobHasAMaximum) {
  for (const char* name : {"repeat_last_n", "dry_penalty_last_n"}) {
    EXPECT_EQ(told_of(name, "1048576"), "taken");
    EXPECT_EQ(told_of(name, "2147483647"), "must be at most 1048576");
    EXPECT_EQ(told_of(name, "1e9"), "must be at most 1048576");
    EXPECT_EQ(told_of(name, "-1"), "taken");
  }
  for (const char* name : {"n_probs", "logprobs", "top_logprobs"}) {
    EXPECT_EQ(told_of(name, "20"), "taken");
    EXPECT_EQ(told_of(name, "151936"), "must be at most 100");
  }
  EXPECT_EQ(told_of("logprobs", "true"), "taken");
}

TEST(RequestBounds, AListThatIsSearchedForEachTokenHasAMaximum) {
  EXPECT_EQ(told_of("stop", list_of(100, R"("a")")), "taken");
  EXPECT_EQ(told_of("stop", list_of(101, R"("a")")), "must have at most 100 entries");
  EXPECT_EQ(told_of("stop", quoted(std::string(200, 'a'))), "taken");
  EXPECT_EQ(told_of("samplers", list_of(51, R"("top_k")")), "must have at most 50 entries");
  EXPECT_EQ(told_of("samplers", quoted(std::string(51, 'k'))), "must have at most 50 bytes");
  EXPECT_EQ(told_of("logit_bias", list_of(10'001, "[1,1]")), "must have at most 10000 entries");
  EXPECT_EQ(told_of("dry_sequence_breakers", list_of(21, R"("a")")),
            "must have at most 20 entries");
}

TEST(RequestBounds, AGrammarHasADepthANumberOfRulesAndALength) {
  const auto told = [](const std::string& grammar) { return told_of("grammar", quoted(grammar)); };
  const auto nested = [](std::size_t depth) {
    return "root ::= " + repeated(depth, "(") + "[a-z]" + repeated(depth, ")");
  };
  EXPECT_EQ(told(nested(100)), "taken");
  EXPECT_EQ(told(nested(101)), "must have at most 100 nested brackets");
  EXPECT_EQ(told(nested(50'000)), "must have at most 100 nested brackets");
  EXPECT_EQ(told("root ::= [a-z]" + repeated(2'000, "\\nr ::= r")),
            "must have at most 2000 rules, alternatives and brackets");
  EXPECT_EQ(told("root ::= ([a-z]?){0,2000} ([a-z]?){0,2000} ([a-z]?){0,2000}"),
            "must have at most 2000 rules, alternatives and brackets");
  EXPECT_EQ(told("root ::= \\\"" + std::string(1'000, 'a') + "\\\" {2000}"),
            "must have at most 200000 characters, counting repetitions in full");
  EXPECT_EQ(told("root ::= [a-z]{1,3} [a-z]{2} [a-z]{4,}"), "taken");
  EXPECT_EQ(told("root ::= [a-z]{3,1}"), "has a repetition {m,n} with m > n");
  for (const std::string count : {"{200001}", "{ 2001 ,}", "{99999999999999999999999}"}) {
    EXPECT_EQ(told("root ::= [a-z]" + count), "has a repetition {m} or {m,n} with m > 2000");
  }
  EXPECT_EQ(told("root ::= [a-z]{2000} [a-z]{1,5000}"), "taken");
  EXPECT_EQ(told("%llguidance {}"), "must be GBNF: this engine does not support llguidance");
}

TEST(RequestBounds, JsonWithinATextHasAMaximumDepth) {
  const auto told = [](std::size_t depth) {
    const std::string arguments =
        quoted(repeated(depth, "[") + "\\\"[[[\\\"" + repeated(depth, "]"));
    const std::string call = R"([{"tool_calls":[{"function":{"arguments":)" + arguments + "}}]}]";
    return told_of("messages", call);
  };
  EXPECT_EQ(told(64), "taken");
  EXPECT_EQ(told(65), "must have at most 64 levels");
}

TEST(RequestBounds, LlamaServersInternalFieldsAreRefused) {
  EXPECT_EQ(told_of("grammar_triggers", R"([{"type":99,"value":""}])"),
            "is internal to llama-server and cannot be set");
  EXPECT_EQ(told_of("chat_parser", R"("{}")"), "is internal to llama-server and cannot be set");
  EXPECT_EQ(told_of("chat_format", "999"), "is internal to llama-server and cannot be set");
}

TEST(RequestBounds, ApplyToRunsToo) {
  const std::string body =
      R"({"messages":[{"role":"user","content":"Why?"}],"grammar":")" + repeated(101, "(") + "\"}";
  const auto request = RequestBody(body).chat();
  ASSERT_FALSE(request);
  EXPECT_EQ(request.error().param, "grammar");
}

}  // namespace
}  // namespace murmur::openai
