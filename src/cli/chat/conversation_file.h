#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "cli/chat/conversation.h"

// A conversation as a file: JSON lines, one message each, such as {"role":"user","content":"A
// river?"}. The system message lists the conversation's files: "files":[{"name":...,"path":...}].
namespace murmur::cli {

/// Returns the conversation's lines, without an open question.
[[nodiscard]] std::string conversation_text(const Conversation& conversation);

/// Parses messages from JSON lines or a JSON array: at most one system message, at the start, then
/// questions (user) and answers (assistant) in turn. The error says which message is wrong.
[[nodiscard]] Result<Conversation> parse_conversation(std::string_view text);

// Both replace "~/" at the start of a path by the home folder. Errors name the path.

/// Writes a file that only its owner may read. Replaces an existing one only if `replaces` is set.
[[nodiscard]] Result<void> save_conversation(const std::string& path,
                                             const Conversation& conversation, bool replaces);

[[nodiscard]] Result<Conversation> load_conversation(const std::string& path);

}  // namespace murmur::cli
