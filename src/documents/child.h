#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <string_view>

#include "base/say.h"
#include "documents/extract.h"
#include "platform/file.h"

namespace murmur::extract {

/// The hidden command that a node starts for each file, with a hint's word as its argument.
inline constexpr std::string_view kChildCommand = "extract-document";

/// With this in place of a hint's word, the child reads files until its input ends. Each file
/// follows a line with its size, a space and its hint's word. Each answer follows a line with its
/// size.
inline constexpr std::string_view kSeries = "series";

/// Limits this process, reads a file from standard input, and writes the packed document or refusal
/// to standard output. Returns the exit code, which is 0 for both.
[[nodiscard]] int run_child(std::string_view hint_word);

/// The limits for reading one file. The one on memory holds for the child and for pdftotext, each.
inline constexpr std::size_t kMemoryBytesMax = 1U << 30U;
inline constexpr std::chrono::seconds kTimeMax{180};

[[nodiscard]] inline Error out_of_memory() {
  return too_large(say("over_memory", kMemoryBytesMax >> 20U));
}

/// Passes pieces to `take` until it returns false. It blocks, so only the child may use it.
/// Returns whether the end was reached.
bool read_all(int descriptor, const auto& take) {
  std::array<char, 65536> buffer{};
  while (true) {
    const std::int64_t got = platform::read_some(descriptor, buffer);
    if (got <= 0) { return got == 0; }
    if (!take(std::string_view(buffer.data(), static_cast<std::size_t>(got)))) { return false; }
  }
}

}  // namespace murmur::extract
