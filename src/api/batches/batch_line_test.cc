#include "api/batches/batch_line.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "api/json/json_reader.h"

namespace murmur::openai {
namespace {

constexpr std::string_view kLineBody = R"({"messages":[{"role":"user","content":"Hi"}]})";

std::string request_line(const std::string& id, std::string_view body = kLineBody) {
  return R"({"custom_id":")" + id + R"(","method":"POST","url":"/v1/chat/completions","body":)" +
         std::string(body) + "}";
}

struct ReadFile {
  std::vector<BatchLine> lines;
  std::string failure;  ///< its code
};

ReadFile read_batch_file(std::string_view bytes, std::size_t piece_bytes = 64U << 10U) {
  BatchReader reader("/v1/chat/completions");
  ReadFile file;
  for (std::size_t at = 0; at < bytes.size() + piece_bytes; at += piece_bytes) {
    at < bytes.size() ? reader.add(bytes.substr(at, piece_bytes)) : reader.finish();
    while (auto line = reader.next()) { file.lines.push_back(*std::move(line)); }
  }
  file.failure = reader.failure().value_or(BatchError{}).code;
  return file;
}

BatchError error_in(const BatchLine& line) { return line.error.value_or(BatchError{}); }

TEST(BatchReader, ReadsAFileFromWindowsInPiecesOfAnySize) {
  const std::string bytes =
      "\xEF\xBB\xBF" + request_line("a") + "\r\n\r\n \t\r\n" + request_line("b");
  for (const std::size_t piece_bytes : {1U, 2U, 7U, 4096U}) {
    const ReadFile file = read_batch_file(bytes, piece_bytes);
    ASSERT_EQ(file.lines.size(), 2U);
    EXPECT_EQ(file.lines[1].number, 4U);
    for (const BatchLine& line : file.lines) {
      EXPECT_EQ(line.body, kLineBody);
      EXPECT_EQ(bytes.substr(line.offset, line.bytes), request_line(line.custom_id));
    }
  }
}

TEST(BatchReader, ABadLineHasItsNumberAndFieldAndTheNextOneIsRead) {
  struct Case {
    std::string text, code, param;
  };
  const std::vector<Case> cases{
      {"{", "invalid_json_line", ""},
      {"[]", "invalid_json_line", ""},
      {request_line("caf\xE9"), "invalid_json_line", ""},
      {R"({"custom_id":7})", "invalid_custom_id", "custom_id"},
      {request_line(std::string(kCustomIdBytesMax + 1, 'x')), "invalid_custom_id", "custom_id"},
      {R"({"custom_id":"x","method":"GET"})", "invalid_method", "method"},
      {R"({"custom_id":"x","method":"POST","url":"/v1/embeddings"})", "mismatched_url", "url"},
      {request_line("x", "\"Hi\""), "invalid_body", "body"},
      {request_line("x", "{}"), "invalid_body", "body.messages"},
      {request_line("x", R"({"model":3})"), "invalid_body", "body.model"},
      {request_line("first"), "duplicate_custom_id", "custom_id"},
      {std::string(kBatchLineBytesMax + 9, ' ') + request_line("x"), "line_too_long", ""},
  };
  for (const Case& it : cases) {
    SCOPED_TRACE(it.text.substr(0, 80));
    const ReadFile file =
        read_batch_file(request_line("first") + "\n" + it.text + "\n" + request_line("last"));
    ASSERT_EQ(file.lines.size(), 3U);
    EXPECT_EQ(error_in(file.lines[1]).code, it.code);
    EXPECT_EQ(error_in(file.lines[1]).param, it.param);
    EXPECT_EQ(error_in(file.lines[1]).line, 2U);
    EXPECT_EQ(file.lines[1].body, "");
    EXPECT_EQ(file.lines[1].bytes, it.text.size());
    EXPECT_EQ(file.lines[2].body, kLineBody);
  }
}

TEST(BatchReader, ARepeatedIdStaysWithItsFirstLine) {
  const ReadFile file = read_batch_file("\n" + request_line("a") + "\n" + request_line("a"));
  ASSERT_EQ(file.lines.size(), 2U);
  EXPECT_EQ(file.lines[1].custom_id, "");
  EXPECT_NE(error_in(file.lines[1]).message.find("line 2"), std::string::npos);
}

TEST(BatchReader, TheLongestLineIsAccepted) {
  std::string line = request_line("a");
  line.resize(kBatchLineBytesMax, ' ');
  EXPECT_EQ(read_batch_file("\xEF\xBB\xBF" + line + "\r\n").lines.at(0).body, kLineBody);
  EXPECT_EQ(error_in(read_batch_file(line + " \r\n").lines.at(0)).code, "line_too_long");
}

TEST(BatchReader, AFileFailsIfItIsEmptyTooLongOrUtf16) {
  EXPECT_EQ(read_batch_file("\n\r\n").failure, "empty_file");
  EXPECT_EQ(read_batch_file("\xFF\xFE{").failure, "invalid_encoding");
  std::string lines;
  for (std::uint64_t i = 0; i < kBatchRequestsMax; ++i) { lines += "{}\n\n"; }
  EXPECT_EQ(read_batch_file(lines).failure, "");
  EXPECT_EQ(read_batch_file(lines + "{}").failure, "too_many_requests");
}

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
