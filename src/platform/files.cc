#include "platform/files.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/mime.h"

namespace murmur {
namespace {

constexpr mode_t kOwnerOnly = S_IRUSR | S_IWUSR;

/// Closes the descriptor in its destructor.
class FileDescriptor {
 public:
  explicit FileDescriptor(int descriptor) : descriptor_(descriptor) {}
  ~FileDescriptor() {
    if (is_open()) { ::close(descriptor_); }
  }
  FileDescriptor(const FileDescriptor&) = delete;
  FileDescriptor& operator=(const FileDescriptor&) = delete;

  [[nodiscard]] bool is_open() const { return descriptor_ >= 0; }
  [[nodiscard]] bool write_all(std::string_view text) const {
    while (!text.empty()) {
      const ssize_t written = ::write(descriptor_, text.data(), text.size());
      if (written < 0 && errno != EINTR) { return false; }
      if (written > 0) { text.remove_prefix(static_cast<std::size_t>(written)); }
    }
    return true;
  }
  [[nodiscard]] bool sync() const { return ::fsync(descriptor_) == 0; }

 private:
  int descriptor_;
};

Error cannot_write(const std::string& path) {
  return Error{"cannot write " + path + ": " + std::strerror(errno)};
}

/// Syncing the folder makes sure that the rename itself is on disk.
void sync_folder_of(const std::string& path) {
  const std::string folder = std::filesystem::path(path).parent_path();
  const FileDescriptor opened(::open(folder.empty() ? "." : folder.c_str(), O_RDONLY | O_CLOEXEC));
  if (opened.is_open()) { (void)opened.sync(); }
}

}  // namespace

Result<void> write_private_file(const std::string& path, std::string_view text) {
  const std::string scratch = path + ".new";
  ::unlink(scratch.c_str());  // left by an interrupted attempt
  {
    const FileDescriptor file(
        ::open(scratch.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, kOwnerOnly));
    if (!file.is_open()) { return cannot_write(path); }
    if (!file.write_all(text) || !file.sync()) {
      const Error error = cannot_write(path);
      ::unlink(scratch.c_str());
      return error;
    }
  }
  if (std::rename(scratch.c_str(), path.c_str()) != 0) {
    const Error error = cannot_write(path);
    ::unlink(scratch.c_str());
    return error;
  }
  sync_folder_of(path);
  return {};
}

Result<std::string> read_private_file(const std::string& path, std::size_t bytes_max) {
  struct stat status {};
  if (::stat(path.c_str(), &status) == 0 && (status.st_mode & (S_IRWXG | S_IRWXO)) != 0) {
    return Error{path + " is secret, but other users can read it; run chmod 600 " + path};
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
  if (const Result<void> above = make_folders(path.parent_path()); !above) { return above; }
  if (::mkdir(path.c_str(), S_IRWXU) != 0 && errno != EEXIST) {
    return Error{"cannot create the folder " + path.string() + ": " + std::strerror(errno)};
  }
  if (!fs::is_directory(path, ec)) { return Error{path.string() + " is not a folder"}; }
  return {};
}

}  // namespace

bool is_on_path(const std::string& program) {
  const char* const path = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe): never changed
  for (std::string_view rest = path == nullptr ? "/usr/bin" : path; !rest.empty();) {
    const std::string file = std::string(take_before(rest, ":")).append("/").append(program);
    if (::access(file.c_str(), X_OK) == 0) { return true; }
  }
  return false;
}

Result<void> make_private_folders(const std::string& path) { return make_folders(path); }

Result<std::optional<FileLock>> FileLock::take(const std::string& path) {
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (descriptor < 0) { return Error{"cannot write " + path + ": " + std::strerror(errno)}; }
  FileLock lock(descriptor);
  if (::flock(descriptor, LOCK_EX | LOCK_NB) == 0) { return std::optional(std::move(lock)); }
  if (errno == EWOULDBLOCK) { return std::optional<FileLock>(); }
  return Error{"cannot lock " + path + ": " + std::strerror(errno)};
}

FileLock::~FileLock() {
  if (descriptor_ >= 0) { ::close(descriptor_); }
}

FileLock::FileLock(FileLock&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)) {}

FileLock& FileLock::operator=(FileLock&& other) noexcept {
  std::swap(descriptor_, other.descriptor_);
  return *this;
}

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
