#pragma once

#include <string>
#include <string_view>

namespace murmur::cli {

/// Returns JSON with the same value that cannot control a terminal. JSON allows C1 controls and
/// marks that change the text's direction in its strings; here they are escaped as \uXXXX. Broken
/// UTF-8 becomes U+FFFD.
[[nodiscard]] std::string printable_json(std::string_view json);

}  // namespace murmur::cli
