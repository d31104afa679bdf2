#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "models/convert/checkpoint.h"
#include "models/gguf/gguf_head.h"

namespace murmur::models {

/// A chat model with Llama's layout, which SmolLM3 and Granite share. Its GGUF file has the tensors
/// and the tokens that llama.cpp's convert_hf_to_gguf.py gives it.
class ChatModel {
 public:
  /// Returns whether a config.json names one of these architectures.
  [[nodiscard]] static bool is_named_in(std::string_view config);
  /// Reads all files but the weights. The error says why the model cannot be converted.
  [[nodiscard]] static Result<ChatModel> describe(const Checkpoint& checkpoint);

  /// Writes the GGUF file, without rounding a weight. Holds only a few rows in memory.
  [[nodiscard]] Result<void> convert(const Checkpoint& checkpoint, const WriteBytes& write) const;

 private:
  struct Tensor;
  void read_sizes(const openai::Field& config, const std::string& architecture);
  void read_rotation(const openai::Field& config, const std::string& architecture);
  [[nodiscard]] std::vector<Tensor> tensors(bool has_own_output) const;

  GgufHead head_;  // without tensors
  std::uint64_t layers_ = 0;
  std::uint64_t width_ = 0;
  std::uint64_t inner_width_ = 0;
  std::uint64_t heads_ = 0;
  std::uint64_t cached_heads_ = 0;
  std::uint64_t head_size_ = 0;
  std::uint64_t tokens_ = 0;
  bool ties_output_ = false;
  std::vector<float> slowdowns_;  // of each rotation, for Llama 3's long context; or empty
};

}  // namespace murmur::models
