#pragma once

#include <string>
#include <vector>

#include "answers/prompt/generation.h"
#include "api/chat/chat_chunk.h"
#include "api/json/json_reader.h"

namespace murmur::openai {

/// Reads the alternatives to a choice's first token from its `logprobs`: the kOddsMax most
/// probable, in that order. A server that lists none gives the token that it wrote. Entries in
/// another form are skipped and are no problem, because the choice's text is valid without them.
[[nodiscard]] std::vector<prompt::TokenOdds> read_odds(const Field& choice);

/// Returns a chunk with the delta's text, and its odds as `logprobs`.
[[nodiscard]] std::string odds_chunk(const CompletionHead& head, const prompt::Delta& delta);

}  // namespace murmur::openai
