#include "api/ollama/ollama.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <optional>

#include "api/chat/chat_translation.h"
#include "api/chat/request_fields.h"
#include "api/guards/request_bounds.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/ollama/ollama_backend.h"
#include "api/streams/answer_assembler.h"
#include "api/streams/answer_writer.h"
#include "base/key_spelling.h"
#include "base/numbers.h"

namespace murmur::openai {
namespace {

constexpr std::string_view kLatest = ":latest";

}  // namespace

std::string to_ollama_name(std::string_view model) {
  const bool has_tag = model.find(':') != model.npos;
  return std::string(model).append(has_tag ? "" : kLatest);
}

std::string from_ollama_name(std::string_view name) {
  if (name.ends_with(kLatest)) { name.remove_suffix(kLatest.size()); }
  return std::string(name);
}

bool is_same_model(std::string_view a, std::string_view b) {
  return lowered(from_ollama_name(a)) == lowered(from_ollama_name(b));
}

bool is_called(const wire::ModelOffer& model, std::string_view name) {
  const auto is_it = [&](const std::string& it) {
    return is_same_model(it, name) || (!model.is_at_ollama && is_tag_for(name, it));
  };
  return is_it(model.name) || std::ranges::any_of(model.aliases, is_it);
}

Result<std::optional<Duration>, ApiError> keep_alive_in(const Field& body) {
  using Unit = std::pair<std::string_view, double>;
  constexpr auto kUnits = std::to_array<Unit>(
      {{"", 1}, {"s", 1}, {"m", 60}, {"h", 3600}, {"ms", 1e-3}, {"us", 1e-6}, {"ns", 1e-9}});
  constexpr double kForEverS = 1e9;
  const Field field = body.child("keep_alive");
  if (!field.if_number() && (!field.is_text() || field.size() == 0)) {
    return std::optional<Duration>();
  }
  double seconds = field.if_number().value_or(0);
  std::string_view rest = field.is_text() ? *field.text() : "";
  while (!rest.empty() && seconds >= 0) {
    const auto number = take_leading<double>(rest);
    const std::string_view name = rest.substr(0, rest.find_first_of("0123456789"));
    const auto* const unit = std::ranges::find(kUnits, name, &Unit::first);
    if (!number || unit == kUnits.end()) {
      return ApiError{.message = R"(keep_alive: must be seconds, or a time such as "10m" or "2h")",
                      .param = "keep_alive"};
    }
    seconds += *number * unit->second;
    rest.remove_prefix(name.size());
  }
  return std::optional<Duration>(seconds >= 0 && seconds < kForEverS ? from_seconds(seconds) : -1s);
}

std::string ollama_time(std::int64_t unix_s) {
  const std::chrono::sys_seconds time{std::chrono::seconds(unix_s)};
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  char text[64];
  std::snprintf(text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02d+00:00",
                static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                static_cast<unsigned>(date.day()), static_cast<int>(clock.hours().count()),
                static_cast<int>(clock.minutes().count()),
                static_cast<int>(clock.seconds().count()));
  return text;
}

std::string to_ollama_json(const ApiError& error) {
  JsonWriter out;
  out.begin_object().member("error", error.message).end_object();
  return out.take();
}

std::optional<std::string> answer_to_load(ApiFormat api_format, const Field& body,
                                          std::int64_t now_s) {
  const auto is_empty = [&](std::string_view name) {
    const Field it = body[name];
    return !it.exists() || ((it.is_text() || it.is_list()) && it.size() == 0);
  };
  JsonWriter out;
  out.begin_object().member("model", body["model"].text().value_or(""));
  if (api_format == ApiFormat::OllamaEmbeddings) {
    if (!is_empty("input") || !is_empty("prompt")) { return std::nullopt; }
    // A body without either field does not tell which of the two routes it is for.
    if (!body["input"].exists()) { out.key("embedding").raw("[]"); }
    if (!body["prompt"].exists() || body["input"].exists()) { out.key("embeddings").raw("[]"); }
    return out.end_object().take();
  }
  const bool is_chat = api_format == ApiFormat::OllamaChat;
  const bool asks = !is_empty(is_chat ? "messages" : "prompt");
  if (asks || body["images"].size() > 0 || body["suffix"].size() > 0) { return std::nullopt; }
  out.member("created_at", ollama_time(now_s));
  if (is_chat) {
    out.key("message").begin_object().member("role", "assistant").member("content", "");
    out.end_object();
  } else {
    out.member("response", "");
  }
  const auto stay = keep_alive_in(body);
  const bool unloads = stay && *stay == Duration::zero();
  out.member("done_reason", unloads ? "unload" : "load").member("done", true).end_object();
  return out.take();
}

ApiFormat engine_format(ApiFormat api_format, const Field& body) {
  if (api_format != ApiFormat::OllamaPrompt) { return ApiFormat::Chat; }
  if (body["raw"].boolean().value_or(false)) { return ApiFormat::Text; }
  return body["suffix"].size() > 0 ? ApiFormat::Native : ApiFormat::Chat;
}

namespace {

// Ollama's documentation, "Generate a chat completion" and "Generate a completion".

/// The options that a chat completion has under the same name. Ollama's others concern the loading
/// of a model, such as `num_ctx`, and have no effect.
constexpr std::array<std::string_view, 13> kSameOptions{"temperature",
                                                        "seed",
                                                        "stop",
                                                        "top_k",
                                                        "top_p",
                                                        "min_p",
                                                        "typical_p",
                                                        "repeat_penalty",
                                                        "presence_penalty",
                                                        "frequency_penalty",
                                                        "mirostat",
                                                        "mirostat_tau",
                                                        "mirostat_eta"};

/// Gives each tool call an id, which a chat completion needs. Ollama's clients may leave it out,
/// and name only the tool in its result.
class CallIds {
 public:
  std::string of_call(const Field& call) {
    const auto given = call["id"].text();
    std::string id = given ? std::string(*given) : "call_" + std::to_string(count_);
    ++count_;
    open_.push_back({id, std::string(call["function"]["name"].text().value_or(""))});
    return id;
  }

