#include "api/streams/stream_assembler.h"

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "api/backends/engine_event.h"
#include "api/chat/chat_chunk.h"
#include "api/chat/run_report.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/streams/answer_assembler.h"

namespace murmur::openai {
namespace {

constexpr std::uint64_t kIndexMax = 127;  // for choices, and for the tool calls of each
/// Log-probabilities list up to 20 tokens, with their bytes, for each token.
constexpr JsonReader::Limits kChunkLimits{.depth = 32, .values = 200'000};

struct ToolCall {
  std::string id;
  std::string type = "function";
  std::string name;
  std::string arguments;
};

struct Choice {
  std::string role = "assistant";
  std::string content;
  std::string reasoning;
  std::string refusal;
  std::map<std::uint64_t, ToolCall> tool_calls;  // by index
  /// The entries of logprobs.content as comma-separated JSON: text uses a tenth of the memory.
  std::string logprobs;
  std::string finish;
};

std::size_t bytes_of(const Choice& choice) {
  std::size_t bytes = choice.content.size() + choice.reasoning.size() + choice.refusal.size() +
                      choice.logprobs.size() + choice.finish.size() + choice.role.size();
  for (const auto& [index, call] : choice.tool_calls) {
    bytes += call.id.size() + call.type.size() + call.name.size() + call.arguments.size();
  }
  return bytes;
}

/// For texts that arrive in pieces.
void append(const Field& field, std::string& text) { text += field.text().value_or(""); }

/// For texts that arrive whole, perhaps more than once.
void assign(const Field& field, std::string& text) {
  if (const auto found = field.text()) { text = *found; }
}

void add_tool_calls(const Field& list, Choice& choice) {
  for (const Field& piece : list.items(kIndexMax + 1)) {
    // Some servers send each tool call in one piece, without an index.
    const std::uint64_t next = choice.tool_calls.size();
    ToolCall& call = choice.tool_calls[piece["index"].whole_number(0, kIndexMax).value_or(next)];
    assign(piece["id"], call.id);
    assign(piece["type"], call.type);
    append(piece["function"]["name"], call.name);
    append(piece["function"]["arguments"], call.arguments);
  }
}

/// Appends the entries of a JSON list, without its brackets.
void append_entries(const Field& list, std::string& entries) {
  if (!list.first().exists()) { return; }
  const std::string json = list.json();
  if (!entries.empty()) { entries += ','; }
  entries.append(json, 1, json.size() - 2);
}

void add_piece(const Field& piece, Choice& choice) {
  const Field delta = piece["delta"];
  assign(delta["role"], choice.role);
  append(delta["content"], choice.content);
  append(delta["reasoning_content"], choice.reasoning);
  append(delta["reasoning"], choice.reasoning);
  append(delta["refusal"], choice.refusal);
  add_tool_calls(delta["tool_calls"], choice);
  append_entries(piece["logprobs"]["content"], choice.logprobs);
  assign(piece["finish_reason"], choice.finish);
}

void write_tool_calls(JsonWriter& out, const Choice& choice) {
  std::map<std::uint64_t, ToolCall> calls = choice.tool_calls;
  const bool is_cut = choice.finish != "stop" && choice.finish != "tool_calls";
  if (is_cut && !is_whole_call(calls.rbegin()->second.arguments, true)) {
    calls.erase(calls.rbegin()->first);
  }
  if (calls.empty()) { return; }
  out.key("tool_calls").begin_array();
  for (const auto& [index, call] : calls) {
    out.begin_object();
    if (!call.id.empty()) { out.member("id", call.id); }
    out.member("type", call.type).key("function").begin_object();
    out.member("name", call.name).member("arguments", call.arguments);
    out.end_object().end_object();
  }
  out.end_array();
}

void write_choice(JsonWriter& out, std::uint64_t index, const Choice& choice) {
  out.begin_object().member("index", index).key("message").begin_object();
  out.member("role", choice.role).member("content", choice.content);
  if (!choice.reasoning.empty()) { out.member("reasoning_content", choice.reasoning); }
  out.key("refusal").value_or_null(choice.refusal);
  if (!choice.tool_calls.empty()) { write_tool_calls(out, choice); }
  out.end_object();
  out.key("logprobs");
  if (choice.logprobs.empty()) {
    out.null();
  } else {
    out.begin_object().key("content").begin_array().raw(choice.logprobs).end_array();
    out.key("refusal").null().end_object();
  }
  out.key("finish_reason").value_or_null(choice.finish);
  out.end_object();
}

}  // namespace

struct StreamAssembler::State {
  std::map<std::uint64_t, Choice> choices;               // by index
  std::map<std::string, std::string, std::less<>> head;  // id, created, ... as JSON
  std::map<std::string, std::string, std::less<>> tail;  // usage, timings, ... as JSON
  std::map<std::uint64_t, std::uint64_t> written;        // tokens, by index
  std::uint64_t last_finished = 0;
  std::size_t bytes = 0;  ///< of the choices' texts

