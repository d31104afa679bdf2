#pragma once

#include <llama.h>

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace murmur {

/// The texts that a model's tokenizer reads as control tokens, such as "<|im_end|>". In a template
/// they separate messages. In a message they must be ordinary words, or its author could end the
/// message and begin another one in somebody else's name.
class ControlTokens {
 public:
  explicit ControlTokens(const llama_vocab* vocab);

  /// Marks each such text in `text` as ordinary words, with a character that has no other meaning.
  /// If `text` already contains that character, it is replaced.
  [[nodiscard]] std::string marked(std::string_view text) const;
  [[nodiscard]] static bool has_marks(std::string_view text);
  /// Tokenizes a rendered template: marked texts become the tokens of their words. Without marks,
  /// returns the same tokens as llama.cpp.
  [[nodiscard]] std::vector<llama_token> tokenize(std::string_view text, bool add_special) const;

 private:
  struct Found {
    llama_token token = LLAMA_TOKEN_NULL;
    std::size_t size = 0;  ///< in bytes; 0: not found
  };
  /// Returns the longest one at the start of `text`.
  [[nodiscard]] Found at_start_of(std::string_view text) const;
  void add_words(std::string words, bool add_special, std::vector<llama_token>& tokens) const;

  const llama_vocab* vocab_;
  std::string first_bytes_;
  std::map<std::size_t, std::unordered_map<std::string, llama_token>, std::greater<>> by_size_;
};

}  // namespace murmur