  /// Returns the id of the call that this message answers: the oldest one that fits and has no
  /// result yet; empty if there is none.
  std::string of_result(const Field& message) {
    const auto id = message["tool_call_id"].text();
    const auto tool = message["tool_name"].text();
    const auto found = std::find_if(open_.begin(), open_.end(), [&](const Call& call) {
      return id ? call.id == *id : !tool || call.tool == *tool;
    });
    if (found == open_.end()) { return std::string(id.value_or("")); }
    std::string answered = found->id;
    open_.erase(found);
    return answered;
  }

 private:
  struct Call {
    std::string id;
    std::string tool;
  };
  std::vector<Call> open_;
  std::size_t count_ = 0;
};

/// Returns the URL of a picture in base64. Its first bytes tell the type.
std::string picture_url(std::string_view base64) {
  const bool is_jpeg = base64.starts_with("/9j/");
  return std::string(is_jpeg ? "data:image/jpeg;base64," : "data:image/png;base64,").append(base64);
}

std::string parts_of_ollama(std::string_view text, const std::vector<Field>& pictures) {
  JsonWriter parts;
  parts.begin_array();
  if (!text.empty()) {
    parts.begin_object().member("type", "text").member("text", text).end_object();
  }
  for (const Field& picture : pictures) {
    parts.begin_object().member("type", "image_url").key("image_url").begin_object();
    parts.member("url", picture_url(picture.text().value_or(""))).end_object().end_object();
  }
  parts.end_array();
  return parts.take();
}

/// Adds a message with a text and perhaps pictures (`images`). `call_id` is for a tool's result.
void add_illustrated(std::string_view role, std::string text, const Field& images,
                     Attachments attachments, ChatMessages& messages,
                     std::string_view call_id = {}) {
  const std::vector<Field> pictures = images.items(kEntriesMax);
  if (!pictures.empty() && attachments == Attachments::Refused) {
    images.complain("must be empty: no device runs a model that sees, such as qwen3.5-2b");
  }
  if (attachments == Attachments::Told) {
    for (std::size_t i = 0; i < pictures.size(); ++i) {
      if (!text.empty()) { text += '\n'; }
      text += words_for_attachment("image");
    }
  }
  if (role == "tool") {
    messages.add_result(call_id, text);
  } else {
    messages.add_text(role, text);
  }
  if (!pictures.empty() && attachments == Attachments::Kept) {
    messages.set_parts(parts_of_ollama(text, pictures));
  }
}

void add_ollama_message(const Field& message, Attachments attachments, CallIds& ids,
                        ChatMessages& messages) {
  const std::string_view text = message["content"].text().value_or("");
  // Continue sends a model's thoughts back as a message of their own.
  if (message["role"].text() == "thinking") { return messages.add_reasoning(text); }
  const std::string_view role = role_of(message);
  if (role == "tool") {
    return add_illustrated(role, std::string(text), message["images"], attachments, messages,
                           ids.of_result(message));
  }
  if (role == "assistant") { messages.add_reasoning(message["thinking"].text().value_or("")); }
  add_illustrated(role, std::string(text), message["images"], attachments, messages);
  for (const Field& call : message["tool_calls"].items(kEntriesMax)) {
    const Field arguments = call["function"]["arguments"];
    messages.add_call(ids.of_call(call), call["function"]["name"].text().value_or(""),
                      arguments.is_text()
                          ? std::string(*arguments.text())
                          : (arguments.exists() ? arguments.json() : std::string("{}")));
  }
}

void write_ollama_options(JsonWriter& chat, const Field& options) {
  for (const std::string_view name : kSameOptions) {
    if (options[name].exists()) { chat.key(name).raw(options[name].json()); }
  }
  // -1 stands for the whole context, which llama.cpp takes only as a number of tokens.
  const Field window = options["repeat_last_n"];
  if (window.if_number() == -1.0) {
    chat.member("repeat_last_n", std::uint64_t{kPenaltyTokensMax});
  } else if (window.exists()) {
    chat.key("repeat_last_n").raw(window.json());
  }
  // Ollama writes "no limit" as a negative number.
  const Field limit = options["num_predict"];
  if (limit.if_number().value_or(0) > 0) { chat.key("max_tokens").raw(limit.json()); }
}

/// `format` is "json", a schema, or empty for any text.
void write_ollama_format(JsonWriter& chat, const Field& format, bool is_raw) {
  const bool is_any = !format.exists() || (format.is_text() && format.size() == 0);
  if (is_any) { return; }
  const bool is_json = format.is_text() && format.text() == "json";
  if (!is_json && !format.is_object()) { format.complain("must be \"json\" or a JSON schema"); }
  if (is_raw) {
    chat.key("json_schema").raw(is_json ? R"({"type":"object"})" : format.json());
    return;
  }
  chat.key("response_format").begin_object();
  chat.member("type", is_json ? "json_object" : "json_schema");
  if (!is_json) {
    chat.key("json_schema").begin_object().member("name", "answer");
    chat.key("schema").raw(format.json()).end_object();
  }
  chat.end_object();
}

void write_thinking(JsonWriter& chat, const Field& think) {
  if (think.is_text()) {
    chat.key("reasoning_effort").raw(think.json());
  } else if (const auto wanted = think.boolean()) {
    chat.key("chat_template_kwargs").begin_object().member("enable_thinking", *wanted).end_object();
  }
}

/// Writes a prompt that gets no chat template: one that is `raw`, or the text before a `suffix`.
void write_bare_prompt(const Field& body, bool fills_gap, JsonWriter& chat) {
  const std::string why =
      std::string("would have no effect together with ") + (fills_gap ? "suffix" : "raw");
  for (const std::string_view name : {"system", "images", "context", "suffix"}) {
    if (body[name].size() > 0 && !(fills_gap && name == "suffix")) { body[name].complain(why); }
  }
  if (body["logprobs"].boolean().value_or(false)) { body["logprobs"].complain(why); }
  chat.member(fills_gap ? "input_prefix" : "prompt", body["prompt"].text().value_or(""));
  if (fills_gap) {
    chat.member("input_suffix", body["suffix"].text().value_or(""));
  } else {
    chat.member("raw", true);  // for an engine that is a real Ollama
  }
}

void write_prompt(const Field& body, Attachments attachments, JsonWriter& chat) {
  if (body["template"].size() > 0) {
    body["template"].complain("is not supported: it must be empty");
  }
  const std::string_view text = body["prompt"].text().value_or("");
  const ApiFormat format = engine_format(ApiFormat::OllamaPrompt, body);
  if (format != ApiFormat::Chat) {
    const bool fills_gap = format == ApiFormat::Native;
    if (attachments == Attachments::Told) {
      body[fills_gap ? "suffix" : "raw"].complain(
          "works only with the model local: the other models have other templates");
    }
    return write_bare_prompt(body, fills_gap, chat);
  }
  ChatMessages messages;
  const OllamaContext context = read_ollama_context(body);
  if (!context.system.empty()) { messages.add_text("system", context.system); }
  for (std::size_t i = 0; i < context.turns.size(); ++i) {
    messages.add_text(i % 2 == 0 ? "user" : "assistant", context.turns[i]);
  }
  const bool keeps = attachments == Attachments::Kept;
  add_illustrated("user", std::string(text), body["images"],
                  keeps ? attachments : Attachments::Refused, messages);
  messages.write(chat);
}

void write_messages(const Field& body, Attachments attachments, JsonWriter& chat) {
  ChatMessages messages;
  CallIds ids;
  const std::vector<Field> given = body["messages"].items(kEntriesMax);
  const std::size_t newest = newest_question(given);
  for (std::size_t i = 0; i < given.size(); ++i) {
    const bool would_be_ignored = i == newest && attachments == Attachments::Told;
    add_ollama_message(given[i], would_be_ignored ? Attachments::Refused : attachments, ids,
                       messages);
  }
  messages.write(chat);
}

/// Refuses content of /api/generate beside a chat's messages, where Ollama ignores it. Some clients
/// send their system text in both places.
void refuse_misplaced(const Field& body) {
  if (body["images"].size() > 0) { body["images"].complain("must be inside a message"); }
  if (body["system"].size() > 0 && body["messages"].first()["role"].text() != "system") {
    body["system"].complain("must be the first message, with the role system");
  }
}

}  // namespace

void translate_ollama(ApiFormat api_format, const Field& body, Attachments attachments,
                      JsonWriter& chat) {
  if (api_format == ApiFormat::OllamaPrompt) {
    write_prompt(body, attachments, chat);
  } else {
    refuse_misplaced(body);
    write_messages(body, attachments, chat);
  }
  const bool has_turns = api_format == ApiFormat::OllamaChat || body["context"].size() > 0;
  if (has_turns && body["truncate"].boolean().value_or(true)) { chat.member("truncation", "auto"); }
  if (body["logprobs"].boolean().value_or(false)) { write_logprobs(chat, body["top_logprobs"]); }
  if (body["tools"].size() > 0) { chat.key("tools").raw(body["tools"].json()); }
  write_ollama_format(chat, body["format"], engine_format(api_format, body) != ApiFormat::Chat);
  write_ollama_options(chat, body["options"]);
  if (engine_format(api_format, body) == ApiFormat::Chat) { write_thinking(chat, body["think"]); }
  for (const std::string_view name : {"model", "murmur"}) {
    if (body[name].exists()) { chat.key(name).raw(body[name].json()); }
  }
  chat.member("stream", body["stream"].boolean().value_or(true));
}

namespace {

// Ollama's documentation, "Generate a chat completion" and "Generate a completion".

constexpr JsonReader::Limits kOllamaAnswerLimits{.depth = 64, .values = 4'000'000};

/// The content of one object of an answer.
struct OllamaContent {
  std::string text = {};
  std::string thinking = {};
  std::string calls = {};  ///< the entries of a list, as JSON
  std::string logprobs = {};  ///< the same
};

/// Returns the conversation up to the request's prompt; nothing if its answer has no `context`.
std::optional<OllamaContext> context_with_prompt(ApiFormat api_format, const Field& request) {
  const bool has_context = api_format == ApiFormat::OllamaPrompt &&
                           engine_format(api_format, request) == ApiFormat::Chat;
  if (!has_context) { return std::nullopt; }
  OllamaContext context = read_ollama_context(request);
  std::string& prompt = context.turns.emplace_back(request["prompt"].text().value_or(""));
  if (request["images"].size() > 0) { prompt.append("\n").append(words_for_attachment("image")); }
  return context;
}

/// Writes an object for each piece of a stream, or one for the whole answer. The last one has the
/// numbers of tokens and the times.
class OllamaWriter final : public AnswerWriter {
 public:
  OllamaWriter(CompletionHead head, ApiFormat api_format, const Field& request, OnEvent on_event)
      : AnswerWriter(std::move(head), std::move(on_event)),
        is_chat_(api_format == ApiFormat::OllamaChat),
        streams_(request["stream"].boolean().value_or(true)),
        context_(context_with_prompt(api_format, request)) {
    limit_alternatives(request);
  }

