#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "base/result.h"
#include "engine/engine.h"
#include "net/http_client.h"

// The parts of llama.cpp's HTTP API that a node needs besides completions. Each function is one
// exchange. Documented in tools/server/README.md of llama.cpp.
namespace murmur::engine {

/// Returns whether it has loaded its model; also false if no server listens.
[[nodiscard]] boost::asio::awaitable<bool> is_healthy(net::HttpClient& client);

/// Returns false if the server fails at the smallest request that makes its model compute.
[[nodiscard]] boost::asio::awaitable<bool> passes_trial(net::HttpClient& client, bool chats);

/// Returns whether an error of the server says that its backend has failed in a step.
[[nodiscard]] inline bool is_about_computing(std::string_view error) {
  return error.starts_with("Compute error") || error.starts_with("decode() failed");
}

/// Returns the model's name and parameters and the context of a slot, from GET /v1/models and GET
/// /props.
[[nodiscard]] boost::asio::awaitable<Result<EngineInfo>> fetch_info(net::HttpClient& client);

/// Returns the bytes of each token of a text, in order, without tokens that have no text.
[[nodiscard]] boost::asio::awaitable<Result<std::vector<std::string>>> tokenize(
    net::HttpClient& client, std::string text);

/// Returns how many tokens the model reads for the body of a chat completion, including its
/// template and the tools.
[[nodiscard]] boost::asio::awaitable<Result<std::uint32_t>> count_tokens(net::HttpClient& client,
                                                                         std::string chat);

/// Does the same for an older server, by counting the tokens of the rendered template.
[[nodiscard]] boost::asio::awaitable<Result<std::uint32_t>> count_rendered(net::HttpClient& client,
                                                                           std::string chat);

/// Returns a request for a reranker's scores. Texts that are too long for the model are cut.
[[nodiscard]] openai::PlainRequest reranking_request(std::string_view query,
                                                     const std::vector<std::string>& texts);
/// Does the same for embeddings.
[[nodiscard]] openai::PlainRequest embedding_request(const std::vector<std::string>& texts);

/// Returns how many slots are busy.
[[nodiscard]] boost::asio::awaitable<Result<std::uint32_t>> count_busy_slots(
    net::HttpClient& client);

/// Returns a text with every byte that can occur in UTF-8 except NUL, including control characters,
/// emoji and CJK: a tokenizer that accepts it accepts any text.
[[nodiscard]] std::string every_kind_of_character();

// These parse the JSON of the answers.

[[nodiscard]] Result<EngineInfo> parse_info(std::string_view models_json,
                                            std::string_view props_json);
[[nodiscard]] Result<std::vector<std::string>> parse_tokens(std::string_view json);
[[nodiscard]] Result<std::uint32_t> parse_busy_slots(std::string_view json);
/// Returns the score of each of `count` texts, in their order.
[[nodiscard]] Result<std::vector<double>> parse_scores(std::string_view json, std::size_t count);
/// Returns their embeddings, one after the other.
[[nodiscard]] Result<std::vector<double>> parse_vectors(std::string_view json, std::size_t count);

/// Returns the pause before the next count_busy_slots(), after waiting so long for a cancelled job.
/// llama-server notices the closed connection of a silent job only after a second without any
/// result, and each count is a result. So quick polls would keep such a job alive.
[[nodiscard]] constexpr Duration slot_poll_pause(Duration waited) {
  if (waited < std::chrono::seconds(1)) { return std::chrono::milliseconds(5); }
  return std::chrono::milliseconds(1200);
}

}  // namespace murmur::engine
