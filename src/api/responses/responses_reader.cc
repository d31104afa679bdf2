#include <algorithm>
#include <array>

#include "api/chat/chat_translation.h"
#include "api/responses/response_tools.h"

// OpenAI's reference, "Create a model response".
namespace murmur::openai {
namespace {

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

/// Returns whether the item adds no message: the work of OpenAI's servers, or tools, which
/// response_tools() reads.
bool says_nothing(std::string_view type) {
  constexpr std::array<std::string_view, 7> kSilent{
      "additional_tools",      "web_search_call", "file_search_call",  "tool_search_call",
      "image_generation_call", "mcp_list_tools",  "tool_search_output"};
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
    description += "\nThe input follows this grammar (";
    description += format["syntax"].text().value_or("");
    description += "):\n";
    description += format["definition"].text().value_or("");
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
  if (body["text"]["format"].exists()) { write_format(chat, body["text"]["format"]); }
  if (body["max_output_tokens"].exists()) {
    chat.key("max_tokens").raw(body["max_output_tokens"].json());
  }
  const Field effort = body["reasoning"]["effort"];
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

}  // namespace murmur::openai
