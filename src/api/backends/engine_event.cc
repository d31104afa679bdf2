#include "api/backends/engine_event.h"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/case_conv.hpp>
#include <string>
#include <utility>

#include "api/chat/overflow.h"
#include "api/json/json_reader.h"
#include "api/json/sentence_json.h"
#include "base/text.h"

namespace murmur::openai {
namespace {

constexpr std::uint32_t kCountMax = 1'000'000'000;
constexpr double kTimingMsMax = 86'400'000;
/// Log-probabilities are long.
constexpr JsonReader::Limits kStreamLimits{.depth = 64, .values = 200'000};

std::optional<std::uint32_t> tokens(const Field& field) { return field.count(0, kCountMax); }

bool has_text(const Field& field) { return field.is_text() && !field.text()->empty(); }

void read_decode_time(const Field& timings, EngineEvent& event) {
  const auto ms = timings["predicted_ms"].number(0, kTimingMsMax);
  if (ms) { event.decode_time = from_seconds(*ms * 1e-3); }
}

EngineEvent read_text(const Field& root) {
  EngineEvent event;
  const Field choice = root["choices"].first();
  event.has_text = has_text(choice["text"]);
  event.finish = finish_named(choice["finish_reason"].if_text().value_or(""));
  event.prompt_tokens = tokens(root["usage"]["prompt_tokens"]);
  event.completion_tokens = tokens(root["usage"]["completion_tokens"]);
  return event;
}

/// Treats every event that is not marked as a piece as the end: a client can reduce the last event
/// to fields of its choice (`response_fields`).
EngineEvent read_native(const Field& root) {
  EngineEvent event;
  event.has_text = has_text(root["content"]);
  if (root["stop"].boolean().value_or(true)) {
    event.finish = finish_named(root["stop_type"].if_text().value_or("stop"));
    event.prompt_tokens = tokens(root["tokens_evaluated"]);
    event.completion_tokens = tokens(root["tokens_predicted"]);
  }
  return event;
}

EngineEvent read_message_event(const Field& root) {
  EngineEvent event;
  const auto type = root["type"].if_text();
  event.has_text = type == "content_block_delta";
  if (type == "message_start") {
    const Field usage = root["message"]["usage"];
    const auto fresh = tokens(usage["input_tokens"]);
    const auto cached = tokens(usage["cache_read_input_tokens"]);
    event.prompt_tokens = fresh.value_or(0) + cached.value_or(0);
  }
  if (type == "message_delta") {
    event.finish = finish_named(root["delta"]["stop_reason"].if_text().value_or(""));
    event.completion_tokens = tokens(root["usage"]["output_tokens"]);
  }
  return event;
}

EngineEvent read_event(ApiFormat api_format, const Field& root) {
  switch (api_format) {
    case ApiFormat::Text: return read_text(root);
    case ApiFormat::Native: return read_native(root);
    case ApiFormat::Messages: return read_message_event(root);
    case ApiFormat::Chat:
    case ApiFormat::Responses:
    case ApiFormat::OllamaChat:
    case ApiFormat::OllamaPrompt:
    case ApiFormat::OllamaEmbeddings:
    case ApiFormat::Whole: break;
  }
  return {};
}

}  // namespace

std::optional<prompt::FinishReason> finish_named(std::string_view reason) {
  constexpr auto kWhole = std::to_array<std::string_view>(
      {"stop", "tool_calls", "tool_call", "function_call", "tool_use", "end_turn", "end",
       "complete", "stop_sequence", "eos", "eos_token", "word"});
  const std::string plain = boost::to_lower_copy(std::string(reason));
  if (plain.empty() || plain == "abort" || plain == "error") { return std::nullopt; }
  return std::ranges::contains(kWhole, plain) ? prompt::FinishReason::Stop
                                              : prompt::FinishReason::Length;
}

Result<EngineEvent> parse_engine_event(ApiFormat api_format, std::string_view name,
                                       std::string_view json) {
  JsonReader reader(json, kStreamLimits);
  const Field root = reader.root();
  if (reader.problem()) { return Error{reader.problem()->message}; }
  if (name == "error" || root["error"].exists()) {
    EngineEvent event;
    event.error = read_error(root, 0);
    return event;
  }
  EngineEvent event = read_event(api_format, root);
  read_decode_time(root["timings"], event);
  if (root["prompt_progress"].exists()) { event.prefill_progress = true; }
  if (reader.problem()) { return Error{reader.problem()->message}; }
  return event;
}

namespace {

constexpr std::size_t kMessageBytesMax = 500;
constexpr std::size_t kNameBytesMax = 100;

/// Returns the field's text, or an empty one: an error in an unexpected form is still an error.
std::string text_or_empty(const Field& field, std::size_t bytes_max) {
  return field.is_text() ? one_line(*field.text(), bytes_max) : "";
}

/// Returns a code that is an HTTP status, as in llama-server and vLLM.
unsigned status_in(const Field& code) {
  if (code.is_text()) { return 0; }
  return code.count(400, 599).value_or(0);
}

/// Returns the status of an error in a stream that names none. LM Studio reports an overflow so.
unsigned status_for(std::string_view message) {
  return message.find("context length") == std::string_view::npos ? 500 : 400;
}

/// Returns the error's message. llama-server's about a context that is too small does not say how
/// to enlarge it.
Sentence message_of(const Field& error) {
  const auto tokens = error["n_prompt_tokens"].whole_number(1, UINT32_MAX);
  const auto context = error["n_ctx"].whole_number(1, UINT32_MAX);
  if (tokens && context) { return to_message({*tokens, *context}); }
  const Sentence text = text_or_empty(error["message"], kMessageBytesMax);
  const Sentence coded = read_sentence(error["message_coded"]);  // from another node
  return coded == text ? coded : text;
}

}  // namespace

ApiError read_error(const Field& object, unsigned status) {
  Field error = object["error"];
  if (error.is_text()) {
    std::string message = text_or_empty(error, kMessageBytesMax);
    return {.status = status == 0 ? status_for(message) : status, .message = std::move(message)};
  }
  if (!error.exists()) { error = object; }
  const Field code = error["code"];
  if (status == 0) { status = status_in(code); }
  Sentence message = message_of(error);
  return {.status = status == 0 ? status_for(message) : status,
          .message = std::move(message),
          .type = text_or_empty(error["type"], kNameBytesMax),
          .param = text_or_empty(error["param"], kNameBytesMax),
          .code = text_or_empty(code, kNameBytesMax)};
}

std::string one_line(std::string_view text, std::size_t bytes_max) {
  std::string line(utf8_prefix(text, bytes_max));
  const auto is_control = [](char byte) {
    return static_cast<unsigned char>(byte) < 0x20 || byte == 0x7f;
  };
  std::replace_if(line.begin(), line.end(), is_control, ' ');
  return line;
}

}  // namespace murmur::openai
