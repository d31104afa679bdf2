#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace murmur::cli {

/// Rewrites what Murmur's files allow beyond TOML 1.0, so that toml++ reads it. Lines keep their
/// numbers.
///
/// A value that looks like a number becomes a text with the same characters, without underscores:
/// `.5`, `007`, `1.10` and `127.0.0.1` reach their flag as written. True and false may have
/// capitals. Comments and texts may have control characters. A table, a dotted key and a word
/// without quotes are errors that name the line.
[[nodiscard]] Result<std::string> to_strict_toml(std::string_view text);

}  // namespace murmur::cli
