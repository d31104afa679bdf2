#include "api/chat/chat_translation.h"

#include <algorithm>

#include "answers/prompt/generation.h"
#include "api/chat/request_fields.h"
#include "api/ollama/ollama.h"

namespace murmur::openai {
namespace {

bool is_picture(const Field& part) {
  return part["type"].text() == "input_image" || part["type"].text() == "image";
}

/// Returns the URL of a picture of OpenAI's responses or of Anthropic's messages.
std::string url_of_picture(const Field& part) {
  const Field source = part["source"];
  if (source["type"].text() == "base64") {
    std::string url = "data:";
    url.append(source["media_type"].text().value_or("image/jpeg")).append(";base64,");
    return url.append(source["data"].text().value_or(""));
  }
  const Field url = source.exists() ? source["url"] : part["image_url"];
  if (!url.exists()) { url.complain("must be the picture's URL: a node stores no files"); }
  return std::string(url.text().value_or(""));
}

}  // namespace

Result<std::string, ApiError> to_chat_body(ApiFormat api_format, std::string_view body,
                                           Attachments attachments) {
  JsonReader reader(body, kTranslationLimits);
  JsonWriter chat;
  chat.begin_object();
  if (is_ollama(api_format)) {
    translate_ollama(api_format, reader.root(), attachments, chat);
  } else if (api_format == ApiFormat::Messages) {
    translate_messages(reader.root(), attachments, chat);
  } else {
    translate_response(reader.root(), attachments, chat);
  }
  chat.end_object();
  if (reader.problem()) { return to_bad_request(*reader.problem()); }
  return chat.take();
}

ChatMessages::Message& ChatMessages::assistant() {
  if (messages_.empty() || messages_.back().role != "assistant") {
    messages_.push_back({.role = "assistant", .text = {}});
  }
  return messages_.back();
}

void ChatMessages::add_text(std::string_view role, std::string_view text) {
  if (role != "assistant") {
    messages_.push_back({.role = std::string(role), .text = std::string(text)});
    return;
  }
  std::string& said = assistant().text;
  if (!said.empty() && !text.empty()) { said += '\n'; }
  said += text;
}

void ChatMessages::add_reasoning(std::string_view text) {
  if (!text.empty()) { assistant().reasoning += text; }
}

void ChatMessages::add_call(std::string_view id, std::string_view name,
                            std::string_view arguments) {
  JsonWriter call;
  call.begin_object().member("id", id).member("type", "function").key("function").begin_object();
  call.member("name", name).member("arguments", arguments).end_object().end_object();
  assistant().calls.push_back(call.take());
}

void ChatMessages::add_result(std::string_view call_id, std::string_view text) {
  messages_.push_back({.role = "tool", .text = std::string(text), .call_id = std::string(call_id)});
}

void ChatMessages::write(JsonWriter& chat) const {
  chat.key("messages").begin_array();
  for (const Message& message : messages_) {
    chat.begin_object().member("role", message.role);
    if (message.parts.empty()) {
      chat.member("content", message.text);
    } else {
      chat.key("content").raw(message.parts);
    }
    if (!message.reasoning.empty()) { chat.member("reasoning_content", message.reasoning); }
    if (!message.calls.empty()) {
      chat.key("tool_calls").begin_array();
      for (const std::string& call : message.calls) { chat.raw(call); }
      chat.end_array();
    }
    if (!message.call_id.empty()) { chat.member("tool_call_id", message.call_id); }
    chat.end_object();
  }
  chat.end_array();
}

std::string_view text_in_part(const Field& part, Attachments attachments) {
  const std::string_view type = part["type"].text().value_or("");
  if (type == "refusal") { return part["refusal"].text().value_or(""); }
  if (type == "tool_reference") { return part["tool_name"].text().value_or(""); }
  const bool is_text = type == "text" || type == "input_text" || type == "output_text";
  if (!is_text && attachments == Attachments::Told) { return words_for_attachment(type); }
  const bool keeps = attachments == Attachments::Kept;
  if (!is_text && !(keeps && is_picture(part))) {
    part["type"].complain(keeps ? "must be input_text or input_image" : kOnlyText);
  }
  return part["text"].text().value_or("");
}

std::string text_in(const Field& content, Attachments attachments) {
  if (!content.is_list()) { return std::string(content.text().value_or("")); }
  std::string text;
  for (const Field& part : content.items(kEntriesMax)) {
    if (!text.empty()) { text += '\n'; }
    text += text_in_part(part, attachments);
  }
  return text;
}

std::string parts_with_pictures(const std::vector<Field>& parts) {
  if (std::none_of(parts.begin(), parts.end(), is_picture)) { return ""; }
  JsonWriter list;
  list.begin_array();
  for (const Field& part : parts) {
    list.begin_object();
    if (is_picture(part)) {
      list.member("type", "image_url").key("image_url").begin_object();
      list.member("url", url_of_picture(part)).end_object();
    } else {
      list.member("type", "text").member("text", text_in_part(part, Attachments::Kept));
    }
    list.end_object();
  }
  list.end_array();
  return list.take();
}

std::size_t newest_question(const std::vector<Field>& entries) {
  std::size_t newest = entries.size();
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (entries[i]["role"].text() == "user") { newest = i; }
  }
  return newest;
}

std::string_view role_of(const Field& message) {
  const std::string_view role = message["role"].text().value_or("");
  if (!prompt::role_from(role)) {
    message["role"].complain("must be one of system, developer, user, assistant");
  }
  return role;
}

void write_tool(JsonWriter& chat, const Field& tool, std::string_view name,
                const Field& parameters) {
  chat.begin_object().member("type", "function").key("function").begin_object();
  if (!name.empty()) { chat.member("name", name); }
  for (const std::string_view same : {"description", "strict"}) {
    if (tool[same].exists()) { chat.key(same).raw(tool[same].json()); }
  }
  if (parameters.exists()) { chat.key("parameters").raw(parameters.json()); }
  chat.end_object().end_object();
}

void write_chosen_tool(JsonWriter& chat, const Field& name) {
  chat.begin_object().member("type", "function").key("function").begin_object();
  chat.key("name").raw(name.json()).end_object().end_object();
}

void write_format(JsonWriter& chat, const Field& format) {
  chat.key("response_format").begin_object().key("type").raw(format["type"].json());
  if (format["type"].text() == "json_schema") {
    chat.key("json_schema").begin_object();
    // OpenAI and vLLM require a name, which Anthropic's format does not have.
    chat.member("name", format["name"].text().value_or("answer"));
    write_same_members(chat, format, {"type", "name"});
    chat.end_object();
  }
  chat.end_object();
}

void write_logprobs(JsonWriter& chat, const Field& alternatives) {
  constexpr std::uint64_t kAlternativesMax = 20;
  chat.member("logprobs", true);
  chat.member("top_logprobs", alternatives.whole_number(0, kAlternativesMax).value_or(0));
}

void write_same_members(JsonWriter& chat, const Field& body,
                        const std::vector<std::string_view>& but) {
  for (const std::string_view name : body.keys()) {
    if (std::find(but.begin(), but.end(), name) == but.end()) {
      chat.key(name).raw(body[name].json());
    }
  }
}

}  // namespace murmur::openai
