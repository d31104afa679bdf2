#include "platform/scratch_folder.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

namespace murmur {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kPattern = "murmur-XXXXXX";
constexpr std::string_view kPrefix = kPattern.substr(0, kPattern.find('X'));

std::string lock_in(const fs::path& folder) { return folder / "lock"; }

/// Returns whether this is such a folder of this user, whose process was killed.
bool is_left_over(const fs::path& folder) {
  const std::string name = folder.filename();
  struct stat found {};
  if (name.size() != kPattern.size() || !name.starts_with(kPrefix) ||
      ::lstat(folder.c_str(), &found) != 0 || !S_ISDIR(found.st_mode) ||
      found.st_uid != ::geteuid() || ::access(lock_in(folder).c_str(), F_OK) != 0) {
    return false;
  }
  const auto lock = FileLock::take(lock_in(folder));
  return lock && *lock;
}

void remove_left_over(const fs::path& parent) {
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(parent, ignored)) {
    if (is_left_over(entry.path())) { fs::remove_all(entry.path(), ignored); }
  }
}

}  // namespace

Result<ScratchFolder> ScratchFolder::make() {
  const fs::path parent = fs::temp_directory_path();
  remove_left_over(parent);
  std::string path = parent / kPattern;
  if (::mkdtemp(path.data()) == nullptr) {
    return Error{"cannot make a folder in " + parent.string() + ": " + std::strerror(errno)};
  }
  // The file gets its name only when it is locked, or another process may take it for a left-over.
  const std::string unnamed = path + "/new";
  auto lock = FileLock::take(unnamed);
  if (!lock) { return lock.error(); }
  if (!*lock) { return Error{path + " is in use by another program"}; }
  if (std::rename(unnamed.c_str(), lock_in(path).c_str()) != 0) {
    return Error{"cannot write in " + path + ": " + std::strerror(errno)};
  }
  return ScratchFolder(std::move(path), std::move(**lock));
}

ScratchFolder::~ScratchFolder() {
  std::error_code ignored;
  if (!path_.empty()) { fs::remove_all(path_, ignored); }
}
ScratchFolder::ScratchFolder(ScratchFolder&& other) noexcept
    : path_(std::exchange(other.path_, {})),
      lock_(std::move(other.lock_)) {}
ScratchFolder& ScratchFolder::operator=(ScratchFolder&& other) noexcept {
  std::swap(path_, other.path_);
  std::swap(lock_, other.lock_);
  return *this;
}

}  // namespace murmur
