#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "api/backends/conversation_shape.h"
#include "api/chat/truncation.h"
#include "base/failure.h"
#include "base/result.h"
#include "engine/engine.h"
#include "engine/engine_job.h"
#include "engine/prompt_fitting.h"

namespace murmur::engine {

/// Returns the body to send to the server for a job's next answer, fitted into the context: without
/// the oldest turns if its client allows that, and with shortened proposals. Notes in the job what
/// was left out. `job` must outlive the coroutine.
[[nodiscard]] boost::asio::awaitable<Result<std::string, Failure>> body_for(EngineJob& job,
                                                                            ServerTraits traits,
                                                                            FittingContext context);

/// The room that a conversation has.
struct TurnBudget {
  std::size_t context_tokens = 0;  ///< for the conversation and its answer; 0: not known
  /// Tokens of the chat template itself, for an empty conversation. Empty: unknown.
  std::optional<std::uint32_t> template_tokens = {};
  openai::Shape shape = openai::Shape::AsItIs;  ///< the form in which the conversation is sent
};

/// Returns how many tokens to keep free for an answer: an eighth of the context, but 512 as long as
/// that is at most a quarter. A client's limit lowers it, but not below the eighth.
[[nodiscard]] std::size_t room_for_answer(std::size_t context_tokens,
                                          std::optional<std::size_t> max_tokens);

/// Returns the cut that keeps most of a conversation and leaves room_for_answer(). A follow-up is
/// about the turn before it, so that turn stays as long as half of that room is left. Counts with
/// the model's tokenizer if the server can, and estimates otherwise. `counter` and `chat` must
/// outlive the coroutine.
[[nodiscard]] boost::asio::awaitable<openai::TruncatableChat::Cut> fit_turns(
    TokenCounter& counter, const openai::TruncatableChat& chat, TurnBudget budget);

}  // namespace murmur::engine
