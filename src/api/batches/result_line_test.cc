#include "api/batches/result_line.h"

#include <gtest/gtest.h>

#include "api/json/json_reader.h"

namespace murmur::openai {
namespace {

constexpr ResultHead kThirdLine{.batch_id = "batch_ab", .line = 3, .custom_id = "q"};

TEST(ResultLine, IsOneLineAndNamesTheModelThatWroteIt) {
  EXPECT_EQ(result_line(kThirdLine, {.body = "{\"model\":\"murmur\",\"a\":[\r\n1]}",
                                     .member = "desk",
                                     .model = "small"}),
            R"({"id":"batch_req_ab_3","custom_id":"q","response":{"status_code":200,)"
            R"("request_id":"ab_3","body":{"model":"small","a":[  1]}},"error":null,)"
            R"("murmur":{"line":3,"member":"desk","model":"small"}})");
}

TEST(ResultLine, AnErrorThatIsNoJsonBecomesAMessage) {
  JsonReader line(result_line(kThirdLine, {.status = 502, .body = "Bad\nGateway"}), {});
  EXPECT_EQ(line.root()["response"]["body"]["error"]["message"].text(), "Bad\nGateway");
}

TEST(ResultLine, AnExpiredRequestHasNoResponse) {
  JsonReader line(error_line(kThirdLine, batch_expired()), {});
  EXPECT_FALSE(line.root()["response"].exists());
  EXPECT_EQ(line.root()["error"]["code"].text(), "batch_expired");
  EXPECT_EQ(line.root()["error"]["line"].if_number(), 3);
}

TEST(AnswerText, HasTextAndCallsButNoThoughtsAndNoIds) {
  EXPECT_EQ(answer_text(R"({"choices":[{"message":{"content":"So:","reasoning_content":"hm",
      "tool_calls":[{"id":"1","function":{"name":"add","arguments":"{}"}}]}}]})"),
            "So:\nadd {}");
  EXPECT_EQ(answer_text(R"({"output":[{"type":"reasoning","content":[{"text":"hm"}]},
      {"type":"message","content":[{"text":"So:"}]},
      {"type":"function_call","call_id":"2","name":"add","arguments":"{}"}]})"),
            "So:\nadd {}");
  EXPECT_EQ(answer_text("[]"), "");
}

}  // namespace
}  // namespace murmur::openai
