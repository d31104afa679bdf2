#include "api/backends/forced_call.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "api/chat/chat_translation.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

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
  write_same_members(out, root, {"choices"});
  out.key("choices").begin_array().begin_object();
  write_choice(out, choice, call.is_complete);
  out.key("delta").begin_object();
  write_same_members(out, choice["delta"], {"content"});
  if (!arguments.empty()) {
    const std::string id =
        "call_" + std::string(root["id"].text().value_or("")) + "_" + std::to_string(index);
    write_tool_call(out, id, was_open ? "" : call.name, arguments);
  }
  out.end_object().end_object().end_array().end_object();
  return out.take();
}

namespace {

constexpr std::size_t kToolsMax = 1000;

Field name_of(const Field& tool) { return tool.child("function").child("name"); }

bool is_among(const Field& tool, const std::vector<Field>& wanted) {
  return std::any_of(wanted.begin(), wanted.end(), [&](const Field& one) {
    return name_of(one).is_text() && name_of(tool).if_text() == name_of(one).text();
  });
}

}  // namespace

std::vector<Field> demanded_tools(const Field& request) {
  const Field choice = request["tool_choice"];
  const Field allowed = choice.child("allowed_tools");
  const bool is_any = choice.if_text() == "required";
  const bool is_named = name_of(choice).exists();
  if (!is_any && !is_named && allowed.child("mode").if_text() != "required") { return {}; }

  std::vector<Field> tools = request["tools"].items(kToolsMax);
  if (!is_any) {
    // A choice that names a function has the same form as an allowed tool.
    const auto wanted = is_named ? std::vector{choice} : allowed["tools"].items(kToolsMax);
    std::erase_if(tools, [&](const Field& tool) { return !is_among(tool, wanted); });
  }
  if (tools.empty()) { choice.complain("requires a call, but tools has no matching function"); }
  return tools;
}

namespace {

constexpr std::uint64_t kNone = UINT64_MAX;
constexpr std::uint64_t kNumberMax = 127;
constexpr std::size_t kPiecesMax = 128;  // calls, and answers, per chunk

std::string with_member(const Field& object, std::string_view name, std::string_view json) {
  return MemberEdit().set(name, json).apply(object.json());
}

}  // namespace

std::uint64_t ToolCallNumbers::number_of(const Field& piece, Calls& calls) {
  const std::uint64_t sent = piece["index"].whole_number(0, kNumberMax).value_or(kNone);
  const std::string id(piece["id"].text().value_or(""));
  // Only the first piece of a call has its name, so a name starts a new call if there is no number.
  const bool is_first = sent == kNone && piece["function"]["name"].exists();
  const auto same = std::find_if(calls.rbegin(), calls.rend(), [&](const Call& call) {
    if (!id.empty() && !call.id.empty()) { return call.id == id; }
    return call.sent == sent && !is_first;
  });
  if (same != calls.rend()) {
    if (same->id.empty()) { same->id = id; }
    return same->number;
  }
  const auto is_taken = [&](std::uint64_t number) {
    return std::any_of(calls.begin(), calls.end(),
                       [&](const Call& call) { return call.number == number; });
  };
  std::uint64_t number = sent == kNone ? 0 : sent;
  while (is_taken(number)) { ++number; }
  calls.push_back({.sent = sent, .number = number, .id = id});
  return number;
}

std::string ToolCallNumbers::renumber(const Field& pieces, Calls& calls) {
  std::string json = "[";
  bool is_right = true;
  for (const Field& piece : pieces.items(kPiecesMax)) {
    const std::uint64_t number = number_of(piece, calls);
    is_right = is_right && piece["index"].whole_number(0, kNumberMax) == number;
    if (json.size() > 1) { json += ','; }
    json += with_member(piece, "index", std::to_string(number));
  }
  return is_right ? "" : json + ']';
}

std::string ToolCallNumbers::corrected(const Field& choice) {
  const Field pieces = choice["delta"]["tool_calls"];
  if (!pieces.first().exists()) { return ""; }
  Calls& calls = calls_[choice["index"].whole_number(0, kNumberMax).value_or(0)];
  const std::string numbered = renumber(pieces, calls);
  if (numbered.empty()) { return ""; }
  return with_member(choice, "delta", with_member(choice["delta"], "tool_calls", numbered));
}

std::string ToolCallNumbers::apply(std::string_view chunk) {
  if (chunk.find("\"tool_calls\"") == chunk.npos) { return std::string(chunk); }
  JsonReader reader(chunk, kCallLimits);
  std::string choices;
  bool is_right = true;
  for (const Field& choice : reader.root()["choices"].items(kPiecesMax)) {
    const std::string other = corrected(choice);
    is_right = is_right && other.empty();
    if (!choices.empty()) { choices += ','; }
    choices += other.empty() ? choice.json() : other;
  }
  if (reader.problem() || is_right) { return std::string(chunk); }
  return MemberEdit().set("choices", '[' + choices + ']').apply(chunk);
}

}  // namespace murmur::openai
