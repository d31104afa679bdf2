#include "api/ollama/ollama_backend.h"

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "api/chat/api_error.h"
#include "api/chat/chat_translation.h"
#include "base/big_endian.h"

// Ollama's documentation, "Generate a chat completion" and "Generate a completion".

namespace murmur::openai {
namespace {

/// The names of the called tools, by the ids of their calls. Ollama's templates name the tool in
/// its result.
using CalledTools = std::map<std::string, std::string, std::less<>>;

/// Returns the base64 of a picture's URL.
std::string_view picture_data(const Field& part) {
  constexpr std::string_view kMark = ";base64,";
  const Field url = part["image_url"].is_object() ? part["image_url"]["url"] : part["image_url"];
  const std::string_view text = url.text().value_or("");
  const std::size_t mark = text.find(kMark);
  if (text.starts_with("data:") && mark != std::string_view::npos) {
    return text.substr(mark + kMark.size());
  }
  url.complain("must be a data: URL in base64, because Ollama downloads no pictures");
  return {};
}

void write_ollama_content(JsonWriter& out, const Field& content) {
  if (!content.is_list()) {
    out.member("content", content.text().value_or(""));
    return;
  }
  std::string text;
  out.key("images").begin_array();
  for (const Field& part : content.items(kEntriesMax)) {
    const std::string_view type = part["type"].text().value_or("");
    if (type == "image_url") {
      out.value(picture_data(part));
    } else if (type == "input_audio") {  // Ollama tells sounds from pictures by their bytes
      out.value(part["input_audio"]["data"].text().value_or(""));
    } else if (type == "text") {
      text.append(text.empty() ? "" : "\n").append(part["text"].text().value_or(""));
    } else {
      part["type"].complain("must be text, image_url or input_audio: Ollama reads no other part");
    }
  }
  out.end_array().member("content", text);
}

void write_ollama_calls(JsonWriter& out, const Field& calls, CalledTools& called) {
  out.key("tool_calls").begin_array();
  for (const Field& call : calls.items(kEntriesMax)) {
    const std::string_view id = call["id"].text().value_or("");
    const std::string_view name = call["function"]["name"].text().value_or("");
    const Field arguments = call["function"]["arguments"];
    const std::string json(arguments.size() == 0 ? "{}" : arguments.text().value_or("{}"));
    if (JsonReader(json, kTranslationLimits).problem()) {
      arguments.complain("must be a JSON object");
    }
    called.insert_or_assign(std::string(id), name);
    out.begin_object().member("id", id).key("function").begin_object().member("name", name);
    out.key("arguments").raw(json).end_object().end_object();
  }
  out.end_array();
}

void write_ollama_message(JsonWriter& out, const Field& message, CalledTools& called) {
  const std::string_view role = message["role"].text().value_or("");
  const bool is_result = role == "tool" || role == "function";
  out.begin_object();
  out.member("role", is_result ? "tool" : (role == "developer" ? "system" : role));
  write_ollama_content(out, message["content"]);
  const Field notes = message[message["reasoning"].exists() ? "reasoning" : "reasoning_content"];
  if (notes.is_text()) { out.member("thinking", *notes.text()); }
  if (message["tool_calls"].exists()) { write_ollama_calls(out, message["tool_calls"], called); }
  if (is_result) {
    const std::string_view id = message["tool_call_id"].text().value_or("");
    const auto call = called.find(id);
    const std::string_view name = call == called.end() ? std::string_view() : call->second;
    out.member("tool_call_id", id).member("tool_name", message["name"].text().value_or(name));
  }
  out.end_object();
}

void write_options_for_ollama(JsonWriter& out, const Field& body) {
  out.key("options").begin_object();
  // For an option that is missing, Ollama takes the Modelfile's.
  for (const std::string_view name :
       {"temperature", "top_p", "seed", "top_k", "min_p", "typical_p", "repeat_last_n",
        "repeat_penalty", "presence_penalty", "frequency_penalty"}) {
    if (body[name].exists()) { out.key(name).raw(body[name].json()); }
  }
  if (body["max_tokens"].exists()) { out.key("num_predict").raw(body["max_tokens"].json()); }
  const Field stop = body["stop"];
  if (stop.exists()) {
    out.key("stop").raw(stop.is_list() ? stop.json() : "[" + stop.json() + "]");
  }
  out.end_object();
}

void write_form_for_ollama(JsonWriter& out, const Field& body) {
  const Field format = body["response_format"];
  const Field schema = format["json_schema"]["schema"];
  if (format["type"].text().value_or("text") != "text") {
    out.key("format").raw(schema.exists() ? schema.json() : R"("json")");
  }
  if (const auto effort = body["reasoning_effort"].text()) {
    out.key("think").raw(effort == "none" ? "false" : body["reasoning_effort"].json());
  }
  // An older completion has the number of alternatives in `logprobs` itself.
  const Field alternatives = body[body["logprobs"].if_number() ? "logprobs" : "top_logprobs"];
  if (body["logprobs"].if_number() || body["logprobs"].boolean().value_or(false)) {
    out.member("logprobs", true);
    // Ollama refuses 2.0 here.
    if (const auto count = alternatives.if_number()) { out.member("top_logprobs", *count); }
  }
}

/// Returns the number of tool calls so far.
std::uint64_t write_delta_of_ollama(JsonWriter& out, const Field& message, const std::string& id,
                                    std::uint64_t calls) {
  out.key("delta").begin_object().member("role", "assistant");
  out.member("content", message["content"].text().value_or(""));
  if (message["thinking"].size() > 0) { out.key("reasoning").raw(message["thinking"].json()); }
  if (message["tool_calls"].size() > 0) {
    out.key("tool_calls").begin_array();
    for (const Field& call : message["tool_calls"].items(kEntriesMax)) {
      const std::string own_id = "call_" + id + "_" + std::to_string(calls);
      out.begin_object().member("index", calls++).member("id", call["id"].text().value_or(own_id));
      out.member("type", "function").key("function").begin_object();
      out.key("name").raw(call["function"]["name"].json());
      const Field arguments = call["function"]["arguments"];
      out.member("arguments", arguments.exists() ? arguments.json() : "{}");
      out.end_object().end_object();
    }
    out.end_array();
  }
  out.end_object();
  return calls;
}

void write_usage_of_ollama(JsonWriter& out, const Field& line) {
  const auto read = line["prompt_eval_count"].whole_number(0, UINT32_MAX).value_or(0);
  const auto written = line["eval_count"].whole_number(0, UINT32_MAX).value_or(0);
  out.key("usage").begin_object().member("prompt_tokens", read);
  out.member("completion_tokens", written).member("total_tokens", read + written).end_object();
}

}  // namespace

std::string_view ollama_route(ApiFormat api_format) {
  return api_format == ApiFormat::Chat ? "/api/chat" : "/api/generate";
}

Result<std::string, Failure> to_ollama_body(std::string_view body, ApiFormat api_format) {
  JsonReader reader(body, kTranslationLimits);
  const Field root = reader.root();
  JsonWriter out;
  out.begin_object();
  if (api_format == ApiFormat::Chat) {
    CalledTools called;
    out.key("messages").begin_array();
    for (const Field& message : root["messages"].items(kEntriesMax)) {
      write_ollama_message(out, message, called);
    }
    out.end_array();
  } else {
    out.member("prompt", root["prompt"].text().value_or(""));
  }
  for (const std::string_view name : {"model", "tools", "suffix", "raw"}) {
    if (root[name].exists()) { out.key(name).raw(root[name].json()); }
  }
  write_options_for_ollama(out, root);
  write_form_for_ollama(out, root);
  out.member("stream", true).member("truncate", false).member("shift", false).end_object();
  if (reader.problem()) { return Failure{FailureKind::BadRequest, reader.problem()->message}; }
  return out.take();
}

std::string from_ollama_error(std::string body, unsigned status) {
  JsonReader reader(body, {});
  const Field error = reader.root()["error"];
  if (!error.is_text()) { return body; }
  return to_json(ApiError{.status = status,
                          .message = std::string(*error.text()),
                          .type = status == 400 ? "invalid_request_error" : "api_error"});
}

OllamaChunks::OllamaChunks(ApiFormat api_format, std::string id, std::int64_t created_s)
    : is_chat_(api_format == ApiFormat::Chat),
      id_(std::move(id)),
      created_s_(created_s) {}

std::vector<std::string> OllamaChunks::of(std::string_view line) {
  JsonReader reader(line, kTranslationLimits);
  const Field root = reader.root();
  if (reader.problem() || root["error"].exists()) {
    return {from_ollama_error(std::string(line), 500)};
  }
  const auto begun = [&] {
    JsonWriter out;
    out.begin_object().member("id", (is_chat_ ? "chatcmpl-" : "cmpl-") + id_);
    out.member("object", is_chat_ ? "chat.completion.chunk" : "text_completion");
    out.member("created", created_s_).member("model", root["model"].text().value_or(""));
    out.member("system_fingerprint", "fp_ollama").key("choices").begin_array();
    return out;
  };
  JsonWriter chunk = begun();
  chunk.begin_object().member("index", std::uint64_t{0});
  if (is_chat_) {
    calls_ = write_delta_of_ollama(chunk, root["message"], id_, calls_);
  } else {
    chunk.member("text", root["response"].text().value_or(""));
  }
  if (root["logprobs"].size() > 0) {
    chunk.key("logprobs").begin_object().key("content").raw(root["logprobs"].json()).end_object();
  }
  chunk.key("finish_reason");
  if (!root["done"].boolean().value_or(false)) {
    return {chunk.null().end_object().end_array().end_object().take()};
  }
  const bool is_cut = root["done_reason"].text() == "length";
  chunk.value(is_cut ? "length" : (calls_ > 0 ? "tool_calls" : "stop"));
  JsonWriter usage = begun();
  write_usage_of_ollama(usage.end_array(), root);
  return {chunk.end_object().end_array().end_object().take(), usage.end_object().take()};
}

namespace {

/// The first number: "MRM1" in ASCII, which is larger than any model's tokens.
constexpr std::uint64_t kContextMark = 0x4D524D31;
/// Each further number holds three bytes of a JSON text, so it fits every client's integers.
constexpr std::size_t kBytesPerNumber = 3;
constexpr std::uint64_t kContextNumberMax = 0xFFFFFF;

std::optional<std::string> text_in_numbers(const std::vector<Field>& numbers) {
  if (numbers.front().if_number() != static_cast<double>(kContextMark)) { return std::nullopt; }
  std::string text;
  for (std::size_t i = 1; i < numbers.size(); ++i) {
    const std::uint64_t number = numbers[i].whole_number(0, kContextNumberMax).value_or(0);
    append_big_endian(number, kBytesPerNumber, text);
  }
  return text;
}

std::optional<OllamaContext> context_in_numbers(const std::vector<Field>& numbers) {
  const std::optional<std::string> text = text_in_numbers(numbers);
  if (!text) { return std::nullopt; }
  JsonReader reader(*text, kTranslationLimits);
  OllamaContext context{.system = std::string(reader.root()["system"].text().value_or(""))};
  for (const Field& turn : reader.root()["turns"].items(kEntriesMax)) {
    context.turns.emplace_back(turn.text().value_or(""));
  }
  if (reader.problem() || context.turns.size() % 2 != 0) { return std::nullopt; }
  return context;
}

}  // namespace

std::string to_json(const OllamaContext& context) {
  JsonWriter texts;
  texts.begin_object().member("system", context.system).key("turns").begin_array();
  for (std::string turn : context.turns) {
    std::erase(turn, '\0');  // a model may write one, but no request may contain it
    texts.value(turn);
  }
  std::string text = texts.end_array().end_object().take();
  while (text.size() % kBytesPerNumber != 0) { text += ' '; }

  JsonWriter numbers;
  numbers.begin_array().value(kContextMark);
  for (std::size_t at = 0; at < text.size(); at += kBytesPerNumber) {
    numbers.value(from_big_endian(std::string_view(text).substr(at, kBytesPerNumber)));
  }
  return numbers.end_array().take();
}

OllamaContext read_ollama_context(const Field& body) {
  const std::vector<Field> numbers = body["context"].items(body["context"].size());
  std::optional<OllamaContext> context =
      numbers.empty() ? OllamaContext() : context_in_numbers(numbers);
  if (!context) {
    body["context"].complain(
        "must be the whole list from a node's answer: the tokens of another server mean nothing "
        "here; leave it out to begin a new conversation");
    return {};
  }
  if (body["system"].size() > 0) { context->system = body["system"].text().value_or(""); }
  return *std::move(context);
}

}  // namespace murmur::openai
