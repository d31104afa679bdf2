#include <algorithm>
#include <array>
#include <numeric>

#include "api/anthropic/messages_blocks.h"
#include "api/chat/chat_translation.h"
#include "api/json/json_writer.h"
#include "api/streams/answer_writer.h"

// Anthropic's documentation, "Create a message".

namespace murmur::openai {
namespace {

/// Returns whether an answer can do without this tool of Anthropic's, mostly because its servers
/// would run it. Clients run the others, whose parameters only Anthropic's models know.
bool is_hosted(std::string_view type) {
  constexpr std::array kHosted{"web_", "code_execution_", "tool_search_", "advisor_", "mcp_",
                               "wait_"};
  return std::ranges::any_of(kHosted, [&](const char* name) { return type.starts_with(name); });
}

/// Adds a user's texts and tool results, or an assistant's texts and calls.
void add_blocks(std::string_view role, const Field& content, Attachments in_texts,
                Attachments in_results, ChatMessages& messages) {
  std::string text;
  std::vector<Field> parts;
  for (const Field& block : content.items(kEntriesMax)) {
    const std::string_view type = block["type"].text().value_or("");
    if (type == "tool_use") {
      messages.add_call(block["id"].text().value_or(""), block["name"].text().value_or(""),
                        block["input"].exists() ? block["input"].json() : "{}");
    } else if (type == "tool_result") {
      messages.add_result(block["tool_use_id"].text().value_or(""),
                          text_in(block["content"], in_results));
      if (in_results == Attachments::Kept && block["content"].is_list()) {
        messages.set_parts(parts_with_pictures(block["content"].items(kEntriesMax)));
      }
    } else if (type == "thinking") {
      messages.add_reasoning(block["thinking"].text().value_or(""));
    } else if (!is_of_server(type)) {
      if (!parts.empty()) { text += '\n'; }
      text += text_in_part(block, in_texts);
      parts.push_back(block);
    }
  }
  if (parts.empty()) { return; }
  messages.add_text(role, text);
  if (in_texts == Attachments::Kept) { messages.set_parts(parts_with_pictures(parts)); }
}

/// Returns the system text without Claude Code's first line, which is meant for Anthropic's
/// servers. It differs in every request, so the engine would read the whole conversation again each
/// time.
std::string system_text(const Field& system) {
  std::string text = text_in(system, Attachments::Refused);
  if (!text.starts_with("x-anthropic-billing-header:")) { return text; }
  const std::size_t end = text.find('\n');
  return end == std::string::npos ? "" : text.substr(end + 1);
}

void write_messages_tools(JsonWriter& chat, const Field& tools) {
  chat.key("tools").begin_array();
  for (const Field& tool : tools.items(kEntriesMax)) {
    const std::string_view type = tool["type"].text().value_or("custom");
    if (is_hosted(type)) { continue; }
    if (type != "custom") {
      tool["type"].complain("must be custom: other models do not know this tool's parameters");
    }
    write_tool(chat, tool, tool["name"].text().value_or(""), tool["input_schema"]);
  }
  chat.end_array();
}

void write_messages_choice(JsonWriter& chat, const Field& choice) {
  const std::string_view type = choice["type"].text().value_or("");
  chat.key("tool_choice");
  if (type == "tool") {
    write_chosen_tool(chat, choice["name"]);
  } else if (type == "any") {
    chat.value("required");
  } else {
    if (type != "auto" && type != "none") {
      choice["type"].complain("must be auto, any, tool or none");
    }
    chat.value(type);
  }
  if (choice["disable_parallel_tool_use"].boolean().value_or(false)) {
    chat.member("parallel_tool_calls", false);
  }
}

void write_messages_thinking(JsonWriter& chat, const Field& body) {
  const Field thinking = body["thinking"];
  const Field given = body["chat_template_kwargs"];
  const bool is_on = thinking["type"].text() != "disabled";
  // A budget says by itself that the model is to think.
  const bool switches = thinking["type"].is_text() && !given["enable_thinking"].exists() &&
                        !(is_on && thinking["budget_tokens"].exists());
  if (switches || given.exists()) {
    chat.key("chat_template_kwargs").begin_object();
    for (const std::string_view name : given.keys()) { chat.key(name).raw(given[name].json()); }
    if (switches) { chat.member("enable_thinking", is_on); }
    chat.end_object();
  }
  if (thinking["budget_tokens"].exists() && !body["thinking_budget_tokens"].exists()) {
    chat.key("thinking_budget_tokens").raw(thinking["budget_tokens"].json());
  }
  // Anthropic's default is "high". From there on, a model thinks as much as it does by default.
  const std::string_view effort = body["output_config"]["effort"].text().value_or("");
  if ((effort == "low" || effort == "medium") && !body["reasoning_effort"].exists()) {
    chat.member("reasoning_effort", effort);
  }
}

}  // namespace

void translate_messages(const Field& body, Attachments attachments, JsonWriter& chat) {
  ChatMessages messages;
  if (body["system"].exists()) { messages.add_text("system", system_text(body["system"])); }
  const std::vector<Field> given = body["messages"].items(kEntriesMax);
  const std::size_t newest = newest_question(given);
  // Claude Code sends a part of its instructions after the first question. Before that, the model
  // need not read them again for each new one.
  std::vector<std::size_t> order(given.size());
  std::iota(order.begin(), order.end(), 0);
  const auto is_by = [&given](std::string_view role) {
    return [&given, role](std::size_t i) { return given[i]["role"].text() == role; };
  };
  std::stable_partition(order.begin(), std::ranges::find_if(order, is_by("assistant")),
                        is_by("system"));
  for (const std::size_t i : order) {
    const Field& message = given[i];
    const Field content = message["content"];
    if (content.is_list()) {
      const bool would_be_ignored = i == newest && attachments == Attachments::Told;
      const Attachments in_texts = would_be_ignored ? Attachments::Refused : attachments;
      add_blocks(role_of(message), content, in_texts, attachments, messages);
    } else {
      messages.add_text(role_of(message), content.text().value_or(""));
    }
  }
  if (!body["messages"].first().exists()) {
    body["messages"].complain("must be a list of at least one message");
  }
  messages.write(chat);
  if (body["tools"].exists()) { write_messages_tools(chat, body["tools"]); }
  if (body["tool_choice"].exists()) { write_messages_choice(chat, body["tool_choice"]); }
  if (body["stop_sequences"].exists()) { chat.key("stop").raw(body["stop_sequences"].json()); }
  write_messages_thinking(chat, body);
  const Field format = body["output_config"]["format"];
  const Field older = body["output_format"];
  if (format.exists() || older.exists()) { write_format(chat, format.exists() ? format : older); }
  write_same_members(
      chat, body,
      {"messages", "system", "tools", "tool_choice", "stop_sequences", "stop", "output_config",
       "output_format", "thinking", "chat_template_kwargs", "metadata", "n", "stream_options"});
}

namespace {

// Anthropic's documentation, "Streaming messages".

class MessagesWriter final : public AnswerWriter {
 public:
  using AnswerWriter::AnswerWriter;