  void add_choices(const Field& list);
  void add_head(const Field& chunk);
  void add_tail(const Field& chunk);
};

void StreamAssembler::State::add_choices(const Field& list) {
  for (const Field& piece : list.items(kIndexMax + 1)) {
    const std::uint64_t index = piece["index"].whole_number(0, kIndexMax).value_or(0);
    Choice& choice = choices[index];
    bytes -= bytes_of(choice);
    add_piece(piece, choice);
    bytes += bytes_of(choice);
    if (piece["finish_reason"].exists()) { last_finished = index; }
  }
}

void StreamAssembler::State::add_head(const Field& chunk) {
  for (const char* name : {"id", "created", "model", "system_fingerprint", "service_tier"}) {
    const Field field = chunk[name];
    if (field.exists() && !head.contains(name)) { head.emplace(name, field.json()); }
  }
}

/// With several choices, llama-server sends usage and timings after the end of each; its
/// non-streaming answer has those of the first, but counts the tokens that all have written.
/// `__verbose` is a server's debugging information, sent on request.
void StreamAssembler::State::add_tail(const Field& chunk) {
  for (const char* name : {"usage", "timings", "__verbose"}) {
    const Field field = chunk[name];
    if (field.exists() && (last_finished == 0 || !tail.contains(name))) {
      tail.insert_or_assign(name, field.json());
    }
  }
  if (!chunk["usage"].is_object() || !chunk["timings"].exists()) { return; }
  const auto count = [](const Field& it) { return it.whole_number(0, UINT32_MAX).value_or(0); };
  written[last_finished] = count(chunk["usage"]["completion_tokens"]);
  if (written.size() < 2) { return; }
  std::uint64_t all = 0;
  for (const auto& [index, tokens] : written) { all += tokens; }
  const std::uint64_t read = count(chunk["usage"]["prompt_tokens"]);
  tail["usage"] = MemberEdit()
                      .set("completion_tokens", std::to_string(all))
                      .set("total_tokens", std::to_string(read + all))
                      .apply(tail["usage"]);
}

StreamAssembler::StreamAssembler() : state_(std::make_unique<State>()) {}
StreamAssembler::~StreamAssembler() = default;

Result<void> StreamAssembler::add(std::string_view chunk_json) {
  JsonReader reader(chunk_json, kChunkLimits);
  const Field chunk = reader.root();
  if (chunk["error"].exists()) { return Error{read_error(chunk, 0).message}; }
  state_->add_choices(chunk["choices"]);
  state_->add_head(chunk);
  state_->add_tail(chunk);
  if (reader.problem()) { return Error{reader.problem()->message}; }
  if (state_->bytes > kAnswerBytesMax) { return Error{"the answer is longer than 64 MiB"}; }
  return {};
}

std::string StreamAssembler::finish(const moa::RunTrace* trace) const {
  JsonWriter out;
  out.begin_object();
  for (const auto& [name, json] : state_->head) { out.key(name).raw(json); }
  out.member("object", "chat.completion").key("choices").begin_array();
  for (const auto& [index, choice] : state_->choices) { write_choice(out, index, choice); }
  out.end_array();
  for (const auto& [name, json] : state_->tail) { out.key(name).raw(json); }
  if (trace != nullptr) { out.key("murmur").raw(trace_json(*trace)); }
  out.end_object();
  return out.take();
}

namespace {

constexpr JsonReader::Limits kMessageLimits{.depth = 64, .values = 200'000};
constexpr std::uint64_t kBlocksMax = 1023;

/// One block of the content: its first members, and the text that was added since.
struct Block {
  Members begun;
  std::string type;
  std::string grown;  // text, thinking, or the JSON of a tool's input
  std::string signature;
  std::string citations;  // the entries of a list, as JSON
};

/// Returns the name of the member that grows in a block of this type.
std::string_view growing_member(std::string_view type) {
  return type == "tool_use" ? "input" : type;
}

void write_block(JsonWriter& out, const Block& block) {
  const std::string_view growing = growing_member(block.type);
  out.begin_object();
  for (const auto& [name, json] : block.begun) {
    if (name != growing && name != "signature") { out.key(name).raw(json); }
  }
  out.key(growing);
  if (growing == "input") {
    out.raw(block.grown);
  } else {
    out.value(block.grown);
  }
  if (block.type == "thinking") { out.member("signature", block.signature); }
  if (!block.citations.empty()) { out.key("citations").raw('[' + block.citations + ']'); }
  out.end_object();
}

/// Assembles Anthropic's messages (see "Streaming messages" in their documentation).
class MessageAssembler final : public AnswerAssembler {
 public:
  Result<void> add(std::string_view json) override {
    JsonReader reader(json, kMessageLimits);
    const Field root = reader.root();
    const std::string_view type = root["type"].text().value_or("");
    if (type == "message_start") { begin(root["message"]); }
    if (type == "content_block_start" && message_.empty()) {
      begin(JsonReader(kMessageStart, kMessageLimits).root()["message"]);
    }
    if (type == "content_block_start") { begin_block(root); }
    if (type == "content_block_delta") { grow_block(root); }
    if (type == "message_delta") { end(root); }
    if (reader.problem()) { return Error{reader.problem()->message}; }
    if (bytes_ > kAnswerBytesMax) { return Error{"the answer is too long"}; }
    return {};
  }

  [[nodiscard]] std::string finish() const override {
    JsonWriter out;
    out.begin_object();
    for (const auto& [name, json] : message_) {
      out.key(name);
      if (name == "content") {
        write_content(out);
      } else if (name == "usage") {
        write_members(out, usage_);
      } else {
        out.raw(json);
      }
    }
    out.end_object();
    return out.take();
  }

 private:
  static void put(Members& members, std::string_view name, std::string json) {
    for (auto& [known, value] : members) {
      if (known == name) {
        value = std::move(json);
        return;
      }
    }
    members.emplace_back(name, std::move(json));
  }

  void begin(const Field& message) {
    message_ = members_of(message);
    usage_ = members_of(message["usage"]);
  }

  Block& block_of(const Field& event) {
    return blocks_[event["index"].whole_number(0, kBlocksMax).value_or(0)];
  }

  void begin_block(const Field& event) {
    Block& block = block_of(event);
    block.begun = members_of(event["content_block"]);
    block.type = event["content_block"]["type"].text().value_or("text");
  }

  void grow_block(const Field& event) {
    Block& block = block_of(event);
    const Field delta = event["delta"];
    const std::size_t before = block.grown.size();
    for (const std::string_view name : {"text", "thinking", "partial_json"}) {
      block.grown += delta[name].text().value_or("");
    }
    block.signature += delta["signature"].text().value_or("");
    if (delta["citation"].exists()) {
      const std::string citation = delta["citation"].json();
      block.citations += (block.citations.empty() ? "" : ",") + citation;
      bytes_ += citation.size();
    }
    bytes_ += block.grown.size() - before;
  }

  void end(const Field& event) {
    for (const std::string_view key : event["delta"].keys()) {
      put(message_, key, event["delta"][key].json());
    }
    for (const std::string_view key : event["usage"].keys()) {
      put(usage_, key, event["usage"][key].json());
    }
  }

  void write_content(JsonWriter& out) const {
    out.begin_array();
    for (const auto& [index, block] : blocks_) {
      // llama-server and the node's writer give a call without arguments the input "{}".
      if (block.type != "tool_use" || is_whole_call(block.grown, true)) { write_block(out, block); }
    }
    out.end_array();
  }

  static void write_members(JsonWriter& out, const Members& members) {
    out.begin_object();
    for (const auto& [name, json] : members) { out.key(name).raw(json); }
    out.end_object();
  }

  Members message_;
  Members usage_;
  std::map<std::uint64_t, Block> blocks_;  // by index
  std::size_t bytes_ = 0;
};

}  // namespace

std::unique_ptr<AnswerAssembler> make_message_assembler() {
  return std::make_unique<MessageAssembler>();
}

namespace {

constexpr JsonReader::Limits kNativeLimits{.depth = 64, .values = 200'000};
constexpr std::uint64_t kPromptsMax = 1023;

/// The request's fields that determine the answer's shape.
struct NativeOptions {
  bool tokens = false;         ///< return_tokens; a stream's events always have them
  bool probabilities = false;  ///< if there are any
};

NativeOptions native_options_in(std::string_view body) {
  JsonReader reader(body, kNativeLimits);
  const Field root = reader.root();
  NativeOptions options{.tokens = root["return_tokens"].boolean().value_or(false)};
  const std::vector<Field> chosen = root["response_fields"].items(kNativeLimits.values);
  options.probabilities = chosen.empty();
  for (const Field& name : chosen) {
    if (name.if_text() == "completion_probabilities") { options.probabilities = true; }
  }
  return options;
}

struct Answer {
  std::string content;
  std::string tokens;         // entries of a list, as JSON
  std::string probabilities;  // the same
  Members final;              // members of the last event, as JSON

  [[nodiscard]] std::size_t bytes() const {
    return content.size() + tokens.size() + probabilities.size();
  }
};

/// Returns the settings that llama-server reports, without `stream`, which only the node set.
std::string without_stream(const Field& settings) {
  JsonWriter out;
  out.begin_object();
  for (const std::string_view key : settings.keys()) {
    out.key(key).raw(key == "stream" ? "false" : settings[key].json());
  }
  out.end_object();
  return out.take();
}

/// Assembles llama.cpp's own completions: an object for one prompt, a list for several.
class NativeAssembler final : public AnswerAssembler {
 public:
  explicit NativeAssembler(NativeOptions options) : options_(options) {}

  Result<void> add(std::string_view json) override {
    JsonReader reader(json, kNativeLimits);
    const Field root = reader.root();
    Answer& answer = answers_[root["index"].whole_number(0, kPromptsMax).value_or(0)];
    bytes_ -= answer.bytes();
    answer.content += root["content"].text().value_or("");
    append_entries(root["tokens"], answer.tokens);
    append_entries(root["completion_probabilities"], answer.probabilities);
    bytes_ += answer.bytes();
    if (root["stop"].boolean().value_or(true)) { keep_final(root, answer); }
    if (reader.problem()) { return Error{reader.problem()->message}; }
    if (bytes_ > kAnswerBytesMax) { return Error{"the answer is too long"}; }
    return {};
  }

  [[nodiscard]] std::string finish() const override {
    JsonWriter out;
    if (answers_.size() != 1) { out.begin_array(); }
    for (const auto& [index, answer] : answers_) { write(out, answer); }
    if (answers_.size() != 1) { out.end_array(); }
    return out.take();
  }

 private:
  static void keep_final(const Field& root, Answer& answer) {
    answer.final.clear();
    for (const std::string_view key : root.keys()) {
      const Field value = root[key];
      answer.final.emplace_back(
          key, key == "generation_settings" ? without_stream(value) : value.json());
    }
  }

  void write(JsonWriter& out, const Answer& answer) const {
    out.begin_object();
    for (const auto& [name, json] : answer.final) {
      out.key(name);
      if (name == "content") {
        out.value(answer.content);
      } else if (name == "tokens" && options_.tokens) {
        out.begin_array().raw(answer.tokens).end_array();
      } else {
        out.raw(json);
      }
    }
    if (options_.probabilities && !answer.probabilities.empty()) {
      out.key("completion_probabilities").begin_array().raw(answer.probabilities).end_array();
    }
    out.end_object();
  }

  NativeOptions options_;
  std::map<std::uint64_t, Answer> answers_;  // by index
  std::size_t bytes_ = 0;
};

}  // namespace

std::unique_ptr<AnswerAssembler> make_native_assembler(std::string_view body) {
  return std::make_unique<NativeAssembler>(native_options_in(body));
}

namespace {

constexpr std::uint64_t kTextsMax = 1023;  // prompts times answers to each

struct TextChoice {
  std::string text;
  std::string logprobs;  // the entries of logprobs.content, comma-separated
  Members last;          // from the choice with a finish reason
  Members head;          // from the event around it
};

void write_choice(JsonWriter& out, const TextChoice& choice) {
  out.begin_object();
  for (const auto& [name, json] : choice.last) {
    out.key(name);
    if (name == "text") {
      out.value(choice.text);
    } else if (name == "logprobs" && !choice.logprobs.empty()) {
      out.begin_object().key("content").begin_array().raw(choice.logprobs).end_array();
      out.end_object();
    } else {
      out.raw(json);
    }
  }
  out.end_object();
}

/// Assembles OpenAI's older completions. With several answers, the result has the first one's head,
/// like llama-server's own.
class TextAssembler final : public AnswerAssembler {
 public:
  Result<void> add(std::string_view json) override {
    JsonReader reader(json, kChunkLimits);
    const Field root = reader.root();
    for (const Field& piece : root["choices"].items(kTextsMax + 1)) { add_piece(piece, root); }
    if (reader.problem()) { return Error{reader.problem()->message}; }
    if (bytes_ > kAnswerBytesMax) { return Error{"the answer is too long"}; }
    return {};
  }

