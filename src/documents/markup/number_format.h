#pragma once

#include <string>
#include <string_view>

// The number formats of workbooks (ECMA-376, part 1, section 18.8.31).
namespace murmur::extract {

/// Returns the code of a format that workbooks name only by a number. The dates among them follow
/// the reader's country, so they become ISO 8601 here.
[[nodiscard]] std::string_view built_in_format(unsigned id);

/// Returns a number as a cell with this format shows it, with a decimal point. A date counts its
/// days from 1900, or `from_1904`.
[[nodiscard]] std::string shown_number(double value, std::string_view format, bool from_1904);

/// Returns the same number as a cell of Source::values. A percentage is 7, not 0.07.
[[nodiscard]] std::string stored_value(double value, std::string_view format, bool from_1904);

}  // namespace murmur::extract
