#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/numbers.h"

namespace murmur {

inline constexpr unsigned kThreadsMax = 1024;

/// Parses the value of a flag into `into`. Returns what is wrong with it; empty if nothing is.
template <class Number>
[[nodiscard]] std::string take_number(std::string_view flag, std::string_view text,
                                      std::uint64_t lowest, std::uint64_t highest, Number& into) {
  const auto value = as_number_within(text, lowest, highest);
  if (!value) {
    return std::string(flag) + " must be " + std::to_string(lowest) + " to " +
           std::to_string(highest) + ", not \"" + std::string(text) + "\"";
  }
  into = static_cast<Number>(*value);
  return "";
}

}  // namespace murmur
