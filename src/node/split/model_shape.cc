#include "node/split/model_shape.h"

namespace murmur::split {
namespace {

// Measured with the bundled engine, which reads 256 tokens at a time, and rounded up.
constexpr std::uint64_t kEngineBytes = 40'000'000;
constexpr std::uint64_t kWorkerBytes = 20'000'000;
constexpr std::uint64_t kBytesForWord = 400;  // of the vocabulary: the tokenizer and the samplers
constexpr std::uint64_t kBytesForWidth = 20'000;  // the numbers inside a layer
constexpr std::uint64_t kBytesForToken = 1'500;   // of the context: the attention's mask

/// Returns the bytes of some layers with their cache, and of the buffers that compute them.
std::uint64_t bytes_of_layers(const ModelShape& model, std::uint64_t tokens, std::size_t first,
                              std::size_t count) {
  std::uint64_t bytes = model.width * kBytesForWidth + tokens * kBytesForToken;
  for (std::size_t i = first; i < first + count; ++i) {
    bytes += layer_bytes(model.layers[i], tokens);
  }
  return bytes;
}

}  // namespace

std::uint64_t weight_bytes(const ModelShape& model) {
  std::uint64_t bytes = model.ends.bytes;
  for (const ModelPart& layer : model.layers) { bytes += layer.bytes; }
  return bytes;
}

std::uint64_t cache_bytes(const ModelShape& model) {
  std::uint64_t bytes = 0;
  for (const ModelPart& layer : model.layers) { bytes += layer.cache_bytes; }
  return bytes;
}

std::uint64_t head_bytes(const ModelShape& model, std::uint64_t tokens, std::size_t layers) {
  return kEngineBytes + model.vocabulary * kBytesForWord + model.ends.bytes +
         bytes_of_layers(model, tokens, 0, layers);
}

std::uint64_t lender_bytes(const ModelShape& model, std::uint64_t tokens, std::size_t first,
                           std::size_t count) {
  return kWorkerBytes + bytes_of_layers(model, tokens, first, count);
}

}  // namespace murmur::split
