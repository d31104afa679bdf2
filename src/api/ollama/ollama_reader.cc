#include <algorithm>
#include <array>

#include "api/chat/chat_translation.h"
#include "api/chat/request_fields.h"
#include "api/guards/request_bounds.h"
#include "api/ollama/ollama.h"
#include "api/ollama/ollama_context.h"

// Ollama's documentation, "Generate a chat completion" and "Generate a completion".
namespace murmur::openai {
namespace {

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
    images.complain(
        "must be empty: nodes send each other only text; the model local gets pictures");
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
  const std::string_view role = role_of(message);
  const std::string_view text = message["content"].text().value_or("");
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

}  // namespace murmur::openai
