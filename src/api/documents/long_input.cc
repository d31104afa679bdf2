#include "api/documents/long_input.h"

#include <algorithm>
#include <utility>

#include "answers/prompt/token_estimate.h"
#include "api/documents/question_split.h"
#include "base/say.h"
#include "base/trim.h"
#include "base/utf8.h"

namespace murmur::openai {
namespace {

using prompt::Role;

/// Shares of the context. A message of the first size is a cause of an overflow; one of the second
/// leaves no room for an answer. The third allows for an estimate that is too low.
constexpr double kLongMessageShare = 0.5;
constexpr double kFillingShare = 0.9;
constexpr double kMayFillShare = 0.6;
/// For the role and the marks that a template puts around a message.
constexpr double kTokensAroundMessage = 4;

Sentence name_of_message(Role role) {
  switch (role) {
    case Role::System: return say("system_message");
    case Role::Assistant: return say("earlier_answer");
    case Role::Tool: return say("tool_result");
    case Role::User: break;
  }
  return "your message";
}

Sentence message_with(Role role, std::string_view question) {
  if (role != Role::User) { return name_of_message(role); }
  constexpr std::size_t kShownBytes = 200;
  const std::string line = folded(question);
  const std::string shown(utf8_prefix(line, kShownBytes));
  return say("your_message", line.size() > kShownBytes ? shown + "…" : shown);
}

std::size_t start_of_last_turn(const prompt::Conversation& conversation) {
  std::size_t start = 0;
  for (std::size_t i = 0; i < conversation.size(); ++i) {
    if (conversation[i].role == Role::User) { start = i; }
  }
  return start;
}

/// A message's share of the context, and whether truncation would keep it.
struct MessageSize {
  double share = 0;
  bool stays = true;
};

/// Scales the estimates so that they add up to the engine's count.
std::vector<MessageSize> sizes_of(const prompt::Conversation& conversation,
                                  const Overflow& overflow, OldTurns old_turns) {
  const std::size_t last_turn = start_of_last_turn(conversation);
  std::vector<MessageSize> sizes;
  double counted = 0;
  for (const prompt::Message& message : conversation) {
    const double tokens =
        static_cast<double>(prompt::estimated_tokens(message.content)) + kTokensAroundMessage;
    const bool stays =
        old_turns == OldTurns::Stay || message.role == Role::System || sizes.size() >= last_turn;
    if (stays || old_turns != OldTurns::WereDropped) { counted += tokens; }
    sizes.push_back({tokens, stays});
  }
  const auto context = static_cast<double>(overflow.context_tokens);
  const double total = overflow.prompt_tokens > 0 ? static_cast<double>(overflow.prompt_tokens)
                                                  : std::max(counted, context);
  for (MessageSize& size : sizes) { size.share *= total / counted / context; }
  return sizes;
}

}  // namespace

bool reads_long_input(const Field& body) {
  const auto is = [](const Field& field, std::string_view json) { return field.json() == json; };
  const Field wish = body.child("murmur").child("long_input");
  if (wish.exists()) { return is(wish, R"("read")"); }
  return body.child("tools").size() == 0 && !is(body.child("truncation"), R"("disabled")") &&
         !is(body.child("truncate"), "false");
}

LongMessage split_long_message(Role role, std::string_view text) {
  const bool may_ask = role == Role::User || role == Role::System;
  QuestionSplit split = may_ask ? split_question(text) : QuestionSplit{.text = std::string(text)};
  if (split.question.empty()) {
    split.question = role == Role::User ? kDefaultQuestion : "(a long text, given as a document)";
  }
  AttachedFile file{.name = name_of_message(role),
                    .media_type = std::string(kPlainTextType),
                    .bytes = std::move(split.text),
                    .note = say("too_long_for_context", message_with(role, split.question))};
  return {std::move(split.question), std::move(file)};
}

bool may_forget_long_message(const prompt::Conversation& conversation, std::size_t context_tokens) {
  const double tokens_max = kMayFillShare * static_cast<double>(context_tokens);
  const std::size_t last_turn = start_of_last_turn(conversation);
  for (std::size_t i = 0; i < last_turn && context_tokens > 0; ++i) {
    const prompt::Message& message = conversation[i];
    if (message.role != Role::User) { continue; }
    if (static_cast<double>(prompt::estimated_tokens(message.content)) > tokens_max) {
      return true;
    }
  }
  return false;
}

std::optional<Shortened> without_long_messages(const prompt::Conversation& conversation,
                                               const Overflow& overflow, OldTurns old_turns) {
  if (overflow.context_tokens == 0) { return std::nullopt; }
  const std::vector<MessageSize> sizes = sizes_of(conversation, overflow, old_turns);
  double staying = 0;
  double of_system = 0;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    staying += sizes[i].stays ? sizes[i].share : 0;
    of_system += conversation[i].role == Role::System ? sizes[i].share : 0;
  }
  const bool is_too_full = old_turns != OldTurns::MayBeDropped || staying > 1;
  Shortened shortened;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    const prompt::Message& message = conversation[i];
    const bool fills = message.role == Role::User && sizes[i].share + of_system > kFillingShare;
    if (sizes[i].share < kLongMessageShare || !(sizes[i].stays ? is_too_full : fills)) {
      shortened.conversation.push_back(message);
      continue;
    }
    LongMessage split = split_long_message(message.role, message.content);
    shortened.conversation.push_back({message.role, std::move(split.rest), message.fields});
    shortened.files.push_back(std::move(split.file));
    staying -= sizes[i].stays ? sizes[i].share : 0;
  }
  if (shortened.files.empty() || staying > kFillingShare) { return std::nullopt; }
  return shortened;
}

std::optional<Shortened> without_pasted_texts(const prompt::Conversation& conversation) {
  constexpr std::size_t kQuestionOnlyBytesMax = 2000;
  Shortened shortened{conversation, {}};
  for (prompt::Message& message : shortened.conversation) {
    if (message.role != Role::User || message.content.size() <= kQuestionOnlyBytesMax) { continue; }
    LongMessage split = split_long_message(message.role, message.content);
    split.file.note = say("too_long_for_question", message_with(message.role, split.rest));
    message.content = std::move(split.rest);
    shortened.files.push_back(std::move(split.file));
  }
  if (shortened.files.empty()) { return std::nullopt; }
  return shortened;
}

}  // namespace murmur::openai
