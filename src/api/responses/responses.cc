#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/calls/text_grammar.h"
#include "api/chat/chat_translation.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/streams/answer_writer.h"

// OpenAI's reference, "Create a model response".

namespace murmur::openai {
namespace {

/// A tool that a request to /v1/responses offers and its client runs. In that API a tool may have a
/// namespace and may take free text; a chat completion only has functions with JSON arguments.
struct ResponseTool {
  Field described;
  std::string space;        ///< its namespace; empty: none
  std::string function;     ///< its function name in a chat completion
  bool takes_text = false;  ///< its function then has one argument, `input`
};

constexpr std::size_t kOfferedMax = 1000;  // per list
constexpr std::string_view kNoSpace = "functions";

/// Returns the tool's function name in a chat completion. A name in the namespace `functions`,
/// which stands for none, stays as it is.
std::string function_of(std::string_view space, std::string_view name) {
  std::string function(space == kNoSpace ? "" : space);
  if (!function.empty() && !function.ends_with("__")) { function += "__"; }
  return function.append(name);
}

class ToolList {
 public:
  void add(const Field& tools) {
    for (const Field& tool : tools.items(kOfferedMax)) {
      if (tool["type"].text() != "namespace") {
        add_one(tool, "");
        continue;
      }
      const std::string_view space = tool["name"].text().value_or("");
      for (const Field& inner : tool["tools"].items(kOfferedMax)) { add_one(inner, space); }
    }
  }
  std::vector<ResponseTool> take() { return std::move(tools_); }

 private:
  void add_one(const Field& tool, std::string_view space) {
    const auto type = tool["type"].text();
    if (type != "function" && type != "custom") { return; }
    std::string function = function_of(space, tool["name"].text().value_or(""));
    if (!known_.insert(function).second) { return; }
    tools_.push_back(
        {tool, std::string(space == kNoSpace ? "" : space), std::move(function), type == "custom"});
  }

