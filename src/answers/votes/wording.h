#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

// The words of a text in any script, and when two of them are the same word.
namespace murmur::moa {

/// Returns the words and numerals of a plain text. A dictionary splits scripts without spaces.
[[nodiscard]] std::vector<std::string_view> split_words(std::string_view text);

/// Returns a word with the simplified forms of its Chinese characters.
[[nodiscard]] std::string simplified(std::string_view word);

/// Returns the form in which a word is compared. It has no case, no Latin accents, no traditional
/// characters, no Cyrillic case ending, no Korean particle and no Arabic article.
[[nodiscard]] std::string word_key(std::string_view word);

/// Returns the word_key() of each word of a plain text.
[[nodiscard]] std::vector<std::string> word_keys(std::string_view text);

/// Returns whether some consecutive words spell a phrase, however the dictionary has split both.
/// Requires their word_keys().
[[nodiscard]] bool has_phrase(std::span<const std::string> words,
                              std::span<const std::string> phrase);

}  // namespace murmur::moa
