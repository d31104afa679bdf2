#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "api/backends/conversation_shape.h"
#include "api/chat/truncation.h"
#include "engine/token_counter.h"

namespace murmur::engine {

/// The room that a conversation has.
struct TurnBudget {
  std::size_t context_tokens = 0;  ///< for the conversation and its answer; 0: not known
  /// Tokens of the chat template itself, for an empty conversation. Empty: unknown.
  std::optional<std::uint32_t> template_tokens = {};
  openai::Shape shape = openai::Shape::AsItIs;  ///< the form in which the conversation is sent
};

/// Returns how many tokens to keep free for an answer: an eighth of the context, but 512 as long as
/// that is at most a quarter. It is never more than the client's limit.
[[nodiscard]] std::size_t room_for_answer(std::size_t context_tokens,
                                          std::optional<std::size_t> max_tokens);

/// Returns the cut that keeps most of a conversation and leaves room_for_answer(). A follow-up is
/// about the turn before it, so that turn stays as long as half of that room is left. Counts with
/// the model's tokenizer if the server can, and estimates otherwise. `counter` and `chat` must
/// outlive the coroutine.
[[nodiscard]] boost::asio::awaitable<openai::TruncatableChat::Cut> fit_turns(
    TokenCounter& counter, const openai::TruncatableChat& chat, TurnBudget budget);

}  // namespace murmur::engine