  std::vector<ResponseTool> tools_;
  std::set<std::string> known_;
};

/// Returns each offered tool once: those in `tools`, and those that an item of `input` adds. Leaves
/// out tools that only OpenAI's servers run.
std::vector<ResponseTool> response_tools(const Field& request) {
  ToolList list;
  list.add(request["tools"]);
  const Field input = request["input"];
  if (!input.is_list()) { return list.take(); }
  for (const Field& item : input.items(kEntriesMax)) {
    if (item["type"].text() == "additional_tools") { list.add(item["tools"]); }
  }
  return list.take();
}

/// These convert a tool's free text into its function's arguments, and back. Other arguments come
/// back unchanged.
std::string text_as_arguments(std::string_view text) {
  JsonWriter out;
  out.begin_object().member("input", text).end_object();
  return out.take();
}

std::string arguments_as_text(const std::string& arguments) {
  JsonReader reader(arguments, {});
  const Field input = reader.root()["input"];
  return input.is_text() ? std::string(*input.text()) : arguments;
}

/// Returns the text of a message between two agents of the same client.
std::string told_by_agent(const Field& content) {
  std::string text;
  for (const Field& part : content.items(kEntriesMax)) {
    if (!text.empty()) { text += '\n'; }
    // An encrypted text in name only: no node has a key.
    const Field sealed = part["encrypted_content"];
    text += sealed.exists() ? sealed.text().value_or("") : text_in_part(part, Attachments::Refused);
  }
  return text;
}

/// Returns whether the item adds no message: the work of OpenAI's servers, or tools and settings,
/// which response_tools() and newest_setting() read.
bool says_nothing(std::string_view type) {
  constexpr std::array<std::string_view, 8> kSilent{
      "additional_tools",      "web_search_call", "file_search_call",   "tool_search_call",
      "image_generation_call", "mcp_list_tools",  "tool_search_output", "configuration_update"};
  return std::find(kSilent.begin(), kSilent.end(), type) != kSilent.end();
}

/// Gives the newest message the pictures of its content, if there are any.
void add_pictures(const Field& content, ChatMessages& messages) {
  if (content.is_list()) { messages.set_parts(parts_with_pictures(content.items(kEntriesMax))); }
}

void add_item(const Field& item, Attachments in_texts, Attachments in_results,
              ChatMessages& messages) {
  const std::string_view type = item["type"].text().value_or("message");
  const auto text_at = [&item](std::string_view name) { return item[name].text().value_or(""); };
  if (type == "message") {
    messages.add_text(role_of(item), text_in(item["content"], in_texts));
    if (in_texts == Attachments::Kept) { add_pictures(item["content"], messages); }
  } else if (type == "agent_message") {
    messages.add_text("user", told_by_agent(item["content"]));
  } else if (type == "function_call" || type == "custom_tool_call") {
    const std::string arguments = type == "function_call"
                                      ? std::string(item["arguments"].text().value_or("{}"))
                                      : text_as_arguments(text_at("input"));
    messages.add_call(text_at("call_id"), function_of(text_at("namespace"), text_at("name")),
                      arguments);
  } else if (type == "function_call_output" || type == "custom_tool_call_output") {
    messages.add_result(text_at("call_id"), text_in(item["output"], in_results));
    if (in_results == Attachments::Kept) { add_pictures(item["output"], messages); }
  } else if (type == "reasoning") {
    for (const Field& part : item["content"].items(kEntriesMax)) {
      messages.add_reasoning(part["text"].text().value_or(""));
    }
  } else if (type == "item_reference") {
    item["type"].complain(
        "must not be item_reference, because a node looks up no items: set store to false, so that "
        "the client sends whole items");
  } else if (!says_nothing(type)) {
    item["type"].complain(
        "must be message, function_call, function_call_output, custom_tool_call, "
        "custom_tool_call_output, agent_message or reasoning: a node has no tools of its own and "
        "looks up no items");
  }
}

/// Writes a function whose only argument is the text.
void write_text_tool(JsonWriter& chat, const ResponseTool& tool) {
  std::string description(tool.described["description"].text().value_or(""));
  const Field format = tool.described["format"];
  if (format["definition"].exists()) {
    description = calls::with_text_grammar(description, format["syntax"].text().value_or(""),
                                           format["definition"].text().value_or(""));
  }
  chat.begin_object().member("type", "function").key("function").begin_object();
  chat.member("name", tool.function).member("description", description);
  chat.key("parameters")
      .raw(R"({"type":"object","properties":{"input":{"type":"string"}},)"
           R"("required":["input"]})");
  chat.end_object().end_object();
}

void write_response_tools(JsonWriter& chat, const std::vector<ResponseTool>& tools) {
  chat.key("tools").begin_array();
  for (const ResponseTool& tool : tools) {
    if (tool.takes_text) {
      write_text_tool(chat, tool);
    } else {
      write_tool(chat, tool.described, tool.function, tool.described["parameters"]);
    }
  }
  chat.end_array();
}

bool is_of_client(const Field& tool) {
  return tool["type"].text() == "function" || tool["type"].text() == "custom";
}

void write_response_choice(JsonWriter& chat, const Field& choice) {
  chat.key("tool_choice");
  if (!choice.is_object()) {
    chat.raw(choice.json());
  } else if (choice["type"].text() == "allowed_tools") {
    chat.begin_object().member("type", "allowed_tools").key("allowed_tools").begin_object();
    chat.key("mode").raw(choice["mode"].json()).key("tools").begin_array();
    for (const Field& tool : choice["tools"].items(kEntriesMax)) {
      if (is_of_client(tool)) { write_chosen_tool(chat, tool["name"]); }
    }
    chat.end_array().end_object().end_object();
  } else {
    if (!is_of_client(choice)) {
      choice["type"].complain("must be function, custom or allowed_tools");
    }
    write_chosen_tool(chat, choice["name"]);
  }
}

/// Returns a setting of the request, unless an item of its input has replaced it.
Field newest_setting(const Field& body, std::string_view group, std::string_view name) {
  Field setting = body[group][name];
  for (const Field& item : body["input"].entries()) {
    const bool updates = item["type"].text() == "configuration_update";
    if (updates && item[group][name].exists()) { setting = item[group][name]; }
  }
  return setting;
}

void refuse_stored(const Field& body) {
  for (const std::string_view name : {"previous_response_id", "conversation", "prompt"}) {
    if (body[name].exists()) {
      body[name].complain(
          "refers to data that OpenAI stores, but a node looks up none; send the data itself");
    }
  }
  if (body["background"].boolean().value_or(false)) {
    body["background"].complain("must be false here: this request is answered on its connection");
  }
}

void write_response_logprobs(JsonWriter& chat, const Field& body) {
  const auto is_logprobs = [](const Field& name) {
    return name.text() == "message.output_text.logprobs";
  };
  const Field alternatives = body["top_logprobs"];
  if (alternatives.if_number().value_or(0) > 0 ||
      std::ranges::any_of(body["include"].items(kEntriesMax), is_logprobs)) {
    write_logprobs(chat, alternatives);
  }
}

}  // namespace

void translate_response(const Field& body, Attachments attachments, JsonWriter& chat) {
  refuse_stored(body);
  ChatMessages messages;
  if (body["instructions"].exists()) {
    messages.add_text("system", body["instructions"].text().value_or(""));
  }
  const Field input = body["input"];
  if (input.is_text()) {
    messages.add_text("user", *input.text());
  } else {
    if (!input.first().exists()) { input.complain("must be text or a list of at least one item"); }
    const std::vector<Field> items = input.items(kEntriesMax);
    const std::size_t newest = newest_question(items);
    const auto in_newest = attachments == Attachments::Told ? Attachments::Refused : attachments;
    for (std::size_t i = 0; i < items.size(); ++i) {
      add_item(items[i], i == newest ? in_newest : attachments, attachments, messages);
    }
  }
  messages.write(chat);
  const std::vector<ResponseTool> tools = response_tools(body);
  if (body["tools"].exists() || !tools.empty()) { write_response_tools(chat, tools); }
  if (body["tool_choice"].exists()) { write_response_choice(chat, body["tool_choice"]); }
  const Field format = newest_setting(body, "text", "format");
  if (format.exists()) { write_format(chat, format); }
  if (body["max_output_tokens"].exists()) {
    chat.key("max_tokens").raw(body["max_output_tokens"].json());
  }
  const Field effort = newest_setting(body, "reasoning", "effort");
  if (effort.exists() && !body["reasoning_effort"].exists()) {
    chat.key("reasoning_effort").raw(effort.json());
  }
  if (body["text"]["verbosity"].exists() && !body["verbosity"].exists()) {
    chat.key("verbosity").raw(body["text"]["verbosity"].json());
  }
  write_response_logprobs(chat, body);
  write_same_members(chat, body,
                     {"input", "instructions", "messages", "tools", "tool_choice", "text",
                      "response_format", "max_output_tokens", "max_tokens", "reasoning", "metadata",
                      "n", "stream_options", "include", "logprobs", "top_logprobs", "store"});
}

namespace {

// OpenAI's reference, "Streaming events" of responses.

/// Members that a response repeats from its request, with their defaults.
constexpr std::array kRepeated{std::pair{"instructions", "null"},
                               std::pair{"max_output_tokens", "null"},
                               std::pair{"metadata", "{}"},
                               std::pair{"parallel_tool_calls", "true"},
                               std::pair{"temperature", "null"},
                               std::pair{"text", R"({"format":{"type":"text"}})"},
                               std::pair{"tool_choice", R"("auto")"},
                               std::pair{"tools", "[]"},
                               std::pair{"top_p", "null"}};

/// Returns the request's tools with the members that a request may omit and a response must have.
std::string repeated_tools(const Field& tools) {
  JsonWriter out;
  out.begin_array();
  for (const Field& tool : tools.items(tools.size())) {
    MemberEdit edit;
    for (const std::string_view name : {"strict", "parameters"}) {
      if (tool["type"].text() == "function" && !tool[name].exists()) { edit.set(name, "null"); }
    }
    out.raw(edit.empty() ? tool.json() : edit.apply(tool.json()));
  }
  return out.end_array().take();
}

std::string repeated_members(std::string_view request) {
  JsonReader reader(request, kTranslationLimits);
  std::string members;
  for (const auto& [name, if_none] : kRepeated) {
    const Field field = reader.root()[name];
    if (!members.empty()) { members += ','; }
    members.append("\"").append(name).append("\":");
    if (std::string_view(name) == "tools") {
      members += repeated_tools(field);
    } else {
      members += field.exists() ? field.json() : if_none;
    }
  }
  return members;
}

/// A client's tool that is more than a plain function.
struct OwnTool {
  std::string function;  ///< its name for the model
  std::string space;
  std::string name;
  bool takes_text = false;
};

std::vector<OwnTool> own_tools(std::string_view request) {
  JsonReader reader(request, kTranslationLimits);
  std::vector<OwnTool> own;
  for (ResponseTool& tool : response_tools(reader.root())) {
    if (tool.space.empty() && !tool.takes_text) { continue; }
    own.push_back({std::move(tool.function), std::move(tool.space),
                   std::string(tool.described["name"].text().value_or("")), tool.takes_text});
  }
  return own;
}

class ResponsesWriter final : public AnswerWriter {
 public:
  ResponsesWriter(CompletionHead head, std::string_view request, OnEvent on_event)
      : AnswerWriter(std::move(head), std::move(on_event)),
        repeated_(repeated_members(request)),
        own_tools_(own_tools(request)) {
    limit_alternatives(JsonReader(request, kTranslationLimits).root());
  }

