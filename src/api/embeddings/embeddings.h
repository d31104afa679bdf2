#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/chat/api_error.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/failure.h"
#include "base/result.h"

namespace murmur::openai {

/// Returns the error for a body of /v1/embeddings that has token numbers in place of a text.
/// Clients of that route send OpenAI's numbers, which mean other words to every model here.
[[nodiscard]] std::optional<ApiError> token_numbers_refusal(const Field& body);

/// Shortens the vectors in an answer of /v1/embeddings to the request's `dimensions`, which
/// llama-server ignores: keeps the first numbers and normalizes them to length 1. Returns the
/// answer unchanged if the request has no `dimensions`, and BadRequest if the model has fewer.
[[nodiscard]] Result<std::string, Failure> with_dimensions(std::string_view request,
                                                           std::string answer);

/// Embeds texts that are longer than a llama-server's batch. The server refuses them, because it
/// can compute the mean over all tokens only within a batch. So each text is split into parts that
/// fit, and the result is the mean of their means. This class produces the requests for each text:
/// first for its tokens, then for the vectors of its parts.
class LongEmbeddings {
 public:
  /// `request` is a body of /v1/embeddings, `refusal` the server's answer. Returns nothing if the
  /// server refused the request for another reason.
  [[nodiscard]] static std::optional<LongEmbeddings> after(std::string_view request,
                                                           std::string_view refusal);

  [[nodiscard]] bool done() const { return vectors_.size() == texts_.size(); }
  /// Returns the body for /tokenize. Requires !done().
  [[nodiscard]] std::string tokens_wanted() const;
  /// Returns how many tokens the text has, or nothing if the answer cannot be read. Cuts the text
  /// to fit `context_tokens` if the request has `"truncate": true`.
  [[nodiscard]] std::optional<std::size_t> take_tokens(std::string_view answer,
                                                       std::size_t context_tokens = SIZE_MAX);
  /// Returns the body for /v1/embeddings.
  [[nodiscard]] std::string vectors_wanted() const;
  /// Returns false if the answer cannot be read.
  [[nodiscard]] bool take_vectors(std::string_view answer);

  /// Returns how many tokens were cut off the texts so far.
  [[nodiscard]] std::size_t tokens_cut() const { return tokens_cut_; }
  /// Returns the response for the client. Requires done().
  [[nodiscard]] std::string response() const;

 private:
  std::vector<std::string> texts_;  // JSON: a string, or a list of tokens
  bool is_base64_ = false;
  bool truncates_ = false;
  std::size_t batch_ = 0;
  std::string model_;
  std::vector<std::string> tokens_;  // of the current text
  std::size_t tokens_total_ = 0;
  std::size_t tokens_cut_ = 0;
  std::vector<std::vector<float>> vectors_;
};

}  // namespace murmur::openai
