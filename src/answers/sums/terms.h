#pragma once
// Reads arithmetic as models write it: in plain text or LaTeX, with units and either decimal mark.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace murmur::sums {

struct Term {
  /// A Symbol is mathematics that is not read here, such as a variable or a root.
  enum class Kind : std::uint8_t { Number, Sign, Open, Close, Equals, Word, Symbol, Stop, Line };

  Kind kind = Kind::Stop;
  std::string_view text = {};  ///< within the text that was read; of a number, its figure
  char sign = 0;  ///< one of + - * / ^; '-' for a negative number; '~' for "about equal"
  bool is_percent = false;
  std::string_view currency = {};
  std::vector<std::string_view> unit = {};  ///< the words after a number
};

using Terms = std::span<const Term>;

[[nodiscard]] std::vector<Term> terms_of(std::string_view text);

/// Returns the calculation with which `before` ends. It is empty if there is none, or if it may be
/// a part of a larger one.
[[nodiscard]] Terms calculation_in(Terms before);

/// Returns the value of such a calculation, given those of its numbers in their order.
[[nodiscard]] double value_of(Terms calculation, std::span<const double> numbers);

}  // namespace murmur::sums
