#include "lend/weight_cache.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <system_error>
#include <utility>
#include <vector>

#include "base/hex.h"
#include "net/crypto/sha256.h"
#include "platform/private_folder.h"

namespace murmur::lend {
namespace fs = std::filesystem;
namespace {

constexpr std::uint64_t kFilePartBytes = 256U << 10U;
/// The kernel keeps at most so much of a file in memory. More would be a second copy of the layers.
constexpr std::uint64_t kPagesBytesMax = 8U << 20U;
/// The cache leaves so much of the disk to other programs.
constexpr std::uint64_t kDiskReserveBytes = 256U << 20U;
constexpr const char* kUnfinished = "unfinished";

std::string file_of(const WeightsName& name) {
  return to_hex({name.sha256.data(), name.sha256.size()});
}

bool is_hash(const std::string& file) {
  return file.size() == 2 * crypto::Sha256::kBytes &&
         file.find_first_not_of("0123456789abcdef") == std::string::npos;
}

void drop_pages(int file) {
  constexpr unsigned kWriteAndWait =
      SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  ::sync_file_range(file, 0, 0, kWriteAndWait);
  ::posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
}

enum class Copied { Whole, Stopped, Damaged };

/// Copies the weights, one end of which is `file`, and checks their hash.
Copied copy_checked(const WeightsName& name, int file, const WeightCache::Source& source,
                    const WeightCache::Sink& sink) {
  crypto::Sha256 hash;
  std::string part;
  for (std::uint64_t done = 0; done < name.size;) {
    part.resize(std::min(kFilePartBytes, name.size - done));
    if (!source(part)) { return Copied::Damaged; }
    if (!sink(part)) { return Copied::Stopped; }
    hash.add(part);
    done += part.size();
    if (done % kPagesBytesMax == 0 || done == name.size) { drop_pages(file); }
  }
  return to_hex(hash.finish()) == file_of(name) ? Copied::Whole : Copied::Damaged;
}

}  // namespace

WeightCache::WeightCache(fs::path folder, std::uint64_t quota_bytes)
    : folder_(std::move(folder)),
      quota_bytes_(quota_bytes) {
  if (!make_private_folders(folder_.string())) { return; }
  lock_ = ::open(folder_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (may_write()) { (void)make_room(0); }
}

WeightCache::~WeightCache() {
  if (lock_ >= 0) { ::close(lock_); }
}

/// Tries again at each call, because the keeper of the previous lease may still be finishing.
bool WeightCache::may_write() {
  if (has_lock_) { return true; }
  has_lock_ = ::flock(lock_, LOCK_EX | LOCK_NB) == 0;
  if (!has_lock_) { return false; }
  std::error_code error;
  fs::remove(folder_ / kUnfinished, error);
  for (fs::directory_iterator next(folder_, error), end; !error && next != end;
       next.increment(error)) {
    const std::string file = next->path().filename().string();
    std::error_code unreadable;
    const Entry entry{.bytes = next->file_size(unreadable)};
    if (unreadable || !is_hash(file)) { continue; }
    entries_.try_emplace(file, entry).first->second.used_at = next->last_write_time(unreadable);
  }
  return true;
}

bool WeightCache::make_room(std::uint64_t bytes) {
  if (bytes > quota_bytes_) { return false; }
  std::uint64_t total = 0;
  std::uint64_t in_use = 0;
  std::vector<std::pair<fs::file_time_type, std::string>> idle;
  for (const auto& [file, entry] : entries_) {
    total += entry.bytes;
    if (entry.is_in_use) {
      in_use += entry.bytes;
    } else {
      idle.emplace_back(entry.used_at, file);
    }
  }
  std::error_code error;
  const std::uint64_t free = fs::space(folder_, error).available;
  if (error) { return false; }
  const std::uint64_t limit =
      std::min(quota_bytes_, total + free - std::min(free, kDiskReserveBytes));
  if (in_use + bytes > limit) { return false; }
  std::sort(idle.begin(), idle.end());
  for (const auto& [used_at, file] : idle) {
    if (total + bytes <= limit) { break; }
    total -= entries_.at(file).bytes;
    remove(file);
  }
  return true;
}

void WeightCache::mark_in_use(const std::string& file, std::uint64_t bytes) {
  const auto now = fs::file_time_type::clock::now();
  std::error_code read_only;
  fs::last_write_time(folder_ / file, now, read_only);
  entries_[file] = {.bytes = bytes, .used_at = now, .is_in_use = true};
}

void WeightCache::remove(const std::string& file) {
  std::error_code read_only;
  fs::remove(folder_ / file, read_only);
  entries_.erase(file);
}

bool WeightCache::load(const WeightsName& name, const Sink& sink) {
  const std::string file = file_of(name);
  const int opened = ::open((folder_ / file).c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  if (opened < 0) { return false; }
  const auto read_part = [opened](std::span<char> part) {
    return ::read(opened, part.data(), part.size()) == static_cast<ssize_t>(part.size());
  };
  struct stat status {};
  const bool has_size =
      ::fstat(opened, &status) == 0 && static_cast<std::uint64_t>(status.st_size) == name.size;
  const Copied copied = has_size ? copy_checked(name, opened, read_part, sink) : Copied::Damaged;
  ::close(opened);
  if (copied == Copied::Damaged) { remove(file); }
  if (copied == Copied::Whole) { mark_in_use(file, name.size); }
  return copied == Copied::Whole;
}

bool WeightCache::store(const WeightsName& name, const Source& source) {
  if (name.size < kCachedBytesMin || !may_write() || !make_room(name.size)) { return false; }
  const fs::path unfinished = folder_ / kUnfinished;
  const int opened = ::open(unfinished.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (opened < 0) { return false; }
  const auto write_part = [opened](std::string_view part) {
    return ::write(opened, part.data(), part.size()) == static_cast<ssize_t>(part.size());
  };
  const Copied copied = copy_checked(name, opened, source, write_part);
  // No fsync(): load() notices a file that a power cut has damaged.
  const std::string file = file_of(name);
  if (::close(opened) != 0 || copied != Copied::Whole ||
      ::rename(unfinished.c_str(), (folder_ / file).c_str()) != 0) {
    ::unlink(unfinished.c_str());
    return false;
  }
  mark_in_use(file, name.size);
  return true;
}

}  // namespace murmur::lend
