#include "vocabulary.h"

#include <common.h>

#include <algorithm>
#include <exception>

namespace murmur::guessing {

Piece Vocabulary::piece_of(Token token) const {
  return {token, common_token_to_piece(words_, token, true).substr(0, kPieceBytesMax)};
}

Pieces Vocabulary::pieces_of(std::span<const Token> tokens) const {
  Pieces pieces;
  for (const Token token : tokens) { pieces.push_back(piece_of(token)); }
  return pieces;
}

/// Tokenizers put a space before a whole text, or join the line feeds at its end.
Tokens Vocabulary::tokens_within(const std::string& text) const {
  const Tokens line_feed = common_tokenize(words_, "\n", false);
  const bool adds_space = text_of(pieces_of(line_feed)) != "\n";
  const bool ends_line = text.ends_with('\n');
  Tokens tokens = common_tokenize(words_, (adds_space ? "\n" : "") + text + (ends_line ? "A" : ""),
                                  false, true);
  if (ends_line && !tokens.empty()) { tokens.pop_back(); }
  if (adds_space) { tokens.erase(tokens.begin(), std::ranges::mismatch(tokens, line_feed).in1); }
  return tokens;
}

Tokens Vocabulary::tokens_of(std::span<const Piece> pieces) const {
  Tokens tokens;
  for (const Piece& it : pieces) {
    const bool is_own = it.token >= 0 && it.token < llama_vocab_n_tokens(words_) &&
                        piece_of(it.token).text == it.text;
    if (!is_own) { break; }
    tokens.push_back(it.token);
  }
  try {
    return tokens.size() == pieces.size() ? tokens : tokens_within(text_of(pieces));
  } catch (const std::exception&) { return {}; }  // for some bytes that are no characters
}

Line Vocabulary::adopted(const Line& line) const {
  Pieces pieces;
  for (const Guess& guess : line) { pieces.push_back(guess.piece); }
  Line own;
  std::size_t own_bytes = 0;
  std::size_t their_bytes = 0;
  auto theirs = line.begin();
  for (const Token token : tokens_of(pieces)) {
    Guess& guess = own.emplace_back(Guess{piece_of(token), 1});
    for (own_bytes += guess.piece.text.size(); their_bytes < own_bytes && theirs != line.end();
         ++theirs) {
      their_bytes += theirs->piece.text.size();
      guess.chance *= theirs->chance;
    }
  }
  return own;
}

}  // namespace murmur::guessing
