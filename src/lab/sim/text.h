#pragma once

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

#include "answers/prompt/generation.h"

// Texts in a simulation contain only their length: "183" stands for 183 tokens. So questions,
// proposals and prompts have lengths, but no long text is ever copied.
namespace murmur::sim {

[[nodiscard]] inline std::string text_of(std::uint32_t tokens) { return std::to_string(tokens); }

/// Returns 0 for any other text.
[[nodiscard]] inline std::uint32_t tokens_of(std::string_view text) {
  std::uint32_t tokens = 0;
  std::from_chars(text.data(), text.data() + text.size(), tokens);
  return tokens;
}

/// Returns the length of all parts of a prompt together.
[[nodiscard]] inline std::uint32_t tokens_of(const prompt::Prompt& prompt) {
  std::uint32_t tokens = 0;
  for (const prompt::Message& message : *prompt.conversation) {
    tokens += tokens_of(message.content);
  }
  if (!prompt.proposals) { return tokens; }
  for (const std::string& proposal : *prompt.proposals) { tokens += tokens_of(proposal); }
  return tokens;
}

}  // namespace murmur::sim
