#include "engine/embed_long.h"

#include <string>
#include <utility>

#include "api/chat/api_error.h"

namespace murmur::engine {
namespace {

namespace asio = boost::asio;

constexpr std::size_t kEmbeddingsBytesMax = 64U << 20U;

asio::awaitable<Result<std::string, Failure>> ask(net::HttpClient& client, std::string path,
                                                  std::string body) {
  net::HttpRequest request{.method = "POST", .target = std::move(path), .body = std::move(body)};
  auto response = co_await client.fetch(std::move(request), kEmbeddingsBytesMax);
  if (!response) { co_return Failure{FailureKind::EngineFailed, response.error().message}; }
  if (response->status != 200) {
    co_return openai::to_failure(response->status, response->body, response->retry_after);
  }
  co_return std::move(response->body);
}

Failure unreadable_answer() {
  return {FailureKind::EngineFailed, "the engine's answer with the embeddings cannot be read"};
}

Failure too_long(std::size_t tokens, std::uint32_t context) {
  return {FailureKind::ContextExceeded, "a text to embed has " + std::to_string(tokens) +
                                            " tokens, but the model's context holds " +
                                            std::to_string(context) +
                                            "; split it into several texts"};
}

}  // namespace

asio::awaitable<std::optional<Failure>> embed_next(net::HttpClient& client,
                                                   openai::LongEmbeddings& work,
                                                   std::uint32_t context_tokens) {
  std::string tokens_path = "/tokenize";
  auto answer = co_await ask(client, std::move(tokens_path), work.tokens_wanted());
  if (!answer) { co_return answer.error(); }
  const auto tokens = work.take_tokens(*answer, context_tokens);
  if (!tokens) { co_return unreadable_answer(); }
  if (*tokens > context_tokens) { co_return too_long(*tokens, context_tokens); }
  std::string vectors_path = "/v1/embeddings";
  answer = co_await ask(client, std::move(vectors_path), work.vectors_wanted());
  if (!answer) { co_return answer.error(); }
  if (!work.take_vectors(*answer)) { co_return unreadable_answer(); }
  co_return std::nullopt;
}

}  // namespace murmur::engine
