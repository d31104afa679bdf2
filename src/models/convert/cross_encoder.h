#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "models/convert/encoder_config.h"

namespace murmur::models {

/// The quant of a converted model.
inline constexpr std::string_view kConvertedQuant = "Q8_0";

/// A cross-encoder as Hugging Face's Transformers saves it.
struct EncoderCheckpoint {
  std::string name;
  EncoderConfig config;
  std::string tokenizer;     ///< the text of tokenizer.json
  std::string weights_path;  ///< of model.safetensors
};

/// Takes the next bytes of a file. An error ends the conversion, which returns it.
using WriteBytes = std::function<Result<void>(std::string_view bytes)>;

/// Writes the checkpoint as a GGUF reranker. Holds only the vocabulary and a few rows of weights in
/// memory. The error says what is wrong with the checkpoint.
[[nodiscard]] Result<void> convert_cross_encoder(const EncoderCheckpoint& checkpoint,
                                                 const WriteBytes& write);

}  // namespace murmur::models
