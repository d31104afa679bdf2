#pragma once

#include <span>

#include "answers/language/numbers.h"
#include "answers/sums/terms.h"

// The ways in which an equation can be right although it is false as it is written.
namespace murmur::sums {

/// Returns whether a figure is a fair rounding. Whole things are rounded up or down, and long
/// decimals may be cut off. If it `is_rough`, the zeros at its end do not count.
[[nodiscard]] bool is_fair(const document::Figure& figure, double value, bool is_rough);

[[nodiscard]] bool multiplies(Terms calculation);

/// Returns whether its numbers may be of different kinds, or the parts of a date or a range.
[[nodiscard]] bool may_be_no_arithmetic(Terms calculation, const Term& equals, const Term& result);

/// Returns whether the result follows from other brackets, one other sign or simple factor, another
/// number system, a rounding, or a step that is not written. `numbers` are those of the
/// calculation, and `others` those around it.
[[nodiscard]] bool has_fair_reading(Terms calculation, std::span<const double> numbers,
                                    const document::Figure& result, std::span<const double> others);

}  // namespace murmur::sums
