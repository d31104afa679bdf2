#pragma once

#include <string_view>

namespace murmur::extract {

/// The hidden command that a node starts for each file, with a hint's word as its argument.
inline constexpr std::string_view kChildCommand = "extract-document";

/// Limits this process, reads a file from standard input, and writes the packed document or refusal
/// to standard output. Returns the exit code, which is 0 for both.
[[nodiscard]] int run_child(std::string_view hint_word);

}  // namespace murmur::extract
