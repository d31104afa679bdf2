#include "cli/batch/large_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

namespace murmur::cli {
namespace {

constexpr std::size_t kFilePieceBytes = 64U << 10U;

}  // namespace

Result<LargeFile> LargeFile::temporary() {
  std::error_code error;
  std::string folder = std::filesystem::temp_directory_path(error);
  if (error) { folder = "/tmp"; }
  std::string path = folder + "/murmur-batch-XXXXXX";
  LargeFile file(-1, "a temporary file in " + folder + " (TMPDIR chooses the folder)");
  file.descriptor_ = ::mkostemp(path.data(), O_CLOEXEC);
  if (file.descriptor_ < 0) { return file.cannot_be("written"); }
  ::unlink(path.c_str());
  return file;
}

Result<LargeFile> LargeFile::open(const std::string& path, std::size_t bytes_max) {
  const bool is_piped = path == "-";
  LargeFile file(-1, is_piped ? "standard input" : path);
  file.descriptor_ = is_piped ? ::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)
                              : ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  struct stat status {};
  if (file.descriptor_ < 0 || ::fstat(file.descriptor_, &status) != 0) {
    return file.cannot_be("read");
  }
  if (is_piped || !S_ISREG(status.st_mode)) { return file.temporary_copy(bytes_max); }
  file.size_ = static_cast<std::size_t>(status.st_size);
  return file;
}

Result<LargeFile> LargeFile::temporary_copy(std::size_t bytes_max) const {
  Result<LargeFile> copy = temporary();
  std::string piece(kFilePieceBytes, '\0');
  while (copy && copy->size() <= bytes_max) {
    const ssize_t got = ::read(descriptor_, piece.data(), piece.size());
    if (got == 0) { break; }
    if (got < 0 && errno == EINTR) { continue; }
    if (got < 0) { return cannot_be("read"); }
    const Result<void> added = copy->append({piece.data(), static_cast<std::size_t>(got)});
    if (!added) { return added.error(); }
  }
  return copy;
}

LargeFile::~LargeFile() {
  if (descriptor_ >= 0) { ::close(descriptor_); }
}

LargeFile::LargeFile(LargeFile&& other) noexcept
    : descriptor_(std::exchange(other.descriptor_, -1)),
      name_(std::move(other.name_)),
      size_(other.size_) {}

LargeFile& LargeFile::operator=(LargeFile&& other) noexcept {
  std::swap(descriptor_, other.descriptor_);
  name_ = std::move(other.name_);
  size_ = other.size_;
  return *this;
}

Error LargeFile::cannot_be(const char* verb) const {
  const std::string cause = std::generic_category().message(errno);
  return Error{name_ + ": cannot be " + verb + ": " + cause};
}

Result<std::string> LargeFile::piece_at(std::size_t offset) const {
  std::string piece(std::min(kFilePieceBytes, size_ - offset), '\0');
  const ssize_t got = ::pread(descriptor_, piece.data(), piece.size(), static_cast<off_t>(offset));
  if (got < 0) { return cannot_be("read"); }
  if (got == 0) { return Error{name_ + ": changed while it was read; try again"}; }
  piece.resize(static_cast<std::size_t>(got));
  return {boost::system::in_place_value, std::move(piece)};
}

Result<void> LargeFile::each_piece(const std::function<void(std::string_view)>& take) const {
  for (std::size_t offset = 0; offset < size_;) {
    const Result<std::string> piece = piece_at(offset);
    if (!piece) { return piece.error(); }
    take(*piece);
    offset += piece->size();
  }
  return {};
}

Result<void> LargeFile::each_line(const std::function<void(std::string_view)>& take) const {
  std::string line;
  Result<void> read = each_piece([&](std::string_view piece) {
    for (std::size_t end = 0; (end = piece.find('\n')) != std::string_view::npos;) {
      take(line.append(piece.substr(0, end + 1)));
      line.clear();
      piece.remove_prefix(end + 1);
    }
    line += piece;
  });
  if (read && !line.empty()) { take(line); }
  return read;
}

Result<void> LargeFile::write(std::string_view bytes) const {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor_, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) { return cannot_be("written"); }
    if (written > 0) { bytes.remove_prefix(static_cast<std::size_t>(written)); }
  }
  return {};
}

Result<void> LargeFile::append(std::string_view bytes) {
  if (::lseek(descriptor_, static_cast<off_t>(size_), SEEK_SET) < 0) {
    return cannot_be("written");
  }
  Result<void> written = write(bytes);
  if (written) { size_ += bytes.size(); }
  return written;
}

Result<void> LargeFile::copy_to(const std::string& path) const {
  constexpr mode_t kAsUmaskAllows = 0666;
  LargeFile copy(-1, path);
  copy.descriptor_ = ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, kAsUmaskAllows);
  if (copy.descriptor_ < 0) { return copy.cannot_be("written"); }
  Result<void> written;
  const Result<void> read = each_piece([&](std::string_view piece) {
    if (written) { written = copy.write(piece); }
  });
  return read ? written : read;
}

}  // namespace murmur::cli
