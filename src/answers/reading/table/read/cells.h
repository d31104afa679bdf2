#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

// Numbers and dates as people write them in the cells of a table.

namespace murmur::table {

/// A number with the signs around it: "$1,234.50", "1.234,50 €", "(12)", "7 %".
struct Amount {
  double value = 0;
  unsigned decimals = 0;
  std::string before;  ///< its currency or unit, with any space
  std::string after;
  bool is_duration = false;  ///< it is written like "7:30", and its value is in hours
};

inline constexpr double kUnread = std::numeric_limits<double>::quiet_NaN();

[[nodiscard]] Amount duration_of(double hours);
/// Returns "7:30", or "7:30:15" if it has seconds.
[[nodiscard]] std::string duration_text(double hours);

/// Returns -1 for a word by which banks mark a debit, 1 for a credit, else 0. Requires lower case.
[[nodiscard]] int sign_named(std::string_view word);
/// Returns whether a whole text is a currency's sign, common name, or code in ISO 4217.
[[nodiscard]] bool names_currency(std::string_view text);

/// Returns the number that is the whole cell. `mark` is '.' or ',' and begins the decimals.
[[nodiscard]] std::optional<Amount> amount_in(std::string_view cell, char mark);

/// Returns whether a text is empty, or like "$", "US$" or "EUR ", but not the "A" of a code.
[[nodiscard]] bool is_currency(std::string_view text);

/// A date is the number YYYYMMDD. A year or a day that is not written is 0.
using Date = std::uint32_t;

/// Returns the date that is the whole cell, but for a time after it. `is_day_first` decides only
/// among digits.
[[nodiscard]] std::optional<Date> date_in(std::string_view written, bool is_day_first);

/// Returns "2024-03-15", or "2024-03" and "03-15" if a part is missing.
[[nodiscard]] std::string iso_date(Date date);

/// Returns "1234.5": rounded to so many decimals, without zeros at their end.
[[nodiscard]] std::string plain_number(double value, unsigned decimals);

}  // namespace murmur::table
