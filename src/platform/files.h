#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "platform/file.h"

namespace murmur {

/// Writes a file that only its owner may read (mode 0600), and replaces an older one. The file is
/// complete or absent, even after a power cut. The error names the path and the cause.
[[nodiscard]] Result<void> write_private_file(const std::string& path, std::string_view text);

/// Reads a secret like read_file(). Refuses a file that others may read too; the error says how to
/// fix that.
[[nodiscard]] Result<std::string> read_private_file(const std::string& path, std::size_t bytes_max);

/// Returns the whole content of a file. The error names the path, and says whether the file is
/// missing, is a folder, may not be read, or has more than `bytes_max` bytes.
[[nodiscard]] Result<std::string> read_file(const std::string& path, std::size_t bytes_max);

/// Creates a folder and its parents with mode 0700 if they are missing. The error names the path
/// and the cause.
[[nodiscard]] Result<void> make_private_folders(const std::string& path);

/// Locks a file that only one process may hold at a time. The lock ends when the object is
/// destroyed or its process ends, even if that is killed. Children do not inherit it.
class FileLock {
 public:
  /// Creates the file if necessary. Returns nothing if another process holds it. The error names
  /// the path and the cause.
  [[nodiscard]] static Result<std::optional<FileLock>> take(const std::string& path);

 private:
  explicit FileLock(platform::File file) : file_(std::move(file)) {}
  platform::File file_;
};

/// A temporary folder of this process that no other user can enter. The destructor deletes it with
/// its content. If the process is killed, the next one that makes such a folder deletes it.
class ScratchFolder {
 public:
  /// Makes it in `place`, or else among the system's temporary files. The error names the parent
  /// folder and the cause.
  [[nodiscard]] static Result<ScratchFolder> make(const std::string& place = {});
  ~ScratchFolder();
  ScratchFolder(ScratchFolder&& other) noexcept;
  ScratchFolder& operator=(ScratchFolder&& other) noexcept;

  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  ScratchFolder(std::string path, FileLock lock) : path_(std::move(path)), lock_(std::move(lock)) {}

  std::string path_;  // empty: moved from
  FileLock lock_;     // shows others that the folder is in use
};

}  // namespace murmur
