#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace murmur::batch {

struct NormalJson {
  /// Equal for values that differ only in white space, the order of members, escapes, the notation
  /// of numbers, or the case and spacing of strings that are not names.
  std::string form;
  std::size_t string_bytes_max = 0;  ///< of its longest string
};

/// Returns nothing if the text is not one JSON value, or is nested more than 32 levels deep.
[[nodiscard]] std::optional<NormalJson> normal_json(std::string_view text);

}  // namespace murmur::batch
