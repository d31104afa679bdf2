#pragma once

#include <string>

#include "base/result.h"

namespace murmur {

/// Creates a folder and its parents with mode 0700 if they are missing. The error names the path
/// and the cause.
[[nodiscard]] Result<void> make_private_folders(const std::string& path);

}  // namespace murmur
