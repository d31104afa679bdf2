#include "answers/prompt/generation.h"

#include <algorithm>

#include "base/overloaded.h"

namespace murmur::prompt {

std::string_view to_string(Role role) {
  switch (role) {
    case Role::System: return "system";
    case Role::User: return "user";
    case Role::Assistant: return "assistant";
    case Role::Tool: return "tool";
  }
  return "user";
}

std::optional<Role> role_from(std::string_view name) {
  if (name == "developer") { return Role::System; }
  for (const Role role : {Role::System, Role::User, Role::Assistant, Role::Tool}) {
    if (name == to_string(role)) { return role; }
  }
  return std::nullopt;
}

std::string_view question_of(const Conversation& conversation) {
  const auto last = std::find_if(conversation.rbegin(), conversation.rend(),
                                 [](const Message& message) { return message.role == Role::User; });
  return last == conversation.rend() ? std::string_view() : last->content;
}

bool has_pictures(const Conversation& conversation) {
  return std::ranges::any_of(conversation, [](const Message& it) { return !it.pictures.empty(); });
}

std::size_t text_bytes(const Conversation& conversation) {
  std::size_t bytes = 0;
  for (const Message& message : conversation) {
    bytes += message.content.size() + message.fields.size();
    for (const std::string& picture : message.pictures) { bytes += picture.size(); }
  }
  return bytes;
}

void allow_thoughts(Sampling& sampling, std::uint32_t tokens) {
  sampling.template_fields =
      R"("enable_thinking":true,"reasoning_budget_tokens":)" + std::to_string(tokens);
}

void Truncated::add(const Truncated& other) {
  messages = std::max(messages, other.messages);
  tokens = std::max(tokens, other.tokens);
  attachments = std::max(attachments, other.attachments);
  tools = std::max(tools, other.tools);
}

std::size_t text_bytes(const Prompt& prompt) {
  std::size_t bytes = text_bytes(*prompt.conversation);
  if (prompt.proposals) {
    for (const std::string& text : *prompt.proposals) { bytes += text.size(); }
  }
  return bytes;
}

std::size_t text_bytes(const Generation& generation) {
  return std::visit(Overloaded{
                        [](const ChatGeneration& chat) {
                          const std::size_t form = chat.form ? chat.form->fields.size() : 0;
                          return text_bytes(chat.prompt) + form +
                                 chat.sampling.sampler_fields.size() +
                                 chat.sampling.template_fields.size();
                        },
                        [](const PlainGeneration& plain) { return plain.bytes; },
                    },
                    generation);
}

std::size_t generations_in(const AnswerFormPtr& form) { return form ? form->choices : 1; }

std::size_t generations_in(const Generation& generation) {
  return std::visit(Overloaded{
                        [](const ChatGeneration& chat) { return generations_in(chat.form); },
                        [](const PlainGeneration& plain) { return plain.generations; },
                    },
                    generation);
}

double tokens_per_s(const Usage& usage, const Timings& timings) {
  if (usage.completion_tokens < 2 || timings.decode_time <= Duration::zero()) { return 0; }
  return (usage.completion_tokens - 1) / to_seconds(timings.decode_time);
}

JobContext context_of(const Generation& generation) {
  return std::visit(
      [](const auto& it) { return JobContext{it.custody, it.helpers, it.is_background}; },
      generation);
}

}  // namespace murmur::prompt
