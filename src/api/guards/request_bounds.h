#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "api/chat/chat_request.h"
#include "api/json/json_reader.h"

namespace murmur::openai {

/// The most tokens that a penalty for repetitions may look back: more than any model's context.
inline constexpr std::size_t kPenaltyTokensMax = 1U << 20U;

/// Reports a problem for the first field of a request that exceeds a node's limits for
/// llama-server: values that would crash it or keep it busy for everybody. Applies to every route.
/// Fields that are not in the table cost no more than their bytes.
void check_bounds(const Field& body);

/// Returns how many generations a request needs at once: the number of its prompts, times the
/// answers to each. Texts to embed or to rank cost less: 64 of them, or 64 KiB of the body, count
/// as one. `body_bytes` is the size of the whole request. Returns at least 1.
/// Reports a problem if a list of texts to embed or to rank is empty.
[[nodiscard]] std::size_t count_generations(const Field& body, ApiFormat api_format,
                                            std::size_t body_bytes);

/// Names the use of a schema. Agents offer tools with maxima that no model reaches, so those of a
/// tool may have any size.
enum class SchemaUse { Answer, Tool };

/// Reports a problem for a JSON schema that llama.cpp could only convert into a grammar at too high
/// a cost. Even a short one can be expensive: nested `$ref`s, unions of unions, repetitions, and
/// lists of types within lists of types. The engine decides whether the schema is valid. Source:
/// common/json-schema.cpp and common/json-schema-to-grammar.cpp.
void check_schema(const Field& schema, SchemaUse use);

/// llama.cpp refuses more repetitions, and treats a larger upper bound as none.
inline constexpr std::uint64_t kRepetitionsMax = 2'000;

/// Upper bounds for the size of a grammar in llama.cpp, computed without parsing it.
struct GrammarSize {
  std::uint64_t depth = 0;  ///< nested brackets
  /// Including alternatives, brackets and repetitions of items that may be empty.
  std::uint64_t rules = 0;
  std::uint64_t elements = 0;  ///< characters and references, multiplied by their repetitions
  std::uint64_t least_repetitions = 0;  ///< the largest m of any repetition "{m}" or "{m,n}"
  /// A repetition "{m,n}" has m > n: llama.cpp counts from m up to n, and takes all memory
  /// meanwhile.
  bool is_endless = false;
};

/// Measures a GBNF grammar. Accepts any text; the engine decides whether it is valid. Source:
/// llama_grammar_parser in llama.cpp's src/llama-grammar.cpp.
[[nodiscard]] GrammarSize grammar_size(std::string_view text);

}  // namespace murmur::openai
