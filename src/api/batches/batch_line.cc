#include "api/batches/batch_line.h"

#include <algorithm>
#include <utility>

#include "api/batches/objects.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_request.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/hash.h"
#include "base/result.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::openai {
namespace {

constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";
/// The limits of a body, and room for the object around it.
constexpr JsonReader::Limits kBatchLineLimits{.depth = 65, .values = 200'016};
/// The longest line with a byte order mark and a carriage return.
constexpr std::size_t kLineBytesKept = kBatchLineBytesMax + kUtf8Mark.size() + 1;

BatchError unreadable_line(std::string_view text, const JsonProblem& problem) {
  if (!is_valid_utf8(text)) { return {"invalid_json_line", say("batch_line_not_utf8")}; }
  constexpr std::string_view kSubject = "the body ";
  std::string_view cause = problem.message;
  if (cause.starts_with(kSubject)) { cause.remove_prefix(kSubject.size()); }
  return {"invalid_json_line", say("batch_line_not_json", cause)};
}

/// Checks the members around the body. `has_id` says whether its custom_id is valid.
std::optional<BatchError> envelope_fault(const Field& line, bool has_id,
                                         std::string_view endpoint) {
  if (!has_id) {
    return BatchError{"invalid_custom_id", say("batch_id_needed", kCustomIdBytesMax), "custom_id"};
  }
  if (line["method"].if_text() != "POST") {
    return BatchError{"invalid_method", say("batch_method_wrong"), "method"};
  }
  if (line["url"].if_text() != endpoint) {
    return BatchError{"mismatched_url", say("batch_url_wrong", endpoint), "url"};
  }
  if (!line["body"].is_object()) {
    return BatchError{"invalid_body", say("batch_body_needed"), "body"};
  }
  return std::nullopt;
}

BatchError in_body(const ApiError& error) {
  if (error.param.empty()) { return {"invalid_body", error.message, "body"}; }
  const bool names_field = error.message.starts_with(error.param);
  return {"invalid_body", names_field ? Sentence("body." + error.message) : error.message,
          "body." + error.param};
}

/// Finds the faults that are such for any model. The others show when the request is answered.
std::optional<BatchError> body_fault(std::string_view json, ApiFormat api_format) {
  RequestBody body(json);
  if (const auto head = body.head(api_format); !head) { return in_body(head.error()); }
  if (api_format != ApiFormat::Chat) { return std::nullopt; }
  if (const auto good = body.check_messages(); !good) { return in_body(good.error()); }
  return std::nullopt;
}

}  // namespace

std::optional<ApiFormat> batch_format(std::string_view endpoint) {
  if (endpoint == "/v1/chat/completions") { return ApiFormat::Chat; }
  if (endpoint == "/v1/responses") { return ApiFormat::Responses; }
  if (endpoint == "/v1/completions") { return ApiFormat::Text; }
  if (endpoint == "/v1/embeddings") { return ApiFormat::Whole; }
  return std::nullopt;
}

BatchLine parse_batch_line(std::string_view text, std::uint64_t number, std::string_view endpoint) {
  const std::optional<ApiFormat> api_format = batch_format(endpoint);
  MURMUR_ASSERT(api_format.has_value());
  BatchLine line{.number = number, .bytes = text.size()};
  if (text.size() > kBatchLineBytesMax) {
    line.error = {"line_too_long", say("batch_line_too_long", kBatchLineBytesMax >> 20U)};
  } else {
    JsonReader reader(text, kBatchLineLimits);
    const Field root = reader.root();
    const Field id = root["custom_id"];
    if (id.is_text() && id.size() <= kCustomIdBytesMax) { line.custom_id = id.text().value_or(""); }
    const std::optional<JsonProblem> problem = reader.problem();
    line.error = problem ? unreadable_line(text, *problem)
                         : envelope_fault(root, !line.custom_id.empty(), endpoint);
    if (!line.error) { line.body = root["body"].json(); }
  }
  if (!line.error) { line.error = body_fault(line.body, *api_format); }
  if (line.error) {
    line.error->line = number;
    line.body.clear();
  }
  return line;
}

BatchReader::BatchReader(std::string endpoint) : endpoint_(std::move(endpoint)) {}

void BatchReader::add(std::string_view bytes) {
  while (!failure_) {
    const std::size_t end = bytes.find('\n');
    const std::string_view part = bytes.substr(0, end);
    text_ += part.substr(0, kLineBytesKept + 1 - text_.size());
    bytes_ += part.size();
    if (end == std::string_view::npos) { return; }
    end_line();
    bytes.remove_prefix(end + 1);
  }
}

void BatchReader::finish() {
  if (!failure_ && bytes_ > 0) { end_line(); }
  if (!failure_ && requests_ == 0) { fail({"empty_file", say("batch_file_empty")}); }
}

std::optional<BatchLine> BatchReader::next() {
  if (lines_.empty()) { return std::nullopt; }
  BatchLine line = std::move(lines_.front());
  lines_.pop_front();
  return line;
}

void BatchReader::end_line() {
  const std::string whole = std::exchange(text_, {});
  const std::uint64_t bytes = std::exchange(bytes_, 0);
  std::uint64_t offset = std::exchange(offset_, offset_ + bytes + 1);
  const bool is_cut = bytes > whole.size();
  std::string_view text = whole;
  if (++number_ == 1 && (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF"))) {
    return fail({"invalid_encoding", say("batch_file_utf16")});
  }
  if (text.starts_with(kUtf8Mark)) {  // on any line, because people join files
    text.remove_prefix(kUtf8Mark.size());
    offset += kUtf8Mark.size();
  }
  if (!is_cut && text.ends_with('\r')) { text.remove_suffix(1); }
  if (!is_cut && trimmed(text).empty()) { return; }
  if (++requests_ > kBatchRequestsMax) {
    return fail({"too_many_requests", say("batch_file_too_long", kBatchRequestsMax), "", number_});
  }
  BatchLine line = parse_batch_line(text, number_, endpoint_);
  line.offset = offset;
  line.bytes += bytes - whole.size();
  refuse_repeated_id(line);
  lines_.push_back(std::move(line));
}

void BatchReader::refuse_repeated_id(BatchLine& line) {
  if (line.custom_id.empty()) { return; }
  TraceHash hash;  // two of 50,000 ids collide in one file of 10^10
  hash.add(line.custom_id);
  const auto [first, is_new] = first_lines_.emplace(hash.value(), line.number);
  if (is_new) { return; }
  line.error = {"duplicate_custom_id", say("batch_id_repeated", first->second), "custom_id",
                line.number};
  line.custom_id.clear();  // each id has one result
  line.body.clear();
}

void BatchReader::fail(BatchError error) {
  failure_ = std::move(error);
  lines_.clear();
}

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

void append_call_line(std::string& text, const Field& call) {
  if (!call.child("name").is_text()) { return; }
  if (!text.empty()) { text += '\n'; }
  text += call.child("name").if_text().value_or("");
  text += ' ';
  text += call.child("arguments").if_text().value_or("");
  text += call.child("input").if_text().value_or("");  // of a custom tool
}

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
  text += message.child("content").if_text().value_or("");
  for (const Field& call : message.child("tool_calls").entries()) {
    append_call_line(text, call.child("function"));
  }
  for (const Field& item : reader.root().child("output").entries()) {
    append_call_line(text, item);
    if (item.child("type").text() != "message") { continue; }
    for (const Field& part : item.child("content").entries()) {
      text += part.child("text").if_text().value_or("");
    }
  }
  return text;
}

}  // namespace murmur::openai
