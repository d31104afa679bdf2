#include "api/anthropic/messages_blocks.h"

#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "api/chat/chat_translation.h"
#include "api/chat/request_fields.h"
#include "api/json/json_writer.h"

// Anthropic's documentation, "Create a message".
namespace murmur::openai {
namespace {

/// Rewrites the blocks of one request, and notes whether it had to.
class BlockRewriter {
 public:
  [[nodiscard]] bool has_changed() const { return has_changed_; }

  /// Returns the list of tools as the messages have left it, as JSON; empty if they changed none.
  [[nodiscard]] std::string tools(const Field& declared) const {
    if (defined_.empty() && removed_.empty()) { return ""; }
    JsonWriter out;
    out.begin_array();
    for (const Field& tool : declared.items(kEntriesMax)) {
      const std::string_view name = tool["name"].text().value_or("");
      if (!defined_.contains(name) && !removed_.contains(name)) { out.raw(tool.json()); }
    }
    for (const auto& [name, json] : defined_) {
      if (!removed_.contains(name)) { out.raw(json); }
    }
    return out.end_array().take();
  }

  /// Returns the message as JSON. `is_question`: it is the user's newest.
  std::string message(const Field& message, bool is_question) {
    if (!message.child("content").is_list()) { return message.json(); }
    JsonWriter content;
    content.begin_array();
    write_blocks(content, message["content"], is_question);
    return MemberEdit().set("content", content.end_array().take()).apply(message.json());
  }

 private:
  void write_blocks(JsonWriter& out, const Field& content, bool is_question) {
    if (content.is_text()) { return write_text(out, *content.text()); }
    for (const Field& block : content.items(kEntriesMax)) { write_one(out, block, is_question); }
  }

  void write_one(JsonWriter& out, const Field& block, bool is_question) {
    const std::string_view type = block["type"].text().value_or("");
    const bool is_servers_note = is_of_server(type) && !type.ends_with("_tool_result");
    if (type == "text" || type == "tool_use" || is_servers_note) {
      out.raw(block.json());
    } else if (type == "image") {
      write_image(out, block, is_question);
    } else if (type == "tool_result") {
      write_result(out, block);
    } else if (type == "document") {
      write_document(out, block, is_question);
    } else if (type == "search_result") {
      write_heading(out, block, {"title", "source"});
      write_blocks(out, block["content"], is_question);
    } else if (type == "tool_addition" || type == "tool_removal") {
      change_tool(block["tool"], type == "tool_addition");
    } else if (type == "tool_reference") {
      write_text(out, block["tool_name"].text().value_or(""));
    } else {
      if (is_question) {
        block["type"].complain(
            "must be text, image, document, search_result or tool_result: no model here reads "
            "other blocks");
      }
      write_text(out, words_for_attachment(type));
    }
  }

  void change_tool(const Field& tool, bool is_added) {
    has_changed_ = true;
    const Field definition = tool["definition"];
    const auto name = (definition.exists() ? definition : tool)["name"].text().value_or("");
    if (definition.exists()) { defined_[name] = definition.json(); }
    removed_.erase(name);
    if (!is_added) { removed_.insert(name); }
  }

  void write_image(JsonWriter& out, const Field& block, bool is_question) {
    if (block["source"]["type"].text() != "file") {
      out.raw(block.json());
      return;
    }
    if (is_question) {
      block["source"]["type"].complain("must be base64 or url: a node stores no files");
    }
    write_text(out, words_for_attachment("image"));
  }

  void write_document(JsonWriter& out, const Field& block, bool is_question) {
    write_heading(out, block, {"title", "context"});
    const Field source = block["source"];
    const std::string_view type = source["type"].text().value_or("");
    if (type == "text") { return write_text(out, source["data"].text().value_or("")); }
    if (type == "content") { return write_blocks(out, source["content"], is_question); }
    if (is_question) {
      source["type"].complain(
          "must be text or content here: a node fetches nothing, and reads a PDF document only as "
          "a block of a message that it answers; POST /murmur/documents counts a file's tokens");
    }
    write_text(out, words_for_attachment("document"));
  }

  void write_result(JsonWriter& out, const Field& block) {
    const bool has_failed =
        block["is_error"].boolean().value_or(false) || block["status"].text() == "failed";
    if (!has_failed && !block["content"].is_list()) {
      out.raw(block.json());
      return;
    }
    JsonWriter content;
    content.begin_array();
    if (has_failed) { write_text(content, "The tool failed:"); }
    write_blocks(content, block["content"], false);
    out.raw(MemberEdit().set("content", content.end_array().take()).apply(block.json()));
  }

  void write_heading(JsonWriter& out, const Field& block,
                     std::initializer_list<std::string_view> names) {
    for (const std::string_view name : names) {
      if (block[name].size() > 0) { write_text(out, block[name].text().value_or("")); }
    }
  }

  /// Ends the text with a line end: llama-server joins the texts of a result without one.
  void write_text(JsonWriter& out, std::string_view text) {
    has_changed_ = true;
    const std::string line = std::string(text).append(text.ends_with('\n') ? "" : "\n");
    out.begin_object().member("type", "text").member("text", line).end_object();
  }

  bool has_changed_ = false;
  std::map<std::string_view, std::string> defined_;  // tools as JSON, by name
  std::set<std::string_view> removed_;
};

void refuse_hosted(const Field& body) {
  for (const std::string_view name : {"mcp_servers", "container"}) {
    if (body[name].size() > 0) {
      body[name].complain("needs Anthropic's servers: a node runs no tools; offer them in tools");
    }
  }
  if (!body["system"].is_list()) { return; }
  for (const Field& block : body["system"].items(kEntriesMax)) {
    if (block["type"].text() != "text") { block["type"].complain("must be text"); }
  }
}

}  // namespace

bool is_of_server(std::string_view block_type) {
  return block_type == "thinking" || block_type == "redacted_thinking" ||
         block_type == "server_tool_use" || block_type.ends_with("_tool_result");
}

Result<std::string, ApiError> with_readable_blocks(std::string body) {
  JsonReader reader(body, kTranslationLimits);
  const Field root = reader.root();
  refuse_hosted(root);
  const std::vector<Field> given = root["messages"].items(kEntriesMax);
  const std::size_t newest = newest_question(given);
  BlockRewriter rewriter;
  JsonWriter messages;
  messages.begin_array();
  for (std::size_t i = 0; i < given.size(); ++i) {
    messages.raw(rewriter.message(given[i], i == newest));
  }
  const std::string tools = rewriter.tools(root["tools"]);
  if (reader.problem()) { return to_bad_request(*reader.problem()); }
  if (!rewriter.has_changed()) { return body; }
  body = MemberEdit().set("messages", messages.end_array().take()).apply(body);
  if (tools.empty()) { return body; }
  body = MemberEdit().set("tools", tools).apply(body);
  // The bounds on schemas apply to the added tools too.
  if (const auto head = RequestBody(body).head(ApiFormat::Messages); !head) { return head.error(); }
  return body;
}

}  // namespace murmur::openai