  /// Clients take `response.in_progress` for the whole state, so it cannot follow an item.
  void show_life() override {
    begin_once();
    if (blocks().empty()) { return send_state("response.in_progress"); }
    send_delta(blocks().back(), "");
  }

  void fail(const ApiError& error) override {
    JsonWriter out = event("response.failed");
    JsonWriter reason;
    const bool overflows = error.code == "context_length_exceeded";  // agents react to this code
    reason.begin_object().member("code", overflows ? error.code : "server_error");
    reason.member("message", error.message);
    begin_response(out, "failed", reason.end_object().take());
    out.end_object();
    send("response.failed", out);
    // The member `error` makes OpenAI's clients raise an exception.
    JsonWriter raised = event("error");
    raised.member("message", error.message).member("code", error.code).key("param").null();
    raised.key("error").begin_object().member("type", error.type).member("code", error.code);
    raised.member("message", error.message).end_object();
    send("error", raised);
  }

 private:
  void begin() override {
    send_state("response.created");
    send_state("response.in_progress");
  }

  void report_progress(const std::string& progress) override {
    send_state("response.in_progress", progress);
  }

  void send_state(std::string_view name, std::string_view progress = {}) {
    JsonWriter out = event(name);
    begin_response(out, "in_progress");
    out.end_object();
    if (!progress.empty()) { out.key("prompt_progress").raw(progress); }
    send(name, out);
  }

