#pragma once

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/say.h"

// A sentence as {"id", "values", "text"}; docs/dev/codes.md describes it.
namespace murmur::openai {

void write_sentence(JsonWriter& out, const Sentence& sentence);

/// Returns the sentence's text, with its code if this version knows that and makes the same text
/// from it. So a peer cannot show one thing in English and another one in a translation.
[[nodiscard]] Sentence read_sentence(const Field& object);

}  // namespace murmur::openai
