#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace murmur {

/// Writes a file that only its owner may read (mode 0600), and replaces an older one. The file is
/// complete or absent, even after a power cut. The error names the path and the cause.
[[nodiscard]] Result<void> write_private_file(const std::string& path, std::string_view text);

/// Reads a secret like read_file(). Refuses a file that others may read too; the error says how to
/// fix that.
[[nodiscard]] Result<std::string> read_private_file(const std::string& path, std::size_t bytes_max);

}  // namespace murmur
