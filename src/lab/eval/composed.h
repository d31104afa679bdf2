#pragma once

#include <string>
#include <string_view>

namespace murmur::eval {

/// Returns a text in Unicode's normal form C. An accent that was saved as a character of its own
/// then compares equal to the accented letter. Returns broken UTF-8 unchanged.
[[nodiscard]] std::string composed(std::string_view text);

}  // namespace murmur::eval