  [[nodiscard]] std::string finish() const override {
    JsonWriter out;
    out.begin_object();
    if (!choices_.empty()) {
      for (const auto& [name, json] : choices_.begin()->second.head) {
        out.key(name);
        if (name == "choices") {
          write_choices(out);
        } else {
          out.raw(json);
        }
      }
    }
    out.end_object();
    return out.take();
  }

 private:
  void add_piece(const Field& piece, const Field& event) {
    TextChoice& choice = choices_[piece["index"].whole_number(0, kTextsMax).value_or(0)];
    const std::size_t before = choice.text.size() + choice.logprobs.size();
    choice.text += piece["text"].text().value_or("");
    append_entries(piece["logprobs"]["content"], choice.logprobs);
    bytes_ += choice.text.size() + choice.logprobs.size() - before;
    if (piece["finish_reason"].exists()) {
      choice.last = members_of(piece);
      choice.head = members_of(event);
    }
  }

  void write_choices(JsonWriter& out) const {
    out.begin_array();
    for (const auto& [index, choice] : choices_) { write_choice(out, choice); }
    out.end_array();
  }

  std::map<std::uint64_t, TextChoice> choices_;  // by index
  std::size_t bytes_ = 0;
};

}  // namespace

std::unique_ptr<AnswerAssembler> make_text_assembler() { return std::make_unique<TextAssembler>(); }

}  // namespace murmur::openai