  void show_life() override { send({}); }
  void fail(const ApiError& error) override { emit("", to_ollama_json(error)); }

 private:
  void begin() override {}
  void open(const Block& /*block*/) override {}

  void grow(const Block& block, std::string_view piece) override {
    if (!streams_ || block.kind == Kind::Call) { return; }
    OllamaContent content{.logprobs = extras().logprobs};
    (block.kind == Kind::Text ? content.text : content.thinking) = piece;
    send(content);
  }

  /// Ollama sends a tool call in one piece.
  void close(const Block& block) override {
    if (streams_ && block.kind == Kind::Call) {
      send({.calls = call_json(block), .logprobs = block.logprobs});
    }
  }

  void conclude(const End& end) override {
    JsonWriter out = object_with(streams_ ? OllamaContent() : whole());
    const bool is_cut = end.finish == prompt::FinishReason::Length;
    out.member("done", true).member("done_reason", is_cut ? "length" : "stop");
    if (context_) {
      context_->turns.push_back(whole().text);
      out.key("context").raw(to_json(*context_));
    }
    const prompt::Timings& timings = end.timings;
    write_time(out, "total_duration", timings.queue_wait + timings.service_time);
    out.member("load_duration", std::int64_t{0});
    out.member("prompt_eval_count", end.usage.prompt_tokens);
    write_time(out, "prompt_eval_duration", timings.ttft - timings.queue_wait);
    out.member("eval_count", end.usage.completion_tokens);
    write_time(out, "eval_duration", timings.decode_time);
    write_murmur(out, end);
    emit("", out.end_object().take());
  }

