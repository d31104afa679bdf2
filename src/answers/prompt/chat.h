#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace murmur::prompt {

enum class Role { System, User, Assistant, Tool };

[[nodiscard]] std::string_view to_string(Role role);
/// Returns the role with this name, or nothing. "developer" is OpenAI's newer word for system.
[[nodiscard]] std::optional<Role> role_from(std::string_view name);

struct Message {
  Role role = Role::User;
  std::string content;  ///< UTF-8
  /// The message's other fields (tool calls and their ids), for the model's template. Only engines
  /// read them.
  std::string fields = {};
  friend bool operator==(const Message&, const Message&) = default;
};

/// System text, history and the question, oldest first.
using Conversation = std::vector<Message>;
/// Shared, not copied: one conversation sits in the prompts of k+1 proposers over M layers.
using ConversationPtr = std::shared_ptr<const Conversation>;

/// Returns the last user message, or an empty text if there is none.
[[nodiscard]] std::string_view question_of(const Conversation& conversation);

/// Returns the size of all text in bytes, which counts towards the queue's byte limit.
[[nodiscard]] std::size_t text_bytes(const Conversation& conversation);

}  // namespace murmur::prompt
