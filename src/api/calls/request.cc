#include "api/calls/request.h"

#include <algorithm>
#include <boost/json.hpp>
#include <set>
#include <utility>

#include "api/calls/schema.h"
#include "api/json/exact_json.h"
#include "base/hash.h"

namespace murmur::calls {
namespace {

namespace json = boost::json;

std::string member_text(const json::value& value, std::string_view name) {
  return value.is_object() ? text_at(value.get_object(), name) : "";
}

/// Returns null unless `value` is an object with such a list.
json::array* member_list(json::value& value, std::string_view name) {
  json::value* const member = value.is_object() ? value.get_object().if_contains(name) : nullptr;
  return member != nullptr ? member->if_array() : nullptr;
}

std::string function_name(const json::value& tool) {
  return tool.is_object() ? text_at(object_at(tool.get_object(), "function"), "name") : "";
}

void write_letters(json::value& call) {
  boost::system::error_code error;
  json::value* const arguments = call.find_pointer("/function/arguments", error);
  if (arguments == nullptr || !arguments->is_string() ||
      arguments->get_string().find("\\u") == json::string::npos) {
    return;
  }
  const openai::ExactJson parsed = openai::parse_exactly(arguments->get_string(), kDepthMax);
  if (!parsed.error) { *arguments = openai::write_exactly(parsed.value); }
}

void pair_results(json::array& messages) {
  for (auto* at = messages.begin(); at != messages.end(); ++at) {
    json::array* const calls = member_list(*at, "tool_calls");
    if (calls == nullptr) { continue; }
    std::vector<std::string> ids;
    for (json::value& it : *calls) {
      write_letters(it);
      ids.push_back(member_text(it, "id"));
    }
    auto* const end = std::find_if(at + 1, messages.end(), [](const json::value& it) {
      return member_text(it, "role") != "tool";
    });
    const auto place_of = [&](const json::value& result) {
      return std::ranges::find(ids, member_text(result, "tool_call_id"));
    };
    if (std::all_of(at + 1, end, [&](const auto& it) { return place_of(it) != ids.end(); })) {
      std::ranges::stable_sort(at + 1, end, {}, place_of);
    }
  }
}

void add_paragraph(json::value& message, std::string_view text) {
  if (!message.is_object()) { return; }
  if (json::array* const parts = member_list(message, "content")) {
    parts->push_back({{"type", "text"}, {"text", "\n" + std::string(text)}});
  } else {
    message.get_object()["content"] = member_text(message, "content") + "\n\n" + std::string(text);
  }
}

void explain_fields(json::array& messages, const std::string& descriptions) {
  const auto is_question = [](const json::value& it) { return member_text(it, "role") == "user"; };
  const auto question = std::find_if(messages.rbegin(), messages.rend(), is_question);
  if (question == messages.rend()) { return; }
  add_paragraph(*question, "Answer in JSON. Its fields mean:\n" +
                               descriptions.substr(0, descriptions.size() - 1));
}

bool is_among(const Field& tool, const std::vector<Field>& wanted) {
  return !name_of(tool).empty() && std::ranges::count(wanted, name_of(tool), name_of) > 0;
}

/// Gives a list the order in which items with the same keys first came.
void restore_order(json::array& list, std::string (*key_of)(const json::value&),
                   std::uint64_t owner, ToolOrders& known) {
  constexpr std::size_t kKnownMax = 1024;
  constexpr std::size_t kItemsMax = 256;
  if (list.size() > kItemsMax) { return; }
  const auto hash_of = [&](const json::value& item) {
    TraceHash hash;
    hash.add(owner);
    hash.add(key_of(item));
    return hash.value();
  };
  std::vector<std::uint64_t> keys(list.size());
  std::ranges::transform(list, keys.begin(), hash_of);
  TraceHash all;
  for (const std::uint64_t it : std::multiset(keys.begin(), keys.end())) { all.add(it); }
  if (known.size() == kKnownMax && !known.contains(all.value())) { known.clear(); }
  const std::vector<std::uint64_t>& first = known.try_emplace(all.value(), keys).first->second;
  if (first == keys) { return; }
  std::ranges::stable_sort(
      list, {}, [&](const json::value& it) { return std::ranges::find(first, hash_of(it)); });
}

void restore_enums(json::value& part, std::uint64_t owner, ToolOrders& known) {
  if (json::array* const values = member_list(part, "enum")) {
    restore_order(
        *values, [](const json::value& it) { return json::serialize(it); }, owner, known);
  }
  if (json::object* const members = part.if_object()) {
    for (auto& it : *members) { restore_enums(it.value(), owner, known); }
  } else if (json::array* const items = part.if_array()) {
    for (json::value& it : *items) { restore_enums(it, owner, known); }
  }
}

}  // namespace

std::string to_json(const Call& call, std::size_t index) {
  JsonWriter out;
  out.begin_object().member("index", index);
  if (!call.name.empty()) { out.member("id", call.id).member("type", "function"); }
  out.key("function").begin_object();
  if (!call.name.empty()) { out.member("name", call.name); }
  return out.member("arguments", call.arguments).end_object().end_object().take();
}

std::string with_delta(std::string_view chunk, const Field& choice, const MemberEdit& delta,
                       MemberEdit of_choice) {
  of_choice.set("delta", delta.apply(choice["delta"].is_object() ? choice["delta"].json() : "{}"));
  return MemberEdit().set("choices", "[" + of_choice.apply(choice.json()) + "]").apply(chunk);
}

std::string_view name_of(const Field& tool) {
  return tool.child("function").child("name").if_text().value_or("");
}

std::string_view description_of(const Field& tool) {
  return tool.child("function").child("description").if_text().value_or("");
}

Field parameters_of(const Field& tool) { return tool.child("function").child("parameters"); }

bool offers_tools(const Field& request) {
  const Field choice = request.child("tool_choice");
  const std::string kind = (choice.is_object() ? choice.child("type") : choice).json();
  const Field tools = request.child("tools");
  return tools.is_list() && tools.size() > 0 &&
         (!choice.exists() || kind == R"("auto")" ||
          choice.child("allowed_tools").child("mode").json() == R"("auto")");
}

std::vector<Field> allowed_tools(const Field& request) {
  const Field choice = request.child("tool_choice");
  if (choice.if_text() == "none") { return {}; }
  std::vector<Field> tools = request.child("tools").entries();
  const Field listed = choice.child("allowed_tools").child("tools");
  if (!name_of(choice).empty() || listed.exists()) {
    // A choice that names a function has the same form as an allowed tool.
    const auto wanted = listed.exists() ? listed.entries() : std::vector{choice};
    std::erase_if(tools, [&](const Field& tool) { return !is_among(tool, wanted); });
  }
  return tools;
}

std::vector<Field> demanded_tools(const Field& request) {
  const Field choice = request["tool_choice"];
  if (choice.if_text() != "required" && name_of(choice).empty() &&
      choice.child("allowed_tools").child("mode").if_text() != "required") {
    return {};
  }
  std::vector<Field> tools = allowed_tools(request);
  if (tools.empty()) { choice.complain("requires a call, but tools has no matching function"); }
  return tools;
}

Field answer_schema(const Field& request) {
  const Field format = request.child("response_format");
  for (const Field& it : {format.child("json_schema").child("schema"), format.child("schema")}) {
    if (it.exists()) { return it; }
  }
  return request.child("json_schema");
}

std::vector<Call> last_calls(const Field& request) {
  std::vector<Field> messages = request.child("messages").entries();
  const std::size_t all = messages.size();
  while (!messages.empty() && messages.back().child("role").if_text() == "tool") {
    messages.pop_back();
  }
  std::vector<Call> calls;
  if (messages.empty() || messages.size() == all) { return calls; }
  for (const Field& it : messages.back().child("tool_calls").entries()) {
    const Field arguments = it.child("function").child("arguments");
    calls.push_back({.name = std::string(name_of(it)),
                     .arguments = std::string(arguments.if_text().value_or(arguments.json()))});
  }
  return calls;
}

std::string readable(std::string request) {
  const auto has = [&](std::string_view word) { return request.find(word) != std::string::npos; };
  if (!has(R"("tool_calls")") && !has(R"("description")")) { return request; }
  JsonReader reader(request, kCallLimits);
  const std::string descriptions = descriptions_in(answer_schema(reader.root()).json());
  const json::value given = openai::parse_exactly(request, kDepthMax).value;
  json::value body = given;
  json::array* const messages = member_list(body, "messages");
  if (messages == nullptr) { return request; }
  pair_results(*messages);
  if (!descriptions.empty()) { explain_fields(*messages, descriptions); }
  return body == given ? request : openai::write_exactly(body);
}

std::string in_first_order(std::string request, std::uint64_t owner, ToolOrders& known) {
  if (!request.contains(R"("tools")")) { return request; }
  json::value body = openai::parse_exactly(request, kDepthMax).value;
  json::array* const tools = member_list(body, "tools");
  if (tools == nullptr) { return request; }
  const json::array given = *tools;
  restore_order(*tools, function_name, owner, known);
  restore_enums(body.at("tools"), owner, known);
  return *tools == given ? request : openai::write_exactly(body);
}

std::string with_note(std::string_view request, std::string_view note) {
  json::value body = openai::parse_exactly(request, kDepthMax).value;
  json::array* const messages = member_list(body, "messages");
  if (messages == nullptr || messages->empty()) { return std::string(request); }
  const std::string role = member_text(messages->back(), "role");
  if (role == "user") { add_paragraph(messages->back(), note); }
  if (role == "tool") { messages->push_back({{"role", "user"}, {"content", note}}); }
  return openai::write_exactly(body);
}

}  // namespace murmur::calls
