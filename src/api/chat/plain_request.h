#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "answers/prompt/generation.h"

namespace murmur::openai {

/// The API format of a generating endpoint. Engines get chat completions or embeddings in place of
/// Ollama's formats and OpenAI's responses.
enum class ApiFormat {
  Chat,              ///< OpenAI's chat completions
  Text,              ///< OpenAI's older completions
  Native,            ///< llama.cpp's own: /completion, /infill
  Responses,         ///< OpenAI's responses: named events
  Messages,          ///< Anthropic's messages: named events
  Whole,             ///< embeddings, reranking: one answer, never a stream
  OllamaChat,        ///< Ollama's /api/chat: one JSON object per line
  OllamaPrompt,      ///< Ollama's /api/generate: the same for a single prompt
  OllamaEmbeddings,  ///< Ollama's /api/embed: one answer
};

/// A client's own request for the local model. Its JSON body is sent to the engine unchanged.
struct PlainRequest {
  std::string body;
  ApiFormat api_format = ApiFormat::Chat;
  std::string path = "/v1/chat/completions";
};

/// Wraps the request for the node's core, which sees only its size and how many `generations` it
/// asks for at once.
[[nodiscard]] inline prompt::PlainGeneration wrapped(PlainRequest request,
                                                     std::size_t generations = 1) {
  const std::size_t bytes = request.body.size();
  return {std::make_shared<const PlainRequest>(std::move(request)), bytes, generations};
}
/// Returns the client's own request, or null if the node composed the generation.
[[nodiscard]] inline const PlainRequest* plain_request_of(const prompt::Generation& generation) {
  const auto* const plain = std::get_if<prompt::PlainGeneration>(&generation);
  return plain == nullptr ? nullptr : plain->request.get();
}

}  // namespace murmur::openai
