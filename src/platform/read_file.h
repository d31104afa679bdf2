#pragma once

#include <cstddef>
#include <string>

#include "base/result.h"

namespace murmur {

/// Returns the whole content of a file. The error names the path, and says whether the file is
/// missing, is a folder, may not be read, or has more than `bytes_max` bytes.
[[nodiscard]] Result<std::string> read_file(const std::string& path, std::size_t bytes_max);

}  // namespace murmur
