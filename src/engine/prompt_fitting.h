#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>

#include "answers/prompt/generation.h"
#include "answers/prompt/prompt_template.h"
#include "base/failure.h"
#include "base/result.h"
#include "engine/token_counter.h"

namespace murmur::engine {

/// The properties of the model that fitting needs.
struct FittingContext {
  const prompt::PromptTemplates& templates;
  std::uint32_t context_tokens = 0;  ///< per slot
  /// Tokens of the chat template itself, for an empty conversation. Empty: unknown.
  std::optional<std::uint32_t> template_tokens;
};

/// The prompt for the model.
struct FittedPrompt {
  prompt::Conversation messages;
  bool proposals_cut = false;
};

/// Renders a prompt so that it fits into a slot's context with room for an answer. Cuts proposals
/// fairly (prompt::fit) at token boundaries, never the question. Fails with ContextExceeded if the
/// question does not fit. Leaves a prompt without proposals to the engine, which refuses it itself
/// if necessary. Lets the engine count tokens only if the text's bytes leave doubt: a token has at
/// least one byte. `generation` and `context` must outlive the coroutine.
[[nodiscard]] boost::asio::awaitable<Result<FittedPrompt, Failure>> fit_prompt(
    TokenCounter& counter, const prompt::ChatGeneration& generation, const FittingContext& context);

}  // namespace murmur::engine
