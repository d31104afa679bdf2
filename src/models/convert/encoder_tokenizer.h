#pragma once

#include <string_view>

#include "base/result.h"
#include "models/convert/cross_encoder.h"
#include "models/gguf/gguf_head.h"

namespace murmur::models {

/// How a cross-encoder tells the second text of a pair from the first.
enum class SecondText {
  BySeparator,
  /// By its token type, too. llama.cpp gives all tokens the type 0, so the file has each token a
  /// second time, for type 1. `murmur.second_text_offset` tells the engine where those begin.
  ByTokenType,
};

/// Adds the tokenizer in a tokenizer.json (WordPiece or Unigram) to the metadata.
[[nodiscard]] Result<SecondText> add_tokenizer(std::string_view json, const EncoderConfig& config,
                                               GgufHead& head);

}  // namespace murmur::models
