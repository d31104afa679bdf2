#include "api/backends/conversation_shape.h"

#include <boost/json.hpp>
#include <exception>
#include <stdexcept>
#include <utility>

#include "api/json/exact_json.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

namespace murmur::openai {
namespace {

namespace json = boost::json;

json::value value_of(json::string_view text) {
  ExactJson parsed = parse_exactly(text, 128);  // the input was checked before
  if (parsed.error) { throw std::invalid_argument("no JSON"); }
  return std::move(parsed.value);
}

/// Returns "null" if there are none.
std::string messages_of(std::string_view body) {
  JsonReader reader(body, {.depth = 128, .values = 1'000'000});
  return reader.root()["messages"].json();
}

std::string_view role_of(const json::object& message) {
  const json::string& role = message.at("role").as_string();
  const std::string_view name(role.data(), role.size());
  return name == "developer" ? "system" : name;
}

/// Returns null for an assistant message without content.
json::value content_of(const json::object& message) {
  const bool is_silent = role_of(message) == "assistant" && !message.contains("content");
  return is_silent ? json::value() : message.at("content");
}

json::array as_parts(const json::value& content) {
  if (content.is_array()) { return content.get_array(); }
  return {json::object{{"type", "text"}, {"text", content.as_string()}}};
}

bool is_empty(const json::value& content) {
  return content.is_null() || (content.is_string() && content.get_string().empty()) ||
         (content.is_array() && content.get_array().empty());
}

/// Adds `more` to `content` without copying it: thousands of messages may become one.
void add_content(json::value& content, json::value more) {
  if (is_empty(more)) { return; }
  if (is_empty(content)) {
    content = std::move(more);
  } else if (content.is_string() && more.is_string()) {
    content.get_string().append("\n\n").append(more.get_string());
  } else {
    if (!content.is_array()) { content = as_parts(content); }
    for (json::value& part : as_parts(more)) { content.get_array().push_back(std::move(part)); }
  }
}

bool calls_tools(const json::object& message) {
  const json::value* const calls = message.if_contains("tool_calls");
  return calls != nullptr && calls->is_array() && !calls->get_array().empty();
}

bool may_join(const json::object& first, const json::object& second) {
  return role_of(first) == role_of(second) && role_of(first) != "tool" && !calls_tools(first);
}

void add(json::array& messages, json::object message) {
  if (!messages.empty() && may_join(messages.back().as_object(), message)) {
    json::value content = std::move(messages.back().as_object()["content"]);
    add_content(content, content_of(message));
    message["content"] = std::move(content);
    messages.pop_back();
  }
  messages.emplace_back(std::move(message));
}

json::object message_of(std::string_view role, json::value content) {
  return {{"role", json::string_view(role.data(), role.size())}, {"content", std::move(content)}};
}

json::object without_tools(const json::object& message) {
  if (role_of(message) == "tool") {
    json::value result = "The tool's result:";
    add_content(result, content_of(message));
    return message_of("user", std::move(result));
  }
  if (!calls_tools(message)) { return message; }
  json::value content = content_of(message);
  for (const json::value& call : message.at("tool_calls").as_array()) {
    const json::object& function = call.as_object().at("function").as_object();
    json::value arguments = function.at("arguments");
    if (arguments.is_string() && !kept_number(arguments)) {
      arguments = value_of(arguments.get_string());
    }
    json::string told = "I call the tool ";
    told.append(function.at("name").as_string()).append(" with ").append(write_exactly(arguments));
    add_content(content, std::move(told));
  }
  return message_of("assistant", std::move(content));
}

/// A system text after an answer stays in its place, so that the cache before it stays valid. It
/// joins a tool's result, because a new user message makes templates rewrite the turns before it.
json::array without_late_system(const json::array& messages) {
  json::array all;
  json::value late;
  const auto place_late = [&](std::string_view next) {
    if (is_empty(late) || next == "tool") { return; }
    if (role_of(all.back().as_object()) == "tool") {
      add_content(all.back().as_object()["content"], std::exchange(late, nullptr));
    } else {
      add(all, message_of("user", std::exchange(late, nullptr)));
    }
  };
  bool is_late = false;
  for (const json::value& each : messages) {
    const json::object& message = each.as_object();
    const std::string_view role = role_of(message);
    if (is_late && role == "system") {
      add_content(late, content_of(message));
      continue;
    }
    place_late(role);
    all.push_back(each);
    is_late = is_late ||
              (role == "assistant" && (!is_empty(content_of(message)) || calls_tools(message)));
  }
  place_late("");
  return all;
}

json::array fitted(json::array messages, Shape shape) {
  if (shape == Shape::AsItIs) { return messages; }
  if (shape != Shape::Alternating) { messages = without_late_system(messages); }
  if (shape == Shape::EarlySystem) { return messages; }
  json::value system;
  json::array others;
  for (const json::value& each : messages) {
    const json::object& message = each.as_object();
    if (shape != Shape::Alternating && role_of(message) == "system") {
      add_content(system, content_of(message));
    } else if (!is_empty(content_of(message)) || calls_tools(message)) {
      add(others, shape == Shape::NoTools ? without_tools(message) : message);
    }
  }
  if (shape == Shape::Alternating) { return others; }
  json::array all;
  const bool starts_with_user = !others.empty() && role_of(others[0].as_object()) == "user";
  if (shape != Shape::SystemFirst && (!is_empty(system) || !starts_with_user)) {
    all.emplace_back(message_of("user", is_empty(system) ? json::value("") : system));
  } else if (!is_empty(system)) {
    all.emplace_back(message_of("system", system));
  }
  for (const json::value& message : others) { add(all, message.as_object()); }
  return all;
}

}  // namespace

std::optional<std::string> messages_in_shape(std::string_view messages, Shape shape) {
  try {
    const json::value given = value_of({messages.data(), messages.size()});
    return write_exactly(fitted(given.as_array(), shape));
  } catch (const std::exception&) { return std::nullopt; }
}

std::string body_in_shape(std::string body, Shape shape) {
  if (shape == Shape::AsItIs) { return body; }
  const auto messages = messages_in_shape(messages_of(body), shape);
  return messages ? MemberEdit().set("messages", *messages).apply(body) : body;
}

std::optional<Shape> next_shape(std::string_view body, Shape tried) {
  const std::string messages = messages_of(body);
  const auto before = messages_in_shape(messages, tried);
  const auto given = messages_in_shape(messages, Shape::AsItIs);
  for (const Shape shape : kFittingShapes) {
    if (shape <= tried) { continue; }
    const auto after = messages_in_shape(messages, shape);
    if (before && after && after != before && after != given && *after != "[]") { return shape; }
  }
  return std::nullopt;
}

}  // namespace murmur::openai
