#pragma once

#include <llama.h>

#include <span>
#include <string>

#include "guesses.h"

namespace murmur::guessing {

/// Translates between a model's tokens and the pieces of any model.
class Vocabulary {
 public:
  explicit Vocabulary(const llama_model* model) : words_(llama_model_get_vocab(model)) {}

  [[nodiscard]] const llama_vocab* words() const { return words_; }
  [[nodiscard]] Piece piece_of(Token token) const;
  [[nodiscard]] Pieces pieces_of(std::span<const Token> tokens) const;
  /// Returns only valid tokens, whatever the pieces are.
  [[nodiscard]] Tokens tokens_of(std::span<const Piece> pieces) const;
  /// Returns the line in this model's tokens.
  [[nodiscard]] Line adopted(const Line& line) const;

 private:
  [[nodiscard]] Tokens tokens_within(const std::string& text) const;

  const llama_vocab* words_;
};

}  // namespace murmur::guessing
