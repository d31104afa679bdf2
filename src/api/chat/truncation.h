#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "api/json/json_reader.h"

namespace murmur::openai {

/// Returns whether a chat completion has `"truncation": "auto"`, as in OpenAI's responses: its
/// client prefers forgetting the oldest turns to an error.
[[nodiscard]] bool allows_truncation(std::string_view body);

/// A chat completion whose oldest turns may be dropped. A turn begins with a user message, so a
/// tool call stays with its result. System messages and the last turn always stay.
class TruncatableChat {
 public:
  /// A way to shorten the conversation.
  struct Cut {
    std::size_t first_message = 0;     ///< of those before it, only system messages stay
    std::size_t estimated_tokens = 0;  ///< of all that stays, the tools included
    std::uint32_t dropped = 0;         ///< how many messages do not stay
    std::size_t turns = 0;             ///< how many stay
  };

  /// Requires a JSON object.
  explicit TruncatableChat(std::string_view body);

  /// Returns the cuts that are worth trying, the one that keeps least first; the last one keeps
  /// all. They drop whole blocks of turns with up to `block_tokens` tokens, counted from the start.
  /// So the following requests of a conversation begin with the same message, and the engine finds
  /// it in its prompt cache. Each of the last two turns begins a cut, too.
  [[nodiscard]] std::vector<Cut> cuts(std::size_t block_tokens) const;
  /// Returns the chat completion after the cut, without the member `truncation`.
  [[nodiscard]] std::string body(const Cut& cut) const;
  /// Returns the conversation as it will probably be one turn later: with this answer, and with a
  /// question that is a little longer than the last one.
  [[nodiscard]] TruncatableChat with_next_turn(std::string_view answer) &&;
  /// Returns the client's limit to the answer's tokens, if it has one.
  [[nodiscard]] std::optional<std::size_t> max_tokens() const { return max_tokens_; }

 private:
  struct Message {
    std::string json;
    std::size_t tokens = 0;  // estimated
    bool is_system = false;
    bool begins_turn = false;
  };

  std::string rest_;  // the body without `messages` and `truncation`
  std::vector<Message> messages_;
  std::size_t fixed_tokens_ = 0;  // of tools and system messages
  std::optional<std::size_t> max_tokens_;
};

// How a client learns what the model did not get (docs/api/chat.md).

inline constexpr std::string_view kTruncatedHeader = "Murmur-Truncated";
inline constexpr std::string_view kTruncatedMember = "murmur_truncated";

/// Returns the header's value: "messages=4".
[[nodiscard]] std::string to_header(const prompt::Truncated& truncated);
/// Returns a JSON object with the member `"murmur_truncated": {"messages": 4}` added. Returns other
/// JSON unchanged.
[[nodiscard]] std::string with_truncated(std::string_view json, const prompt::Truncated& truncated);
/// Reads that member of `object`.
[[nodiscard]] prompt::Truncated read_truncated(const Field& object);

}  // namespace murmur::openai
