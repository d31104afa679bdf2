#pragma once

#include <string>
#include <vector>

#include "api/json/json_reader.h"

namespace murmur::openai {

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
