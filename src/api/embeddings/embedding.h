#pragma once

#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

namespace murmur::openai {

// A text's vector in an answer of /v1/embeddings: a list of numbers, or base64 of little-endian
// floats, as numpy and OpenAI's SDKs read it.

/// Returns an empty vector if `embedding` is neither.
[[nodiscard]] std::vector<double> read_embedding(const Field& embedding);
void write_embedding(JsonWriter& out, const std::vector<float>& embedding, bool is_base64);

/// Returns the vector of length 1 in the same direction.
[[nodiscard]] std::vector<float> normalized(const std::vector<double>& vector);

}  // namespace murmur::openai
