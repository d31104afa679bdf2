#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace murmur {

/// Returns two lower-case digits for each byte.
[[nodiscard]] std::string to_hex(std::string_view bytes);

/// Standard base64 with padding (RFC 4648, section 4).
[[nodiscard]] std::string to_base64(std::string_view bytes);
/// Returns the bytes, or nothing if to_base64() would not have written `text`. Spaces and line ends
/// are refused too.
[[nodiscard]] std::optional<std::string> from_base64(std::string_view text);

}  // namespace murmur
