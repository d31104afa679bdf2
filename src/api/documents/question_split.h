#pragma once

#include <string>
#include <string_view>

namespace murmur::openai {

/// A long message as a question and the text that it is about.
struct QuestionSplit {
  std::string question;  ///< empty: the message seems to have none
  /// The message without the question, with all its line breaks. A piece that may as well belong to
  /// the text stays in both.
  std::string text;
};

/// Finds the question at the start or the end of a message, or at both. It knows no words, only
/// signs that languages share: question marks, colons, empty lines and shortness. Requires UTF-8.
[[nodiscard]] QuestionSplit split_question(std::string_view message);

}  // namespace murmur::openai
