#include "models/convert/cross_encoder.h"

#include <algorithm>
#include <cstring>
#include <utility>
#include <vector>

#include "engine/gguf_check.h"
#include "models/convert/encoder_tensors.h"
#include "models/convert/encoder_tokenizer.h"
#include "models/convert/gguf_head.h"
#include "models/convert/number_formats.h"
#include "models/convert/safetensors.h"

namespace murmur::models {
namespace {

constexpr std::uint64_t kRowsAtOnce = 256;

/// A tensor whose source was found.
struct FoundTensor {
  EncoderTensor what;
  Safetensors::Tensor source;
  /// If not empty, the rows are written a second time, with this added to each.
  std::vector<float> shift = {};

  [[nodiscard]] bool is_q8() const { return what.is_bulk && what.columns() % kQ8BlockValues == 0; }
  [[nodiscard]] std::uint64_t rows() const {
    return (what.rows() - what.first_row) * (shift.empty() ? 1 : 2);
  }
};

void add_encoder_sizes(const EncoderCheckpoint& checkpoint, GgufHead& head) {
  const EncoderConfig& config = checkpoint.config;
  head.add_text("general.architecture", "bert");
  head.add_text("general.name", checkpoint.name);
  head.add_number("bert.block_count", config.layers);
  head.add_number("bert.context_length", config.positions - config.first_position);
  head.add_number("bert.embedding_length", config.width);
  head.add_number("bert.feed_forward_length", config.inner_width);
  head.add_number("bert.attention.head_count", config.heads);
  head.add_real("bert.attention.layer_norm_epsilon", config.norm_epsilon);
  head.add_truth("bert.attention.causal", false);
  head.add_number("bert.pooling_type", static_cast<std::uint32_t>(engine::Pooling::Rank));
}

Result<std::vector<FoundTensor>> find_tensors(Safetensors& weights, const EncoderConfig& config,
                                              SecondText second) {
  std::vector<FoundTensor> found;
  for (EncoderTensor& tensor : encoder_tensors(config)) {
    auto source = weights.find(tensor.source, tensor.shape);
    if (!source) { return source.error(); }
    found.push_back({std::move(tensor), *std::move(source)});
  }
  if (second == SecondText::BySeparator) { return found; }
  // llama.cpp adds the embedding of type 0 to every token.
  const auto types = weights.read(found[1].source, 0, 2 * std::size_t{config.width});
  if (!types) { return types.error(); }
  for (std::size_t i = 0; i < config.width; ++i) {
    found[0].shift.push_back((*types)[config.width + i] - (*types)[i]);
  }
  return found;
}

std::string stored_weights(const FoundTensor& tensor, const std::vector<float>& values) {
  if (tensor.is_q8()) { return to_q8(values); }
  std::string bytes(values.size() * sizeof(float), '\0');
  std::memcpy(bytes.data(), values.data(), bytes.size());
  return bytes;
}

Result<void> write_rows(Safetensors& weights, const FoundTensor& tensor, bool shifted,
                        const WriteBytes& write) {
  const std::uint64_t columns = tensor.what.columns();
  for (std::uint64_t row = tensor.what.first_row; row < tensor.what.rows(); row += kRowsAtOnce) {
    const std::uint64_t rows = std::min(kRowsAtOnce, tensor.what.rows() - row);
    auto values = weights.read(tensor.source, row * columns, rows * columns);
    if (!values) { return values.error(); }
    for (std::size_t i = 0; shifted && i < values->size(); ++i) {
      (*values)[i] += tensor.shift[i % columns];
    }
    if (auto written = write(stored_weights(tensor, *values)); !written) { return written; }
  }
  return {};
}

Result<void> write_tensor(Safetensors& weights, const FoundTensor& tensor,
                          const WriteBytes& write) {
  std::uint64_t size = 0;
  const WriteBytes counting = [&](std::string_view bytes) {
    size += bytes.size();
    return write(bytes);
  };
  Result<void> written = write_rows(weights, tensor, false, counting);
  if (written && !tensor.shift.empty()) { written = write_rows(weights, tensor, true, counting); }
  return written ? write(GgufHead::padding(size)) : written;
}

}  // namespace

Result<void> convert_cross_encoder(const EncoderCheckpoint& checkpoint, const WriteBytes& write) {
  auto weights = Safetensors::open(checkpoint.weights_path);
  if (!weights) { return weights.error(); }
  GgufHead head;
  add_encoder_sizes(checkpoint, head);
  const auto second = add_tokenizer(checkpoint.tokenizer, checkpoint.config, head);
  if (!second) { return second.error(); }
  const auto tensors = find_tensors(*weights, checkpoint.config, *second);
  if (!tensors) { return tensors.error(); }
  for (const FoundTensor& tensor : *tensors) {
    const auto type = tensor.is_q8() ? GgufHead::TensorType::Q8 : GgufHead::TensorType::F32;
    head.add_tensor(tensor.what.name, type, tensor.rows(), tensor.what.columns());
  }
  Result<void> written = write(head.bytes());
  for (const FoundTensor& tensor : *tensors) {
    if (written) { written = write_tensor(*weights, tensor, write); }
  }
  return written;
}

}  // namespace murmur::models