  void open(const Block& block) override {
    JsonWriter out = event("response.output_item.added");
    out.member("output_index", std::uint64_t{block.index}).key("item");
    write_item(out, block, false);
    send("response.output_item.added", out);
    if (block.kind == Kind::Text) { send_part("response.content_part.added", block, ""); }
  }

  void grow(const Block& block, std::string_view piece) override {
    send_delta(block, takes_text(block) ? arguments_as_text(block.text) : piece);
  }

  void send_delta(const Block& block, std::string_view piece) {
    const std::string name = event_of(block) + ".delta";
    JsonWriter out = event_in(name, block);
    out.member("delta", piece);
    if (block.kind == Kind::Text) { out.key("logprobs").raw("[" + extras().logprobs + "]"); }
    if (!extras().timings.empty()) { out.key("timings").raw(extras().timings); }
    send(name, out);
  }

  void close(const Block& block) override {
    for (std::size_t i = 0; i < block.citations.size(); ++i) {
      constexpr std::string_view kAdded = "response.output_text.annotation.added";
      JsonWriter out = event_in(kAdded, block);
      write_annotation(out.member("annotation_index", std::uint64_t{i}).key("annotation"),
                       block.citations[i]);
      send(kAdded, out);
    }
    const bool is_free_text = takes_text(block);
    const std::string text = is_free_text ? arguments_as_text(block.text) : block.text;
    const std::string name = event_of(block) + ".done";
    JsonWriter out = event_in(name, block);
    out.member(is_free_text ? "input" : block.kind == Kind::Call ? "arguments" : "text", text);
    if (block.kind == Kind::Call && !is_free_text) { write_name(out, block); }
    if (block.kind == Kind::Text) { out.key("logprobs").raw("[" + block.logprobs + "]"); }
    send(name, out);
    if (block.kind == Kind::Text) { send_part("response.content_part.done", block, block.text); }

    JsonWriter done = event("response.output_item.done");
    done.member("output_index", std::uint64_t{block.index}).key("item");
    write_item(done, block, true);
    send("response.output_item.done", done);
  }

  void conclude(const End& end) override {
    const bool is_cut = end.finish == prompt::FinishReason::Length;
    const std::string_view name = is_cut ? "response.incomplete" : "response.completed";
    JsonWriter out = event(name);
    begin_response(out, is_cut ? "incomplete" : "completed");
    write_usage(out, end.usage);
    write_murmur(out, end);
    out.end_object();
    if (!timings().empty()) { out.key("timings").raw(timings()); }
    send(name, out);
  }

  /// Returns null for a plain function, and for blocks that are not calls.
  [[nodiscard]] const OwnTool* own_tool(const Block& block) const {
    const auto found = std::find_if(own_tools_.begin(), own_tools_.end(), [&](const OwnTool& tool) {
      return tool.function == block.tool;
    });
    return block.kind != Kind::Call || found == own_tools_.end() ? nullptr : &*found;
  }
  [[nodiscard]] bool takes_text(const Block& block) const {
    const OwnTool* const tool = own_tool(block);
    return tool != nullptr && tool->takes_text;
  }

  void write_name(JsonWriter& out, const Block& block) const {
    const OwnTool* const tool = own_tool(block);
    out.member("name", tool == nullptr ? block.tool : tool->name);
    if (tool != nullptr && !tool->space.empty()) { out.member("namespace", tool->space); }
  }

