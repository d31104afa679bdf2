#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace murmur::cli {

/// An open file that may be too large for memory, and is read several times. Errors name it.
class LargeFile {
 public:
  /// Returns an empty file without a name, which ends with this object or its process.
  [[nodiscard]] static Result<LargeFile> temporary();
  /// Opens a file, or standard input for "-". Copies one that cannot be read twice, such as a pipe,
  /// but stops soon after `bytes_max`.
  [[nodiscard]] static Result<LargeFile> open(const std::string& path, std::size_t bytes_max);
  ~LargeFile();
  LargeFile(LargeFile&& other) noexcept;
  LargeFile& operator=(LargeFile&& other) noexcept;

  [[nodiscard]] std::size_t size() const { return size_; }
  /// Returns the next piece at an offset below size(), which is never empty.
  [[nodiscard]] Result<std::string> piece_at(std::size_t offset) const;
  [[nodiscard]] Result<void> each_piece(const std::function<void(std::string_view)>& take) const;
  /// Passes each line with its line feed, if it has one.
  [[nodiscard]] Result<void> each_line(const std::function<void(std::string_view)>& take) const;

  /// Requires a temporary file.
  [[nodiscard]] Result<void> append(std::string_view bytes);
  /// Requires a temporary file. The next append() overwrites its content.
  void clear() { size_ = 0; }
  /// Replaces the content of the file at `path` by this one's.
  [[nodiscard]] Result<void> copy_to(const std::string& path) const;

 private:
  LargeFile(int descriptor, std::string name) : descriptor_(descriptor), name_(std::move(name)) {}
  [[nodiscard]] Result<LargeFile> temporary_copy(std::size_t bytes_max) const;
  [[nodiscard]] Result<void> write(std::string_view bytes) const;
  /// Returns the error for `errno`; `verb` is "read" or "written".
  [[nodiscard]] Error cannot_be(const char* verb) const;

  int descriptor_;  // -1: none
  std::string name_;
  std::size_t size_ = 0;
};

}  // namespace murmur::cli