  void fail(const ApiError& error) override { emit("error", to_messages_json(error)); }

 private:
  void begin() override {
    JsonWriter out = event("message_start");
    out.key("message").begin_object().member("id", "msg_" + head().id).member("type", "message");
    out.member("role", "assistant").member("model", head().model);
    out.key("content").begin_array().end_array();
    out.key("stop_reason").null().key("stop_sequence").null();
    write_usage(out, {});
    out.end_object();
    send("message_start", out);
  }

  void open(const Block& block) override {
    JsonWriter out = event("content_block_start");
    out.member("index", std::uint64_t{block.index}).key("content_block").begin_object();
    switch (block.kind) {
      case Kind::Notes:
        out.member("type", "thinking").member("thinking", "").member("signature", "");
        break;
      case Kind::Text: out.member("type", "text").member("text", ""); break;
      case Kind::Call:
        out.member("type", "tool_use").member("id", block.call_id).member("name", block.tool);
        out.key("input").begin_object().end_object();
        break;
    }
    out.end_object();
    send("content_block_start", out);
  }

  void grow(const Block& block, std::string_view piece) override {
    switch (block.kind) {
      case Kind::Notes: return send_delta(block, "thinking_delta", "thinking", piece);
      case Kind::Text: return send_delta(block, "text_delta", "text", piece);
      case Kind::Call: return send_delta(block, "input_json_delta", "partial_json", piece);
    }
  }

  void close(const Block& block) override {
    // Clients send the reasoning back with its signature, which no node checks.
    if (block.kind == Kind::Notes) { send_delta(block, "signature_delta", "signature", ""); }
    for (const NativeCitation& citation : block.citations) { send_citation(block, citation); }
    JsonWriter out = event("content_block_stop");
    out.member("index", std::uint64_t{block.index});
    send("content_block_stop", out);
  }

  void conclude(const End& end) override {
    const bool is_cut = end.finish == prompt::FinishReason::Length;
    const std::string_view done = has_calls() ? "tool_use" : "end_turn";
    JsonWriter out = event("message_delta");
    out.key("delta").begin_object().member("stop_reason", is_cut ? "max_tokens" : done);
    out.key("stop_sequence").null();
    write_murmur(out, end);
    out.end_object();
    write_usage(out, end.usage);
    send("message_delta", out);
    JsonWriter stop = event("message_stop");
    send("message_stop", stop);
  }

  void send_delta(const Block& block, std::string_view type, std::string_view name,
                  std::string_view piece) {
    JsonWriter out = event("content_block_delta");
    out.member("index", std::uint64_t{block.index});
    out.key("delta").begin_object().member("type", type).member(name, piece).end_object();
    send("content_block_delta", out);
  }

  void send_citation(const Block& block, const NativeCitation& citation) {
    JsonWriter out = event("content_block_delta");
    out.member("index", std::uint64_t{block.index});
    out.key("delta").begin_object().member("type", "citations_delta").key("citation");
    write_location(out, citation);
    send("content_block_delta", out.end_object());
  }

  static void write_usage(JsonWriter& out, const prompt::Usage& usage) {
    // In this API, the input does not include the cached tokens.
    const std::uint32_t cached = std::min(usage.cached_tokens, usage.prompt_tokens);
    out.key("usage").begin_object().member("input_tokens", usage.prompt_tokens - cached);
    out.member("cache_read_input_tokens", cached);
    out.member("output_tokens", usage.completion_tokens).end_object();
  }

  static JsonWriter event(std::string_view type) {
    JsonWriter out;
    out.begin_object().member("type", type);
    return out;
  }

  void send(std::string_view name, JsonWriter& out) { emit(name, out.end_object().take()); }
};

}  // namespace

std::unique_ptr<AnswerWriter> make_messages_writer(CompletionHead head,
                                                   AnswerWriter::OnEvent on_event) {
  return std::make_unique<MessagesWriter>(std::move(head), std::move(on_event));
}

}  // namespace murmur::openai
