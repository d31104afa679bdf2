#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The reader of numbers in digits: where one ends, and what it means under each decimal mark. Signs
// and units are the callers' part.
namespace murmur::document {

/// Says when a space before three digits groups thousands.
enum class Spaces { Never, BeforeZeros, Always };

/// Returns the length of the digits and joints with which a text begins: "1,050.50", "2{,}349",
/// "1'200", but also "3.4.2026", which is no number.
[[nodiscard]] std::size_t figure_size(std::string_view text, Spaces spaces = Spaces::Always);
/// Returns all such figures, as views of the text.
[[nodiscard]] std::vector<std::string_view> figures_in(std::string_view text,
                                                       Spaces spaces = Spaces::Never);

/// A number without its sign, and the way in which it was written.
struct Figure {
  double value = 0;
  int decimals = 0;
  std::string plain = {};  ///< all of its digits, with a point and no grouping
  std::string point = {};
  std::string grouping = {};
  bool has_lakhs = false;  ///< it is grouped as in India: 12,34,567

  /// Writes another value in the same way.
  [[nodiscard]] std::string with(double other, int other_decimals) const;
};

/// Returns nothing unless all of the text is one number with this decimal mark, '.' or ','.
[[nodiscard]] std::optional<Figure> read_figure(std::string_view figure, char mark);
/// Tries the other mark if this one does not fit.
[[nodiscard]] std::optional<Figure> figure_preferring(std::string_view figure, char mark);

/// Returns "1200.5" for "01200.50". Requires digits with at most one point.
[[nodiscard]] std::string shortest_decimal(std::string plain);

}  // namespace murmur::document