  /// In nanoseconds, and never 0: clients divide by these times.
  static void write_time(JsonWriter& out, std::string_view name, Duration time) {
    out.member(name, std::max<std::int64_t>(std::chrono::nanoseconds(time).count(), 1));
  }

  [[nodiscard]] static std::string call_json(const Block& block) {
    std::string arguments = block.text;
    // Each answer is one line. In valid JSON, line breaks are only between the values.
    std::ranges::replace_if(
        arguments, [](char c) { return c == '\n' || c == '\r'; }, ' ');
    JsonWriter out;
    out.begin_object().member("id", block.call_id).key("function").begin_object();
    out.member("index", block.call).member("name", block.tool);
    out.key("arguments").raw(arguments).end_object().end_object();
    return out.take();
  }

  [[nodiscard]] OllamaContent whole() const {
    OllamaContent content;
    for (const Block& block : blocks()) {
      if (!content.logprobs.empty() && !block.logprobs.empty()) { content.logprobs += ','; }
      content.logprobs += block.logprobs;
      switch (block.kind) {
        case Kind::Notes: content.thinking += block.text; break;
        case Kind::Text: content.text += block.text; break;
        case Kind::Call:
          if (!content.calls.empty()) { content.calls += ','; }
          content.calls += call_json(block);
          break;
      }
    }
    return content;
  }

