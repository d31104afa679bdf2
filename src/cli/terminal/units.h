#pragma once

#include <cstdint>
#include <string>

#include "base/time.h"

namespace murmur::cli {

// Figures for people, with at most three digits.

[[nodiscard]] std::string seconds_text(
    Duration duration);  ///< "12 ms", "0.84 s", "3 min 5 s", "3 days 3 h"
[[nodiscard]] std::string round_trip_text(Duration duration);  ///< "0.42 ms", "12 ms", "1.20 s"
[[nodiscard]] std::string bytes_text(
    std::uint64_t bytes);                           ///< "870 B", "5.2 kB", "1.3 MB", "1.12 GB"
[[nodiscard]] std::string rate_text(double per_s);  ///< "93", "8.4"; "-" for zero

/// Returns the value with this many digits after the decimal point.
[[nodiscard]] std::string decimal(double value, int digits);
/// Returns "1 part" or "2 parts". Requires a noun whose plural adds an s.
[[nodiscard]] std::string counted(std::uint64_t count, const std::string& noun);

/// Returns a time in whole seconds, because an estimate is no more exact.
[[nodiscard]] std::string rough_time_text(double seconds);

}  // namespace murmur::cli
