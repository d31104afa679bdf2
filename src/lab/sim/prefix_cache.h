#pragma once

#include <cstdint>

#include "answers/prompt/generation.h"

namespace murmur::sim {

/// The prompt that an engine has read ahead last. Simulated texts are only lengths, so two prompts
/// count as the same question only if they share their conversation in memory.
class PrefixCache {
 public:
  /// Keeps the first `tokens` of a prompt in place of the last one.
  void keep(prompt::Prompt prompt, std::uint32_t tokens);
  void clear() { *this = {}; }

  /// Returns how many tokens at the beginning of a prompt need not be read again.
  [[nodiscard]] std::uint32_t tokens_known(const prompt::Prompt& prompt) const;

 private:
  prompt::Prompt kept_;
  std::uint32_t tokens_ = 0;
};

}  // namespace murmur::sim
