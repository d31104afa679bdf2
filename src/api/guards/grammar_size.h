#pragma once

#include <cstdint>
#include <string_view>

namespace murmur::openai {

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
