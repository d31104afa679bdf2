#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace murmur::platform {

/// Finds a command that npm has installed on Windows, as a file NAME.cmd in an absolute folder of
/// `search_path`. Returns the program that the file starts and any script for it; else nothing.
/// The file itself must not be run, because cmd.exe would take `&` in an argument for a command.
[[nodiscard]] std::vector<std::string> find_npm_command(const std::string& name,
                                                        std::string_view search_path);

}  // namespace murmur::platform
