#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace murmur::cli {

/// Makes formulas readable in a terminal: models write them in LaTeX, between \( and \) or \[ and
/// \]. The text comes in pieces; a formula is held back until it is complete. Text in backquotes
/// stays as it is.
class FormulaText {
 public:
  /// Returns what can be shown by now.
  [[nodiscard]] std::string add(std::string_view text);
  /// Returns the beginning of a formula that has no end, as it is.
  [[nodiscard]] std::string finish();

 private:
  void take(char c, std::string& out);

  std::string held_;        // a backslash, or the formula so far with its first delimiter
  std::size_t quotes_ = 0;  // the backquotes that came last, in a row
  std::size_t fence_ = 0;   // the backquotes that began the present code; 0 outside code
};

/// Returns a formula without its delimiters as plain text: "\frac{1}{2} \times 4" as "1/2 × 4".
/// Commands that it does not know stay, with their braces.
[[nodiscard]] std::string plain_formula(std::string_view latex);

}  // namespace murmur::cli