  /// Writes the `response` of an event, and leaves it open.
  void begin_response(JsonWriter& out, std::string_view status,
                      std::string_view error = "null") const {
    out.key("response").begin_object().member("id", "resp_" + head().id);
    out.member("object", "response").member("created_at", head().created_s);
    out.member("status", status).member("model", head().model).raw_members(repeated_);
    out.key("error").raw(error).key("incomplete_details");
    out.raw(status == "incomplete" ? R"({"reason":"max_output_tokens"})" : "null");
    out.key("output").begin_array();
    if (status != "in_progress") {
      for (const Block& block : blocks()) { write_item(out, block, true); }
    }
    out.end_array();
  }

  void write_item(JsonWriter& out, const Block& block, bool is_done) const {
    out.begin_object().member("id", id_of(block));
    const std::string_view ending = block.is_cut ? "incomplete" : "completed";
    out.member("status", is_done ? ending : "in_progress");
    if (block.kind == Kind::Call) {
      const bool is_text = takes_text(block);
      out.member("type", is_text ? "custom_tool_call" : "function_call");
      out.member("call_id", block.call_id);
      write_name(out, block);
      const std::string given = is_text && is_done ? arguments_as_text(block.text) : block.text;
      out.member(is_text ? "input" : "arguments", is_done ? given : "");
    } else {
      const bool is_text = block.kind == Kind::Text;
      out.member("type", is_text ? "message" : "reasoning");
      if (is_text) { out.member("role", "assistant"); }
      if (!is_text) { out.key("summary").begin_array().end_array(); }
      out.key("content").begin_array();
      if (is_done) { write_part(out, block, block.text); }
      out.end_array();
    }
    out.end_object();
  }

  static void write_part(JsonWriter& out, const Block& block, std::string_view text) {
    const bool is_text = block.kind == Kind::Text;
    out.begin_object().member("type", is_text ? "output_text" : "reasoning_text");
    out.member("text", text);
    if (is_text) {
      out.key("annotations").begin_array();
      for (const NativeCitation& citation : block.citations) { write_annotation(out, citation); }
      out.end_array();
      out.key("logprobs").raw(text.empty() ? "[]" : "[" + block.logprobs + "]");
    }
    out.end_object();
  }

  void send_part(std::string_view name, const Block& block, std::string_view text) {
    JsonWriter out = event_in(name, block);
    out.key("part");
    write_part(out, block, text);
    send(name, out);
  }

  static void write_usage(JsonWriter& out, const prompt::Usage& usage) {
    out.key("usage").begin_object().member("input_tokens", usage.prompt_tokens);
    out.key("input_tokens_details").begin_object().member("cached_tokens", usage.cached_tokens);
    out.member("cache_write_tokens", 0U).end_object();
    out.member("output_tokens", usage.completion_tokens);
    out.key("output_tokens_details").raw(R"({"reasoning_tokens":0})");
    out.member("total_tokens", std::uint64_t{usage.prompt_tokens} + usage.completion_tokens);
    out.end_object();
  }

  [[nodiscard]] std::string event_of(const Block& block) const {
    switch (block.kind) {
      case Kind::Notes: return "response.reasoning_text";
      case Kind::Text: return "response.output_text";
      case Kind::Call: break;
    }
    return takes_text(block) ? "response.custom_tool_call_input"
                             : "response.function_call_arguments";
  }

  [[nodiscard]] std::string id_of(const Block& block) const {
    constexpr std::array<std::string_view, 3> kPrefixes{"rs_", "msg_", "fc_"};  // for each Kind
    return std::string(kPrefixes.at(static_cast<std::size_t>(block.kind))) + head().id + "_" +
           std::to_string(block.index);
  }

  JsonWriter event(std::string_view type) {
    JsonWriter out;
    out.begin_object().member("type", type).member("sequence_number", sequence_++);
    return out;
  }

  JsonWriter event_in(std::string_view type, const Block& block) {
    JsonWriter out = event(type);
    out.member("item_id", id_of(block)).member("output_index", std::uint64_t{block.index});
    if (block.kind != Kind::Call) { out.member("content_index", std::uint64_t{0}); }
    return out;
  }

  void send(std::string_view name, JsonWriter& out) { emit(name, out.end_object().take()); }

  std::string repeated_;
  std::vector<OwnTool> own_tools_;
  std::uint64_t sequence_ = 0;
};

}  // namespace

std::unique_ptr<AnswerWriter> make_responses_writer(CompletionHead head, std::string_view request,
                                                    AnswerWriter::OnEvent on_event) {
  return std::make_unique<ResponsesWriter>(std::move(head), request, std::move(on_event));
}

}  // namespace murmur::openai
