// Stops llama.cpp's grammars where they would take all memory, and with it every other job of the
// engine.
#include <murmur_hooks.h>
#include <src/llama-grammar.h>

#include <array>
#include <cstdio>

#include "api/guards/request_bounds.h"
#include "hooks.h"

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

/// Refuses an endless grammar, which llama.cpp itself writes for some schemas, for example for
/// {"type": "integer", "minimum": 100000000000000000}.
bool allow_grammar(const char* text) { return !openai::grammar_size(text).is_endless; }

/// Adds a token to the text. If the grammar is too ambiguous, only the end of the text remains
/// possible. This does not cover llama.cpp's search for the tokens that fit: with a vocabulary that
/// has lines of 64 dashes, a grammar that is ambiguous for dashes still blocks the engine.
void accept_token(llama_grammar& grammar, llama_token token) {
  if (grammar.awaiting_trigger || stays_clear(grammar, token)) {
    return llama_grammar_accept_impl(grammar, token);
  }
  std::fputs("murmur engine: an answer ends because its grammar is too ambiguous\n", stderr);
  grammar.stacks.assign(1, {});
}

}  // namespace

void install_grammar_hooks() {
  hooks::allow_grammar.set(allow_grammar);
  hooks::accept_token.set(accept_token);
}

}  // namespace murmur
