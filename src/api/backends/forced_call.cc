#include "api/backends/forced_call.h"

#include <utility>
#include <vector>

#include "api/backends/tool_choice.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/json/member_edit.h"

namespace murmur::openai {
namespace {

constexpr JsonReader::Limits kCallLimits{.depth = 64, .values = 200'000};

/// Returns the schema of a tool's parameters, adapted to its new `place` in another schema:
/// references count from the root.
std::string parameters_at(const std::string& place, const Field& parameters) {
  if (!parameters.exists()) { return R"({"type":"object","properties":{}})"; }
  constexpr std::string_view kReference = R"("$ref":"#)";
  std::string schema = parameters.json();
  for (std::size_t at = 0; (at = schema.find(kReference, at)) != schema.npos;) {
    at += kReference.size();
    schema.insert(at, place);
  }
  return schema;
}

/// Writes the schema of {"name": the tool's, "arguments": its parameters}, in this order.
void write_call(JsonWriter& out, const std::string& place, const Field& tool) {
  const Field function = tool["function"];
  out.begin_object().member("type", "object").key("properties").begin_object();
  out.key("name").begin_object().key("const").raw(function["name"].json()).end_object();
  out.key("arguments").raw(parameters_at(place + "/properties/arguments", function["parameters"]));
  out.end_object().key("required").raw(R"(["name","arguments"])").end_object();
}

std::string response_format(const std::vector<Field>& tools) {
  JsonWriter out;
  out.begin_object().member("type", "json_schema").key("json_schema").begin_object();
  out.member("name", "call").key("schema");
  if (tools.size() == 1) {
    write_call(out, "", tools.front());
  } else {
    out.begin_object().key("anyOf").begin_array();
    for (std::size_t i = 0; i < tools.size(); ++i) {
      write_call(out, "/anyOf/" + std::to_string(i), tools[i]);
    }
    out.end_array().end_object();
  }
  out.end_object().end_object();
  return out.take();
}

/// Returns where the arguments begin in {"name":"...","arguments":..., and sets `name`, as JSON.
std::optional<std::size_t> find_arguments(std::string_view json, std::string& name) {
  const std::size_t open = json.find('"', json.find(':'));
  if (open == json.npos) { return std::nullopt; }
  std::size_t close = open + 1;
  while (close < json.size() && json[close] != '"') { close += json[close] == '\\' ? 2 : 1; }
  const std::size_t begin = json.find('{', close);
  if (begin == json.npos) { return std::nullopt; }
  name = json.substr(open, close + 1 - open);
  return begin;
}

void write_tool_call(JsonWriter& out, const std::string& id, const std::string& name,
                     const std::string& arguments) {
  out.key("tool_calls").begin_array().begin_object().member("index", std::uint64_t{0});
  if (!name.empty()) { out.member("id", id).member("type", "function"); }
  out.key("function").begin_object();
  if (!name.empty()) { out.key("name").raw(name); }
  out.member("arguments", arguments).end_object().end_object().end_array();
}

void write_others(JsonWriter& out, const Field& object, std::string_view but) {
  for (const std::string_view key : object.keys()) {
    if (key != but) { out.key(key).raw(object[key].json()); }
  }
}

/// Writes the members of a choice except its delta.
void write_choice(JsonWriter& out, const Field& choice, bool has_called) {
  for (const std::string_view key : choice.keys()) {
    if (key == "delta") { continue; }
    const bool is_end = has_called && key == "finish_reason" && choice[key].text() == "stop";
    out.key(key).raw(is_end ? "\"tool_calls\"" : choice[key].json());
  }
}

}  // namespace

std::optional<ForcedCall> ForcedCall::demanded_by(std::string_view request) {
  if (request.find("\"tool_choice\"") == request.npos) { return std::nullopt; }
  JsonReader reader(request, kCallLimits);
  const std::vector<Field> tools = demanded_tools(reader.root());
  if (tools.empty() || reader.problem()) { return std::nullopt; }
  MemberEdit edit;
  edit.set("tool_choice", R"("none")").set("response_format", response_format(tools));
  edit.remove("json_schema").remove("grammar").remove("parallel_tool_calls");
  return ForcedCall(edit.apply(request));
}

std::string ForcedCall::Call::take(std::string_view text) {
  if (is_open) { return take_arguments(text); }
  head += text;
  const auto begin = find_arguments(head, name);
  if (!begin) { return {}; }
  is_open = true;
  return take_arguments(std::string_view(head).substr(*begin));
}

std::string ForcedCall::Call::take_arguments(std::string_view text) {
  std::string arguments;
  for (const char c : text) {
    if (is_complete) { break; }
    arguments += c;
    if (std::exchange(escaped, false)) { continue; }
    if (in_string) {
      escaped = c == '\\';
      in_string = c != '"';
    } else if (c == '"') {
      in_string = true;
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if (c == '}' || c == ']') {
      is_complete = --depth == 0;
    }
  }
  return arguments;
}

std::string ForcedCall::translate(std::string_view chunk) {
  JsonReader reader(chunk, kCallLimits);
  const Field root = reader.root();
  const Field choice = root["choices"].first();
  if (reader.problem() || !choice.exists()) { return std::string(chunk); }

  const std::uint64_t index = choice["index"].whole_number(0, UINT32_MAX).value_or(0);
  Call& call = calls_[index];
  const bool was_open = call.is_open;
  const std::string arguments = call.take(choice["delta"]["content"].text().value_or(""));

  JsonWriter out;
  out.begin_object();
  write_others(out, root, "choices");
  out.key("choices").begin_array().begin_object();
  write_choice(out, choice, call.is_complete);
  out.key("delta").begin_object();
  write_others(out, choice["delta"], "content");
  if (!arguments.empty()) {
    const std::string id =
        "call_" + std::string(root["id"].text().value_or("")) + "_" + std::to_string(index);
    write_tool_call(out, id, was_open ? "" : call.name, arguments);
  }
  out.end_object().end_object().end_array().end_object();
  return out.take();
}

}  // namespace murmur::openai
