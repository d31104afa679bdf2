#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/chat/api_error.h"
#include "api/chat/chat_request.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/result.h"

namespace murmur::openai {

/// How to treat pictures and files, which are not passed on to other nodes.
enum class Attachments {
  Refused,
  /// Replaces them with a few words. Refuses them in the newest question, because the answer would
  /// ignore them.
  Told,
  /// Keeps the pictures, for the node's own engine.
  Kept,
};

/// Converts a body of Anthropic's messages, OpenAI's responses or Ollama's API into an equivalent
/// chat completion. Copies members that both APIs share. The error names the field's path in
/// `body`.
[[nodiscard]] Result<std::string, ApiError> to_chat_body(ApiFormat api_format,
                                                         std::string_view body,
                                                         Attachments attachments);

// Shared by the readers (messages.cc, responses.cc, ollama.cc).

inline constexpr JsonReader::Limits kTranslationLimits{.depth = 64, .values = 200'000};
inline constexpr std::size_t kEntriesMax = 10'000;  ///< per list; request_bounds.h allows fewer

void translate_messages(const Field& body, Attachments attachments, JsonWriter& chat);
void translate_response(const Field& body, Attachments attachments, JsonWriter& chat);
void translate_ollama(ApiFormat api_format, const Field& body, Attachments attachments,
                      JsonWriter& chat);

/// Collects the messages of a conversation. Joins an assistant's text and tool calls, which other
/// APIs keep separate, into one message.
class ChatMessages {
 public:
  void add_text(std::string_view role, std::string_view text);
  /// Adds a thinking model's reasoning, which some templates repeat.
  void add_reasoning(std::string_view text);
  /// `arguments` is a JSON text.
  void add_call(std::string_view id, std::string_view name, std::string_view arguments);
  void add_result(std::string_view call_id, std::string_view text);
  /// Gives the newest message this list of parts, as JSON, in place of its text.
  void set_parts(std::string parts) { messages_.back().parts = std::move(parts); }
  void write(JsonWriter& chat) const;

 private:
  struct Message {
    std::string role;
    std::string text;
    std::vector<std::string> calls = {};  // JSON
    std::string call_id = {};             // for a tool's result
    std::string reasoning = {};
    std::string parts = {};  // JSON; empty: only the text
  };
  Message& assistant();

  std::vector<Message> messages_;
};

/// Returns a content's text, or the joined texts of its parts. Reports a problem for attachments if
/// they are refused.
[[nodiscard]] std::string text_in(const Field& content, Attachments attachments);
/// Returns the text of one part.
[[nodiscard]] std::string_view text_in_part(const Field& part, Attachments attachments);
/// Returns a content with pictures as the parts of a chat completion, in JSON; empty if it has
/// none.
[[nodiscard]] std::string parts_with_pictures(const std::vector<Field>& parts);
/// Returns the index of the last user message; the number of entries if there is none.
[[nodiscard]] std::size_t newest_question(const std::vector<Field>& entries);
/// Returns the role if it is a valid one; otherwise reports a problem.
[[nodiscard]] std::string_view role_of(const Field& message);
/// Writes a member of `tools` for the other API's `tool`.
void write_tool(JsonWriter& chat, const Field& tool, std::string_view name,
                const Field& parameters);
/// Writes the `tool_choice` that demands this function.
void write_chosen_tool(JsonWriter& chat, const Field& name);
/// Writes the `response_format` for another API's `format`.
void write_format(JsonWriter& chat, const Field& format);
/// Asks for log-probabilities, with so many `alternatives` for each token; none if that is missing.
void write_logprobs(JsonWriter& chat, const Field& alternatives);
/// Copies the members of `body` except those in `but`.
void write_same_members(JsonWriter& chat, const Field& body,
                        const std::vector<std::string_view>& but);

}  // namespace murmur::openai
