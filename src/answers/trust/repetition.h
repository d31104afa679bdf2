#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace murmur::moa {

/// Detects loops, which weak models fall into, while a text is written. The cost does not grow with
/// the length of the text.
class LoopWatch {
 public:
  void push(std::string_view piece);
  /// Returns whether the text ends with the same unit more than three times in a row, over at least
  /// 48 bytes. The unit needs a letter or a digit, so that a line of dashes or a table's border
  /// does not count. It also needs two different characters, so that a long number of zeros does
  /// not count.
  [[nodiscard]] bool repeats() const { return repeated_bytes_ > 0; }
  /// Returns whether the text has repeated itself for at least 256 bytes. An array of zeros or a
  /// row of empty cells also repeats itself, but ends earlier.
  [[nodiscard]] bool loops() const;
  /// Returns whether the text has repeated itself for at least 1,000 bytes: hardly anybody asks for
  /// that, and a model that does it seldom stops by itself.
  [[nodiscard]] bool is_endless() const;

 private:
  std::string tail_;
  std::size_t repeated_bytes_ = 0;
};

/// Returns `text` without the loop at its end, of which only the first round stays. Returns all of
/// `text` if there is no loop. Requires well-formed UTF-8.
[[nodiscard]] std::string_view without_loop(std::string_view text);

}  // namespace murmur::moa
