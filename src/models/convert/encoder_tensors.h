#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "models/convert/encoder_config.h"

namespace murmur::models {

/// A tensor of a cross-encoder, in Transformers' checkpoint and for llama.cpp.
struct EncoderTensor {
  std::string source;
  std::string name;
  std::vector<std::uint64_t> shape;  ///< of the source: rows and columns, or only columns
  bool is_bulk = false;              ///< it is large, and 8 bits a weight are enough
  std::uint64_t first_row = 0;       ///< those before it are left out

  [[nodiscard]] std::uint64_t rows() const { return shape.size() == 1 ? 1 : shape.front(); }
  [[nodiscard]] std::uint64_t columns() const { return shape.back(); }
};

/// Returns all tensors; first the embeddings of the tokens, then those of their types.
[[nodiscard]] std::vector<EncoderTensor> encoder_tensors(const EncoderConfig& config);

}  // namespace murmur::models
