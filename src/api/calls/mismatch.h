#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace murmur::calls {

enum class Rigour : std::uint8_t {
  Whole,
  /// Only bounds, lengths and patterns. A program answers a call that lacks an argument with an
  /// error, from which the model can go on, but it may well carry out one with a wrong amount.
  Limits,
};

/// Returns where and how a JSON text breaks its schema, such as `at /code, by "pattern"`. Returns
/// nothing if it fits, is no JSON, or cannot be checked within a bounded number of steps.
[[nodiscard]] std::optional<std::string> mismatch_of(std::string_view text, std::string_view schema,
                                                     Rigour rigour);

}  // namespace murmur::calls
