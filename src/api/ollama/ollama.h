#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "api/chat/api_error.h"
#include "api/chat/chat_request.h"
#include "api/json/json_reader.h"
#include "base/result.h"
#include "node/wire/model_offer.h"

// Ollama's own API (its documentation, "API"), for clients that speak no other.

namespace murmur::openai {

[[nodiscard]] constexpr bool is_ollama(ApiFormat api_format) {
  return api_format == ApiFormat::OllamaChat || api_format == ApiFormat::OllamaPrompt ||
         api_format == ApiFormat::OllamaEmbeddings;
}

/// Returns a model's name as Ollama's clients know it: one without a tag has the tag "latest".
[[nodiscard]] std::string to_ollama_name(std::string_view model);
/// Does the reverse.
[[nodiscard]] std::string from_ollama_name(std::string_view name);

/// Returns a Unix time in the form of RFC 3339.
[[nodiscard]] std::string ollama_time(std::int64_t unix_s);

/// Returns {"error":"message"}.
[[nodiscard]] std::string to_ollama_json(const ApiError& error);

/// Returns the answer to a request without a question, with which clients load a model before they
/// need it, or unload it. Returns nothing if there is a question, or a text to embed. Requires a
/// valid body.
[[nodiscard]] std::optional<std::string> answer_to_load(ApiFormat api_format, const Field& body,
                                                        std::int64_t now_s);

/// Returns the format of a request's translation: Native (/infill) for a prompt with a suffix, Text
/// for one that the client has already put into the model's template, else Chat.
[[nodiscard]] ApiFormat engine_format(ApiFormat api_format, const Field& body);

/// Converts a body of /api/embed or of the older /api/embeddings into one of /v1/embeddings.
/// Requires that it has no answer_to_load().
[[nodiscard]] Result<std::string, ApiError> to_embeddings_body(std::string_view body);

/// Reads a request's `keep_alive`: seconds, or a time such as "1h30m". Negative means for ever.
[[nodiscard]] Result<std::optional<Duration>, ApiError> keep_alive_in(const Field& body);

/// Compares two names of models without regard to capitals and to the tag "latest".
[[nodiscard]] bool is_same_model(std::string_view a, std::string_view b);
/// Returns whether a model has this name or alias, perhaps with its size as a tag.
[[nodiscard]] bool is_called(const wire::ModelOffer& model, std::string_view name);

}  // namespace murmur::openai