  [[nodiscard]] JsonWriter object_with(const OllamaContent& content) const {
    JsonWriter out;
    out.begin_object().member("model", head().model);
    out.member("created_at", ollama_time(head().created_s));
    if (is_chat_) { out.key("message").begin_object().member("role", "assistant"); }
    out.member(is_chat_ ? "content" : "response", content.text);
    if (!content.thinking.empty()) { out.member("thinking", content.thinking); }
    if (!content.calls.empty()) { out.key("tool_calls").raw("[" + content.calls + "]"); }
    if (is_chat_) { out.end_object(); }
    if (!content.logprobs.empty()) { out.key("logprobs").raw("[" + content.logprobs + "]"); }
    return out;
  }

  void send(const OllamaContent& content) {
    JsonWriter out = object_with(content);
    emit("", out.member("done", false).end_object().take());
  }

  bool is_chat_;
  bool streams_;
  std::optional<OllamaContext> context_;
};

}  // namespace

std::unique_ptr<AnswerWriter> make_ollama_writer(ApiFormat api_format, CompletionHead head,
                                                 std::string_view request,
                                                 AnswerWriter::OnEvent on_event) {
  JsonReader reader(request, kOllamaAnswerLimits);
  return std::make_unique<OllamaWriter>(std::move(head), api_format, reader.root(),
                                        std::move(on_event));
}

namespace {

// Ollama's documentation, "Generate Embeddings".

constexpr JsonReader::Limits kVectorLimits{.depth = 16, .values = 4'000'000};
constexpr std::size_t kVectorsMax = 1'000'000;

/// Converts an answer of /v1/embeddings. The older route has one text and returns one vector.
class OllamaEmbeddings final : public AnswerAssembler {
 public:
  explicit OllamaEmbeddings(std::string_view request) {
    JsonReader reader(request, kVectorLimits);
    is_older_ = reader.root()["prompt"].exists();
    model_ = reader.root()["model"].text().value_or("");
  }

