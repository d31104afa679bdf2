#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace murmur::cli {

/// Splits a line into paths as a shell does: at spaces, except in quotes and after a backslash.
/// Replaces "~" as the first part of a path by `home`, unless that is empty. Fails for an open
/// quote.
[[nodiscard]] Result<std::vector<std::string>> split_paths(std::string_view line,
                                                           const std::string& home);

/// Returns the whole line as one path if such a file exists, and otherwise split_paths().
[[nodiscard]] Result<std::vector<std::string>> typed_paths(const std::string& line);

}  // namespace murmur::cli
