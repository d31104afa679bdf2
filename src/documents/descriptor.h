#pragma once

#include <unistd.h>

#include <array>
#include <cerrno>
#include <string_view>
#include <utility>

// Blocking input and output, for the child alone.
namespace murmur::extract {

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
