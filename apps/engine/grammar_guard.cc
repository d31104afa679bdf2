// Stops llama.cpp's grammars where they would take all memory, and with it every other job of the
// engine. The program is linked so that llama.cpp's calls of two of its own functions arrive here.
#include <src/llama-grammar.h>

#include <array>
#include <cstdio>

#include "api/guards/grammar_size.h"

// The linker's names: llama.cpp's own functions (real), and those that its callers reach (wrap).
#define MURMUR_GRAMMAR "_Z23llama_grammar_init_implPK11llama_vocabPKcS3_bPS3_mPKim"
#define MURMUR_ACCEPT "_Z25llama_grammar_accept_implR13llama_grammari"
llama_grammar* real_grammar(const llama_vocab* vocab, const char* text, const char* root, bool lazy,
                            const char** patterns, std::size_t patterns_size,
                            const llama_token* tokens,
                            std::size_t tokens_size) __asm__("__real_" MURMUR_GRAMMAR);
llama_grammar* wrap_grammar(const llama_vocab* vocab, const char* text, const char* root, bool lazy,
                            const char** patterns, std::size_t patterns_size,
                            const llama_token* tokens,
                            std::size_t tokens_size) __asm__("__wrap_" MURMUR_GRAMMAR);
void real_accept(llama_grammar& grammar, llama_token token) __asm__("__real_" MURMUR_ACCEPT);
void wrap_accept(llama_grammar& grammar, llama_token token) __asm__("__wrap_" MURMUR_ACCEPT);

namespace murmur {
namespace {

/// Returns whether few enough continuations are possible after each character of the token. With an
/// ambiguous grammar each one can multiply them, and some tokens have 64 characters.
bool stays_clear(llama_grammar& grammar, llama_token token) {
  constexpr std::size_t kStacksMax = 2'000;  // an enum of a schema has up to 1,000
  const llama_grammar_stacks before = grammar.stacks;
  std::array<char, 256> text{};
  const int size = llama_token_to_piece(grammar.vocab, token, text.data(),
                                        static_cast<int>(text.size()), 0, /*special=*/true);
  bool is_clear = true;
  for (int i = 0; i < size && is_clear; ++i) {
    const auto byte = static_cast<unsigned char>(text[static_cast<std::size_t>(i)]);
    if (byte >= 0x80U) { break; }  // no token repeats such a character often
    llama_grammar_accept(&grammar, byte);
    is_clear = grammar.stacks.size() <= kStacksMax;
  }
  grammar.stacks = before;
  return is_clear;
}

}  // namespace
}  // namespace murmur

/// Parses a grammar. Refuses an endless one, which llama.cpp itself writes for some schemas, for
/// example for {"type": "integer", "minimum": 100000000000000000}.
llama_grammar* wrap_grammar(const llama_vocab* vocab, const char* text, const char* root, bool lazy,
                            const char** patterns, std::size_t patterns_size,
                            const llama_token* tokens, std::size_t tokens_size) {
  if (murmur::openai::grammar_size(text).is_endless) { return nullptr; }
  return real_grammar(vocab, text, root, lazy, patterns, patterns_size, tokens, tokens_size);
}

/// Adds a token to the text. If the grammar is too ambiguous, only the end of the text remains
/// possible. This does not cover llama.cpp's search for the tokens that fit: with a vocabulary that
/// has lines of 64 dashes, a grammar that is ambiguous for dashes still blocks the engine.
void wrap_accept(llama_grammar& grammar, llama_token token) {
  if (grammar.awaiting_trigger || murmur::stays_clear(grammar, token)) {
    return real_accept(grammar, token);
  }
  std::fputs("murmur engine: an answer ends because its grammar is too ambiguous\n", stderr);
  grammar.stacks.assign(1, {});
}
