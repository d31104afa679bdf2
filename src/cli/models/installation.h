#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/result.h"

namespace murmur::cli {

/// Returns the file of this program.
[[nodiscard]] std::filesystem::path own_program();

/// Returns the *.gguf files in the models folder of a binary in `binary_folder`, sorted by name:
/// ../models for a build, or ../share/murmur-models for an installation. The error names both.
[[nodiscard]] Result<std::vector<std::string>> find_models(
    const std::filesystem::path& binary_folder);

}  // namespace murmur::cli
