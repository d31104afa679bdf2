#pragma once

#include <optional>
#include <string>

#include "base/result.h"

namespace murmur {

/// Locks a file that only one process may hold at a time. The lock ends when the object is
/// destroyed or its process ends, even if that is killed. Children do not inherit it.
class FileLock {
 public:
  /// Creates the file if necessary. Returns nothing if another process holds it. The error names
  /// the path and the cause.
  [[nodiscard]] static Result<std::optional<FileLock>> take(const std::string& path);
  ~FileLock();
  FileLock(FileLock&& other) noexcept;
  FileLock& operator=(FileLock&& other) noexcept;

 private:
  explicit FileLock(int descriptor) : descriptor_(descriptor) {}
  int descriptor_;  // -1: moved from
};

}  // namespace murmur
