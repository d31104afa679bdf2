#include "platform/files.h"

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <random>
#include <string_view>
#include <system_error>
#include <utility>

namespace murmur {
namespace {

using platform::File;

Error cannot_write(const std::string& path) {
  const auto kind = errno == ENOSPC ? Error::Kind::Busy : Error::Kind::Failed;
  return Error{"cannot write " + path + ": " + std::strerror(errno), kind};
}

}  // namespace

Result<void> write_private_file(const std::string& path, std::string_view text) {
  const std::string scratch = path + ".new";
  platform::remove_file(scratch);  // left by an interrupted attempt
  const auto is_written = [&] {
    const File file = File::open(scratch, File::kWrite | File::kNew);
    return file && file.write(text) && file.sync();
  };
  if (!is_written() || !platform::replace_file(scratch, path)) {
    const Error error = cannot_write(path);
    platform::remove_file(scratch);
    return error;
  }
  const std::string folder = std::filesystem::path(path).parent_path().string();
  platform::sync_folder(folder.empty() ? "." : folder);
  return {};
}

Result<std::string> read_private_file(const std::string& path, std::size_t bytes_max) {
  if (const auto status = platform::status_of(path); status && !status->is_private) {
    return Error{path + " is secret, but other users can read it; run " +
                 platform::command_for_privacy(path, false)};
  }
  return read_file(path, bytes_max);
}

namespace {

constexpr std::size_t kChunkBytes = 64U << 10U;

}  // namespace

Result<std::string> read_file(const std::string& path, std::size_t bytes_max) {
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored)) { return Error{path + ": is a folder"}; }
  std::ifstream in(path, std::ios::binary);
  if (!in) { return Error{path + ": cannot be read: " + std::generic_category().message(errno)}; }
  std::string text;
  std::string chunk(kChunkBytes, '\0');
  while (in && text.size() <= bytes_max) {
    in.read(chunk.data(), static_cast<std::streamsize>(chunk.size()));
    text.append(chunk, 0, static_cast<std::size_t>(in.gcount()));
  }
  if (in.bad()) { return Error{path + ": cannot be read completely"}; }
  if (text.size() > bytes_max) {
    return Error{path + ": is over the limit of " + std::to_string(bytes_max) + " bytes"};
  }
  return Result<std::string>(boost::system::in_place_value, std::move(text));
}

namespace {

namespace fs = std::filesystem;

Result<void> make_folders(const fs::path& path) {
  std::error_code ec;
  if (path.empty() || fs::is_directory(path, ec)) { return {}; }
  if (!path.has_relative_path()) { return Error{"there is no drive " + path.string()}; }
  if (const Result<void> above = make_folders(path.parent_path()); !above) { return above; }
  if (!platform::make_folder(path.string()) && errno != EEXIST) {
    return Error{"cannot create the folder " + path.string() + ": " + std::strerror(errno)};
  }
  if (!fs::is_directory(path, ec)) { return Error{path.string() + " is not a folder"}; }
  return {};
}

}  // namespace

Result<void> make_private_folders(const std::string& path) { return make_folders(path); }

Result<std::optional<FileLock>> FileLock::take(const std::string& path) {
  File file = File::open(path, File::kRead | File::kWrite | File::kCreate);
  if (!file) { return cannot_write(path); }
  if (file.try_lock()) { return std::optional(FileLock(std::move(file))); }
  if (errno == EWOULDBLOCK) { return std::optional<FileLock>(); }
  return Error{"cannot lock " + path + ": " + std::strerror(errno)};
}

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kPattern = "murmur-XXXXXX";
constexpr std::string_view kPrefix = kPattern.substr(0, kPattern.find('X'));

std::string lock_in(const fs::path& folder) { return (folder / "lock").string(); }

/// Returns whether this is such a folder of this user, whose process was killed.
bool is_left_over(const fs::path& folder) {
  const std::string name = folder.filename().string();
  std::error_code ignored;
  if (name.size() != kPattern.size() || !name.starts_with(kPrefix) ||
      !fs::is_directory(fs::symlink_status(folder, ignored)) ||
      !platform::status_of(folder.string()).value_or(platform::FileStatus()).is_own ||
      !fs::exists(lock_in(folder), ignored)) {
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

Result<ScratchFolder> ScratchFolder::make(const std::string& place) {
  std::error_code missing;
  const fs::path parent = place.empty() ? fs::temp_directory_path(missing) : fs::path(place);
  if (missing) { return Error{"there is no folder for temporary files; check TMPDIR"}; }
  remove_left_over(parent);
  std::string path;
  do {
    std::array<char, kPattern.size() - kPrefix.size() + 1> digits{};
    (void)std::snprintf(digits.data(), digits.size(), "%06x", std::random_device()() >> 8U);
    path = (parent / kPrefix).string() + digits.data();
    errno = 0;
  } while (!platform::make_folder(path) && errno == EEXIST);
  if (errno != 0) {
    return Error{"cannot make a folder in " + parent.string() + ": " + std::strerror(errno)};
  }
  // The file gets its name only when it is locked, or another process may take it for a left-over.
  const std::string unnamed = path + "/new";
  auto lock = FileLock::take(unnamed);
  if (!lock) { return lock.error(); }
  if (!*lock) { return Error{path + " is in use by another program"}; }
  if (!platform::replace_file(unnamed, lock_in(path))) {
    return Error{"cannot write in " + path + ": " + std::strerror(errno)};
  }
  return ScratchFolder(std::move(path), std::move(**lock));
}

ScratchFolder::~ScratchFolder() {
  std::error_code ignored;
  if (path_.empty()) { return; }
  { const FileLock released = std::move(lock_); }  // Windows keeps the folder of an open file
  fs::remove_all(path_, ignored);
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
