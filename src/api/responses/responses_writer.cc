#include <algorithm>
#include <array>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/json/member_edit.h"
#include "api/responses/response_tools.h"
#include "api/streams/answer_writer.h"

// OpenAI's reference, "Streaming events" of responses.
namespace murmur::openai {
namespace {

constexpr JsonReader::Limits kRequestLimits{.depth = 64, .values = 200'000};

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
  JsonReader reader(request, kRequestLimits);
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
  JsonReader reader(request, kRequestLimits);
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
    limit_alternatives(JsonReader(request, kRequestLimits).root());
  }

  void fail(const ApiError& error) override {
    JsonWriter out = event("response.failed");
    JsonWriter reason;
    reason.begin_object().member("code", "server_error").member("message", error.message);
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
    for (const char* name : {"response.created", "response.in_progress"}) {
      JsonWriter out = event(name);
      begin_response(out, "in_progress");
      out.end_object();
      send(name, out);
    }
  }

  void report_progress(const std::string& progress) override {
    JsonWriter out = event("response.in_progress");
    begin_response(out, "in_progress");
    out.end_object().key("prompt_progress").raw(progress);
    send("response.in_progress", out);
  }

  void open(const Block& block) override {
    JsonWriter out = event("response.output_item.added");
    out.member("output_index", std::uint64_t{block.index}).key("item");
    write_item(out, block, false);
    send("response.output_item.added", out);
    if (block.kind == Kind::Text) { send_part("response.content_part.added", block, ""); }
  }

  void grow(const Block& block, std::string_view piece) override {
    if (takes_text(block)) { return; }  // its text is inside of JSON that is still incomplete
    const std::string name = event_of(block) + ".delta";
    JsonWriter out = event_in(name, block);
    out.member("delta", piece);
    if (block.kind == Kind::Text) { out.key("logprobs").raw("[" + extras().logprobs + "]"); }
    if (!extras().timings.empty()) { out.key("timings").raw(extras().timings); }
    send(name, out);
  }

  void close(const Block& block) override {
    if (takes_text(block)) {
      send_text_call(block);
    } else {
      const std::string name = event_of(block) + ".done";
      JsonWriter out = event_in(name, block);
      out.member(block.kind == Kind::Call ? "arguments" : "text", block.text);
      if (block.kind == Kind::Call) { write_name(out, block); }
      if (block.kind == Kind::Text) { out.key("logprobs").raw("[" + block.logprobs + "]"); }
      send(name, out);
    }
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

  void send_text_call(const Block& block) {
    const std::string text = arguments_as_text(block.text);
    for (const std::string_view member : {"delta", "input"}) {
      const std::string name =
          std::string("response.custom_tool_call_input.") + (member == "delta" ? "delta" : "done");
      JsonWriter out = event_in(name, block);
      out.member(member, text);
      send(name, out);
    }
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
    out.key("input_tokens_details").raw(R"({"cached_tokens":0,"cache_write_tokens":0})");
    out.member("output_tokens", usage.completion_tokens);
    out.key("output_tokens_details").raw(R"({"reasoning_tokens":0})");
    out.member("total_tokens", std::uint64_t{usage.prompt_tokens} + usage.completion_tokens);
    out.end_object();
  }

  static std::string event_of(const Block& block) {
    switch (block.kind) {
      case Kind::Notes: return "response.reasoning_text";
      case Kind::Text: return "response.output_text";
      case Kind::Call: break;
    }
    return "response.function_call_arguments";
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
