#pragma once

#include <string_view>

namespace murmur {

/// Returns the release and the sources that this program was built from, such as "0.2.0+g1a2b3c4".
/// Builds of different sources have different versions; README.md in this folder lists the forms.
[[nodiscard]] std::string_view build_version();

}  // namespace murmur
