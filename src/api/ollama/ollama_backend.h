#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "api/chat/chat_request.h"
#include "api/json/json_reader.h"
#include "base/failure.h"
#include "base/result.h"

// A real Ollama as the node's engine. Its OpenAI API ignores `top_k` and most other samplers, and
// drops the beginning of a long prompt without a word, so the node asks in Ollama's own API.

namespace murmur::openai {

/// Returns the route of Ollama for a chat completion or an older completion.
[[nodiscard]] std::string_view ollama_route(ApiFormat api_format);

/// Converts the body of such a request, which in_dialect() has accepted. Asks for a stream, and for
/// an error if the prompt exceeds the context.
[[nodiscard]] Result<std::string, Failure> to_ollama_body(std::string_view body,
                                                          ApiFormat api_format);

/// Converts Ollama's {"error": "message"} into OpenAI's form; returns anything else unchanged.
[[nodiscard]] std::string from_ollama_error(std::string body, unsigned status);

/// Converts the lines of one answer into the chunks of a completion.
class OllamaChunks {
 public:
  /// `id` must differ from answer to answer.
  OllamaChunks(ApiFormat api_format, std::string id, std::int64_t created_s);

  /// Returns one chunk, and for the last line a second one with the usage.
  [[nodiscard]] std::vector<std::string> of(std::string_view line);

 private:
  bool is_chat_;
  std::string id_;
  std::int64_t created_s_;
  std::uint64_t calls_ = 0;
};

/// The conversation in the `context` of /api/generate: a list of numbers that a client gets with an
/// answer and sends back with its next prompt. Ollama's numbers are its model's tokens. A node's
/// spell out the texts, so that every model of a cluster can read them and no node stores anything.
struct OllamaContext {
  std::string system;
  std::vector<std::string> turns;  ///< prompts and answers, alternating
};

/// Returns the list of numbers, as JSON.
[[nodiscard]] std::string to_json(const OllamaContext& context);
/// Reads the body's `context`; a `system` in the body replaces the one in it. Reports a problem for
/// numbers that to_json() did not write.
[[nodiscard]] OllamaContext read_ollama_context(const Field& body);

}  // namespace murmur::openai
