#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/prompt/prompt_template.h"
#include "base/failure.h"
#include "base/result.h"
#include "net/http_client.h"

namespace murmur::engine {

/// How to count tokens with an engine's server.
enum class Counting {
  Llama,     ///< llama-server's /v1/chat/completions/input_tokens and /tokenize
  Rendered,  ///< an older llama-server's /apply-template and /tokenize
  Vllm,      ///< vLLM's /tokenize
  Estimate,  ///< no counting: estimated from bytes
};

/// Counts tokens with one server. The client must outlive the counter.
class TokenCounter {
 public:
  /// For estimates; most tokenizers make longer tokens of most texts.
  static constexpr std::uint32_t kBytesPerToken = 3;

  /// `model` is the server's name for its model. Requires `bytes_per_token` >= 1.
  TokenCounter(net::HttpClient& client, Counting how, std::string model,
               std::uint32_t bytes_per_token = kBytesPerToken)
      : client_(client),
        how_(how),
        model_(std::move(model)),
        bytes_per_token_(bytes_per_token) {}

  /// Returns how many tokens the model reads for these messages, including its template and the
  /// tools of `form`, which may be null.
  [[nodiscard]] boost::asio::awaitable<Result<std::uint32_t>> count(prompt::Conversation messages,
                                                                    prompt::AnswerFormPtr form);
  /// Does the same for the body of a chat completion. Fails if the server cannot count.
  [[nodiscard]] boost::asio::awaitable<Result<std::uint32_t>> count_request(std::string_view body);
  /// Returns the bytes of each token of a text, in order. If only their number is known, returns
  /// parts of equal length.
  [[nodiscard]] boost::asio::awaitable<Result<std::vector<std::string>>> pieces(std::string text);

 private:
  [[nodiscard]] std::uint32_t estimate(std::size_t bytes) const;
  [[nodiscard]] boost::asio::awaitable<Result<std::uint32_t>> ask_server(std::string body);
  [[nodiscard]] boost::asio::awaitable<Result<std::uint32_t>> ask_vllm(std::string body);

  net::HttpClient& client_;
  Counting how_;
  std::string model_;
  std::uint32_t bytes_per_token_;
};

/// Splits `text` into `count` parts whose lengths differ by one byte at most. Requires count >= 1.
[[nodiscard]] std::vector<std::string> equal_parts(std::string_view text, std::size_t count);

/// The properties of the model that fitting needs.
struct FittingContext {
  const prompt::PromptTemplates& templates;
  std::uint32_t context_tokens = 0;  ///< per slot
  /// Tokens of the chat template itself, for an empty conversation. Empty: unknown.
  std::optional<std::uint32_t> template_tokens;
  bool lacks_tools = false;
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

/// Returns the beginning of `text` that covers its first `tokens` tokens, cut at a character.
/// `pieces` are the bytes of all its tokens. Most tokenizers return the text piece by piece, some
/// with a space added before it. If the pieces are a different text, cuts in proportion.
[[nodiscard]] std::string_view cut_at_token(std::string_view text,
                                            const std::vector<std::string>& pieces,
                                            std::size_t tokens);

}  // namespace murmur::engine
