#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "answers/prompt/chat.h"
#include "answers/prompt/generation.h"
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
  [[nodiscard]] boost::asio::awaitable<Result<std::uint32_t>> count_request(std::string body);
  /// Returns the bytes of each token of a text, in order. If only their number is known, returns
  /// parts of equal length.
  [[nodiscard]] boost::asio::awaitable<Result<std::vector<std::string>>> pieces(std::string text);

 private:
  [[nodiscard]] std::uint32_t estimate(std::size_t bytes) const;
  [[nodiscard]] boost::asio::awaitable<Result<std::uint32_t>> ask_vllm(std::string body);

  net::HttpClient& client_;
  Counting how_;
  std::string model_;
  std::uint32_t bytes_per_token_;
};

/// Splits `text` into `count` parts whose lengths differ by one byte at most. Requires count >= 1.
[[nodiscard]] std::vector<std::string> equal_parts(std::string_view text, std::size_t count);

}  // namespace murmur::engine
