#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "api/attachments/file_parts.h"
#include "api/chat/overflow.h"
#include "api/json/json_reader.h"

// Messages that are too long for the context are read as documents (docs/api/chat.md).

namespace murmur::openai {

/// Returns whether a client accepts that, by its body in any API. One that asks for the error does
/// not; nor does one that offers tools, because agents shorten their conversation on that error.
[[nodiscard]] bool reads_long_input(const Field& body);

struct LongMessage {
  std::string rest;  ///< stays in the conversation: its question, or a few words
  AttachedFile file;
};
/// Makes a file of a message. The same message always gives the same file, so follow-ups find it in
/// the members' caches.
[[nodiscard]] LongMessage split_long_message(prompt::Role role, std::string_view text);

/// Returns whether dropping old turns could lose a user's message that is too long for this context
/// by itself, and so was read as a document in its own turn.
[[nodiscard]] bool may_forget_long_message(const prompt::Conversation& conversation,
                                           std::size_t context_tokens);

struct Shortened {
  prompt::Conversation conversation;
  std::vector<AttachedFile> files;  ///< at least one
};
/// How the run that overflowed treated the old turns, and how the next one may.
enum class OldTurns {
  Stay,          ///< in both
  MayBeDropped,  ///< they were counted, but the next run may drop them
  WereDropped,   ///< in both
};
/// Takes the messages that caused an overflow out of a conversation. Returns nothing if no single
/// message is the cause. `overflow.prompt_tokens` is 0 if the engine did not tell.
[[nodiscard]] std::optional<Shortened> without_long_messages(
    const prompt::Conversation& conversation, const Overflow& overflow, OldTurns old_turns);

/// For the plans that read documents: takes each long message of the user out of a conversation,
/// whether or not it would fit. Returns nothing if there is none.
[[nodiscard]] std::optional<Shortened> without_pasted_texts(
    const prompt::Conversation& conversation);

/// A long message as a question and the text that it is about.
struct QuestionSplit {
  std::string question;  ///< empty: the message seems to have none
  /// The message without the question, with all its line breaks. A piece that may as well belong to
  /// the text stays in both.
  std::string text;
};

/// Finds the question at the start or the end of a message, or at both. It knows no words, only
/// signs that languages share: question marks, colons, empty lines and shortness. Requires UTF-8.
[[nodiscard]] QuestionSplit split_question(std::string_view message);

}  // namespace murmur::openai