  Result<void> add(std::string_view json) override {
    JsonReader reader(json, kVectorLimits);
    const Field root = reader.root();
    JsonWriter out;
    out.begin_object();
    if (is_older_) {
      out.key("embedding").raw(root["data"].first()["embedding"].json());
    } else {
      out.member("model", model_).key("embeddings").begin_array();
      for (const Field& entry : root["data"].items(kVectorsMax)) {
        out.raw(entry["embedding"].json());
      }
      out.end_array();
      out.member("prompt_eval_count",
                 root["usage"]["prompt_tokens"].whole_number(0, UINT32_MAX).value_or(0));
    }
    out.end_object();
    if (reader.problem()) { return Error{reader.problem()->message}; }
    answer_ = out.take();
    return {};
  }
  [[nodiscard]] std::string finish() const override { return answer_; }

 private:
  bool is_older_ = false;
  std::string model_;
  std::string answer_ = "{}";
};

}  // namespace

Result<std::string, ApiError> to_embeddings_body(std::string_view body) {
  JsonReader reader(body, kVectorLimits);
  const Field root = reader.root();
  const Field input = root[root["prompt"].exists() ? "prompt" : "input"];
  JsonWriter out;
  out.begin_object().key("input").raw(input.json());
  if (root["dimensions"].exists()) { out.key("dimensions").raw(root["dimensions"].json()); }
  if (root["truncate"].boolean().value_or(true)) { out.member("truncate", true); }
  out.end_object();
  if (reader.problem()) { return to_bad_request(*reader.problem()); }
  return out.take();
}

std::unique_ptr<AnswerAssembler> make_ollama_embeddings(std::string_view request) {
  return std::make_unique<OllamaEmbeddings>(request);
}

}  // namespace murmur::openai
