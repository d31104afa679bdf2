#include "api/batches/result_line.h"

#include <algorithm>

#include "api/batches/nullable.h"
#include "api/chat/api_error.h"
#include "api/json/json_reader.h"
#include "api/json/member_edit.h"
#include "base/say.h"
#include "base/utf8.h"

namespace murmur::openai {
namespace {

/// Enough for log-probabilities beside a long answer.
constexpr JsonReader::Limits kResultLimits{.depth = 64, .values = 4'000'000};

std::string id_of_result(const ResultHead& head) {
  std::string_view batch = head.batch_id;
  batch.remove_prefix(batch.find('_') + 1);
  return std::string(batch) + '_' + std::to_string(head.line);
}

void begin_result(JsonWriter& out, const ResultHead& head) {
  out.begin_object().member("id", "batch_req_" + id_of_result(head));
  NullableWriter{out}.text("custom_id", head.custom_id);
}

std::string end_result(JsonWriter& out, const ResultHead& head, const LineResponse& response) {
  const NullableWriter nullable{out.key("murmur").begin_object().member("line", head.line)};
  nullable.text("member", response.member);
  nullable.text("model", response.model);
  return out.end_object().end_object().take();
}

/// Returns the response's body as valid JSON on one line.
std::string body_of_result(const LineResponse& response) {
  std::string body = to_valid_utf8(response.body);
  if (response.status != 200 && JsonReader(body, kResultLimits).problem()) {
    return to_json(ApiError{.status = response.status, .message = body, .type = "server_error"});
  }
  if (response.status == 200 && !response.model.empty() && body.starts_with('{')) {
    body = MemberEdit().set("model", JsonWriter().value(response.model).take()).apply(body);
  }
  std::ranges::replace(body, '\n', ' ');  // in JSON these can only be white space
  std::ranges::replace(body, '\r', ' ');
  return body;
}

void append_if_text(std::string& text, const Field& field) {
  if (field.is_text()) { text += field.text().value_or(""); }
}

void append_call_line(std::string& text, const Field& call) {
  if (!call.child("name").is_text()) { return; }
  if (!text.empty()) { text += '\n'; }
  append_if_text(text, call.child("name"));
  text += ' ';
  append_if_text(text, call.child("arguments"));
  append_if_text(text, call.child("input"));  // of a custom tool
}

std::vector<Field> entries_if_list(const Field& field) { return field.items(field.size()); }

}  // namespace

std::string result_line(const ResultHead& head, const LineResponse& response) {
  JsonWriter out;
  begin_result(out, head);
  out.key("response").begin_object().member("status_code", std::uint32_t{response.status});
  out.member("request_id", id_of_result(head)).key("body").raw(body_of_result(response));
  out.end_object().key("error").null();
  return end_result(out, head, response);
}

std::string error_line(const ResultHead& head, const BatchError& error) {
  JsonWriter out;
  begin_result(out, head);
  BatchError numbered = error;
  numbered.line = head.line;
  write_batch_error(out.key("response").null().key("error"), numbered);
  return end_result(out, head, {});
}

BatchError batch_expired() { return {"batch_expired", say("batch_request_expired")}; }
BatchError batch_cancelled() { return {"batch_cancelled", say("batch_request_cancelled")}; }

std::string answer_text(std::string_view body) {
  JsonReader reader(body, kResultLimits);
  std::string text;
  const Field message = reader.root().child("choices").child("0").child("message");
  append_if_text(text, message.child("content"));
  for (const Field& call : entries_if_list(message.child("tool_calls"))) {
    append_call_line(text, call.child("function"));
  }
  for (const Field& item : entries_if_list(reader.root().child("output"))) {
    append_call_line(text, item);
    if (item.child("type").text() != "message") { continue; }
    for (const Field& part : entries_if_list(item.child("content"))) {
      append_if_text(text, part.child("text"));
    }
  }
  return text;
}

}  // namespace murmur::openai
