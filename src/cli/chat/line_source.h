#pragma once

#include <string>

namespace murmur::cli {

/// The next line of a user's input, or the event that came instead.
struct TypedLine {
  enum class Kind { Text, End, Interrupt } kind = Kind::Text;
  /// Without its line end. For an interrupt: the text typed until then, as far as it is known.
  std::string text;
};

/// A source of a conversation's lines.
class LineSource {
 public:
  virtual ~LineSource() = default;
  /// `goes_on` means that the line continues the previous one.
  [[nodiscard]] virtual TypedLine next(bool goes_on) = 0;
};

/// Returns the next line, joined with those that continue it: a backslash at the end of a line
/// stands for the line feed, and a line that begins with `"""` goes on until the next `"""`, as in
/// Ollama. An interrupt drops all of them.
[[nodiscard]] TypedLine next_input(LineSource& lines);

}  // namespace murmur::cli
