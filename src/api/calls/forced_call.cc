#include "api/calls/forced_call.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <string_view>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

namespace murmur::calls {
namespace {

/// Returns the schema of a tool's parameters, adapted to its new `place` in another schema:
/// references count from the root.
std::string parameters_at(const std::string& place, const Field& parameters) {
  // Programs write a tool without arguments as an object without properties.
  const bool lists_none = parameters.child("properties").json() == "{}" &&
                          !parameters.child("additionalProperties").exists() &&
                          parameters.child("required").size() == 0;
  if (!parameters.exists() || lists_none) {
    return R"({"type":"object","properties":{},"additionalProperties":false})";
  }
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

/// Returns where the arguments begin in {"name":"...","arguments":..., and sets `name`.
std::optional<std::size_t> find_arguments(std::string_view json, std::string& name) {
  const std::size_t open = json.find('"', json.find(':'));
  if (open == json.npos) { return std::nullopt; }
  std::size_t close = open + 1;
  while (close < json.size() && json[close] != '"') { close += json[close] == '\\' ? 2 : 1; }
  const std::size_t begin = json.find('{', close);
  if (begin == json.npos) { return std::nullopt; }
  name = boost::json::parse(json.substr(open, close + 1 - open)).as_string();
  return begin;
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

std::string ForcedCall::Written::take(std::string_view text) {
  if (is_open) { return take_arguments(text); }
  head += text;
  const auto begin = find_arguments(head, name);
  if (!begin) { return {}; }
  is_open = true;
  return take_arguments(std::string_view(head).substr(*begin));
}

std::string ForcedCall::Written::take_arguments(std::string_view text) {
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
  Written& call = calls_[index];
  const bool was_open = call.is_open;
  const std::string arguments = call.take(choice["delta"]["content"].text().value_or(""));

  MemberEdit delta;
  delta.remove("content");
  if (!arguments.empty()) {
    const std::string id =
        "call_" + std::string(root["id"].text().value_or("")) + "_" + std::to_string(index);
    const Call piece{was_open ? "" : id, was_open ? "" : call.name, arguments};
    delta.set("tool_calls", "[" + to_json(piece, 0) + "]");
  }
  MemberEdit ending;
  if (call.is_complete && choice["finish_reason"].text() == "stop") {
    ending.set("finish_reason", R"("tool_calls")");
  }
  return with_delta(chunk, choice, delta, ending);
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

}  // namespace murmur::calls
