#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "answers/prompt/token_estimate.h"
#include "base/hash.h"

namespace murmur::prompt {

/// Stands for the beginning of a conversation, equally on all nodes.
struct ChatKey {
  std::uint32_t hash = 0;
  std::size_t tokens = 0;  ///< estimated
};

/// Returns a key for each question of a conversation, with all that precedes it. So the last key of
/// one turn is among those of the next. Leaves out beginnings that are read in no time. Each API
/// key has keys of its own.
[[nodiscard]] inline std::vector<ChatKey> chat_keys(const Conversation& conversation,
                                                    const Custody& custody) {
  constexpr std::size_t kTokensMin = 128;
  std::vector<ChatKey> keys;
  TraceHash hash;
  if (custody.has_key) { hash.add(custody.owner); }
  std::size_t tokens = 0;
  for (const Message& it : conversation) {
    hash.add(it.content);
    tokens += kTokensAroundMessage + estimated_tokens(it.content);
    if (tokens >= kTokensMin && (it.role == Role::User || it.role == Role::Tool)) {
      keys.push_back({static_cast<std::uint32_t>(hash.value()), tokens});
    }
  }
  return keys;
}

}  // namespace murmur::prompt
