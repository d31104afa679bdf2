#pragma once

#include <cstddef>

#include "api/json/json_reader.h"
#include "base/result.h"
#include "models/convert/checkpoint.h"
#include "models/gguf/gguf_head.h"

namespace murmur::models {

/// Adds a chat model's `count` tokens and its chat template to the metadata. Takes SentencePiece's
/// tokenizer.model, or byte-level BPE that splits words in a way that llama.cpp has.
[[nodiscard]] Result<void> add_chat_tokenizer(const Checkpoint& checkpoint,
                                              const openai::Field& config,
                                              const openai::Field& generation, std::size_t count,
                                              GgufHead& head);

}  // namespace murmur::models
