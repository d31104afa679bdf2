#pragma once

#include <string>

#include "base/result.h"

namespace murmur::daemon {

/// Returns 16 hex digits that are equal for equal model files: from the SHA-256 of the file's size
/// and its first and last 8 MiB. Reading all of a large model would take longer than loading it.
[[nodiscard]] Result<std::string> model_hash(const std::string& path);

}  // namespace murmur::daemon
