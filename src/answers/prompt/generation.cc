#include "answers/prompt/generation.h"

#include <algorithm>

#include "base/overloaded.h"

namespace murmur::prompt {

void Truncated::add(const Truncated& other) {
  messages = std::max(messages, other.messages);
  tokens = std::max(tokens, other.tokens);
  attachments = std::max(attachments, other.attachments);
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

}  // namespace murmur::prompt
