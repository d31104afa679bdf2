#pragma once

#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <string_view>
#include <utility>

#include "base/say.h"
#include "documents/extract.h"

namespace murmur::extract {

/// The hidden command that a node starts for each file, with a hint's word as its argument.
inline constexpr std::string_view kChildCommand = "extract-document";

/// Limits this process, reads a file from standard input, and writes the packed document or refusal
/// to standard output. Returns the exit code, which is 0 for both.
[[nodiscard]] int run_child(std::string_view hint_word);

/// The limits for reading one file. The one on memory holds for the child and for pdftotext, each.
inline constexpr std::size_t kMemoryBytesMax = 1U << 30U;
inline constexpr std::chrono::seconds kTimeMax{180};

[[nodiscard]] inline Error out_of_memory() {
  return too_large(say("over_memory", kMemoryBytesMax >> 20U));
}

// The rest is blocking input and output, which only the child may use.

/// Closes a file descriptor at the end of its scope.
class Descriptor {
 public:
  explicit Descriptor(int number) : number_(number) {}
  ~Descriptor() { close(); }
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;

  [[nodiscard]] int number() const { return number_; }
  void close() {
    if (number_ >= 0) { ::close(std::exchange(number_, -1)); }
  }

 private:
  int number_;
};

[[nodiscard]] inline bool write_all(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) { return false; }
    if (written > 0) { bytes.remove_prefix(static_cast<std::size_t>(written)); }
  }
  return true;
}

/// Passes pieces to `take` until it returns false. Returns whether the end was reached.
bool read_all(int descriptor, const auto& take) {
  std::array<char, 65536> buffer{};
  while (true) {
    const ssize_t got = ::read(descriptor, buffer.data(), buffer.size());
    if (got < 0 && errno == EINTR) { continue; }
    if (got <= 0) { return got == 0; }
    if (!take(std::string_view(buffer.data(), static_cast<std::size_t>(got)))) { return false; }
  }
}

}  // namespace murmur::extract
