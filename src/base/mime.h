#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

// The pieces of MIME that forms, mail and data URLs share.

namespace murmur {

/// Returns a header's word in lower case, without the space around it.
[[nodiscard]] std::string header_token(std::string_view text);

/// Returns the text before the first `end`, and removes both from `rest`.
std::string_view take_before(std::string_view& rest, std::string_view end);

/// Returns the parameters of `type; name=value; ...` by their names in lower case.
[[nodiscard]] std::map<std::string, std::string> header_parameters(std::string_view rest);

/// Unlike from_base64(), it accepts what others' encoders write (line breaks, no padding, either
/// alphabet), and reads a large file in one pass.
[[nodiscard]] std::optional<std::string> from_loose_base64(std::string_view text);

}  // namespace murmur
