#pragma once

#include <cstdint>
#include <map>
#include <vector>

namespace murmur::split {

/// The number by which ggml and GGUF name a way to store weights, such as 12 for Q4_K.
using WeightType = std::uint32_t;

/// Weights that stay together on one device.
struct ModelPart {
  std::uint64_t bytes = 0;
  /// The bytes that each token reads. With experts, they are fewer than all.
  std::map<WeightType, std::uint64_t> read;
  std::uint64_t cache_bytes = 0;  ///< for one token of the context
};

/// The sizes of a model that decide its memory and its speed.
struct ModelShape {
  std::vector<ModelPart> layers;
  ModelPart ends;           ///< the table of tokens, the output layer and all the rest
  std::uint64_t width = 0;  ///< numbers that pass from one layer to the next for a token
  std::uint64_t vocabulary = 0;
};

/// Returns the bytes of all weights.
[[nodiscard]] std::uint64_t weight_bytes(const ModelShape& model);

/// Returns the bytes that all layers keep for one token of the context.
[[nodiscard]] std::uint64_t cache_bytes(const ModelShape& model);

/// Returns the memory of a layer with a context of `tokens`.
[[nodiscard]] inline std::uint64_t layer_bytes(const ModelPart& layer, std::uint64_t tokens) {
  return layer.bytes + layer.cache_bytes * tokens;
}

/// Returns the memory that an engine needs for the model's ends and its first `layers` layers,
/// with a context of `tokens` in all slots together.
[[nodiscard]] std::uint64_t head_bytes(const ModelShape& model, std::uint64_t tokens,
                                       std::size_t layers);

/// Returns the memory that a worker needs for `count` layers from `first` on.
[[nodiscard]] std::uint64_t lender_bytes(const ModelShape& model, std::uint64_t tokens,
                                         std::size_t first, std::size_t count);

/// Returns the memory that the model needs on one device.
[[nodiscard]] inline std::uint64_t whole_bytes(const ModelShape& model, std::uint64_t tokens) {
  return head_bytes(model, tokens, model.layers.size());
}

}  // namespace murmur::split
