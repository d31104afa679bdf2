#pragma once

#include <string>

#include "base/result.h"
#include "platform/file_lock.h"

namespace murmur {

/// A temporary folder of this process that no other user can enter. The destructor deletes it with
/// its content. If the process is killed, the next one that makes such a folder deletes it.
class ScratchFolder {
 public:
  /// The error names the parent folder and the cause.
  [[nodiscard]] static Result<ScratchFolder> make();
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
