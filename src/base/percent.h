#pragma once

#include <string>
#include <string_view>

namespace murmur {

/// Replaces each "%" that has two hex digits behind it by that byte. Any other "%" stays.
[[nodiscard]] std::string percent_decoded(std::string_view text);

}  // namespace murmur
