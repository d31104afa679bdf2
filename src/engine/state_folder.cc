#include "engine/state_folder.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <random>
#include <vector>

#include "base/numbers.h"
#include "platform/files.h"

namespace murmur::engine {
namespace {

namespace fs = std::filesystem;

struct StateFile {
  fs::path path;
  std::uint64_t bytes = 0;
  std::chrono::seconds age{};
};

/// Returns the oldest first.
std::vector<StateFile> files_in(const std::string& folder) {
  std::vector<StateFile> files;
  std::error_code gone;  // other engines delete files and folders meanwhile
  for (const fs::directory_entry& part : fs::directory_iterator(folder, gone)) {
    for (const fs::directory_entry& it : fs::directory_iterator(part.path(), gone)) {
      if (it.path().extension() != kOwnState && it.path().extension() != kMembersState) {
        continue;
      }
      const std::uint64_t bytes = it.file_size(gone);
      const auto written = it.last_write_time(gone);
      if (gone) { continue; }
      const auto age = fs::file_time_type::clock::now() - written;
      files.push_back({it.path(), bytes, std::chrono::ceil<std::chrono::seconds>(age)});
    }
  }
  std::ranges::sort(files, std::greater(), &StateFile::age);
  return files;
}

constexpr std::string_view kErased = "erased-";
constexpr std::string_view kWritten = "written-";
/// An empty file in a node's own folder, which becomes the note of the next erasure.
constexpr const char* kSpareNote = "/spare";

bool make_empty_file(const std::string& path) {
  return bool(platform::File::open(path, platform::File::kWrite | platform::File::kCreate));
}

/// A full disk may refuse even an empty file, so this prefers to rename a node's spare one.
bool leave_note(const std::string& folder, const std::string& note) {
  std::error_code error;
  for (const fs::directory_entry& part : fs::directory_iterator(folder, error)) {
    const std::string spare = part.path().string() + kSpareNote;
    fs::last_write_time(spare, fs::file_time_type::clock::now(), error);
    fs::rename(spare, note, error);
    if (error) { continue; }
    make_empty_file(spare);
    return true;
  }
  return make_empty_file(note);
}

Result<void> remove_whole(const fs::path& path) {
  std::error_code error;
  fs::remove_all(path, error);
  if (error) { return Error{"cannot delete " + path.string() + ": " + error.message()}; }
  return {};
}

}  // namespace

bool keeps_chats(const std::string& folder) {
  return !folder.empty() && platform::status_of(folder + kKeptStates);
}

Result<void> keep_chats(const std::string& folder, bool keeps) {
  if (folder.empty()) { return Error{"this node has no data folder in which to keep chats"}; }
  return keeps ? make_private_folders(folder + kKeptStates) : remove_whole(folder + kKeptStates);
}

bool make_own_folder(const StatePlace& place) {
  if (!make_private_folders(place.scratch)) { return false; }
  make_empty_file(place.scratch + kSpareNote);
  return true;
}

bool take_from_budget(const StatePlace& place, std::uint64_t bytes, bool has_returned,
                      std::int64_t now_s) {
  constexpr std::uint64_t kUnitBytes = 64U << 10U;
  const std::string today = std::string(kWritten) + std::to_string(now_s / 86'400);
  std::error_code error;
  for (const fs::directory_entry& it : fs::directory_iterator(place.folder, error)) {
    const std::string name = it.path().filename().string();
    if (name.starts_with(kWritten) && name != today) { (void)remove_whole(it.path()); }
  }
  const std::string note = place.folder + '/' + today;
  make_empty_file(note);
  const std::uint64_t units = fs::file_size(note, error) + (bytes / kUnitBytes) + 1;
  const std::uint64_t budget = std::max(kDailyBytes, place.quota_bytes) / (has_returned ? 1 : 2);
  if (error || units > budget / kUnitBytes) { return false; }
  fs::resize_file(note, units, error);
  return !error;
}

Result<void> erase_states(const std::string& folder, Erasure erasure) {
  if (!platform::status_of(folder)) { return {}; }
  Result<void> removed;
  for (const StateFile& it : files_in(folder)) {
    const std::string stem = it.path.stem().string();
    const auto sources = prompt::Sources::from_text(stem.substr(stem.rfind('-') + 1));
    if (erasure && !sources.may_have(*erasure)) { continue; }
    if (const Result<void> one = remove_whole(it.path); !one) { removed = one; }
  }
  const std::string note = folder + '/' + std::string(kErased) +
                           (erasure ? std::to_string(*erasure) : "all") + '-' +
                           std::to_string(std::random_device()());
  if (!leave_note(folder, note)) {
    return Error{"cannot write to " + folder + ", so running models keep their chats in memory; " +
                 "restart Murmur to erase those"};
  }
  return removed;
}

std::map<std::string, Erasure> recent_erasures(const std::string& folder) {
  std::map<std::string, Erasure> erasures;
  std::error_code none;
  for (const fs::directory_entry& it : fs::directory_iterator(folder, none)) {
    const std::string name = it.path().filename().string();
    if (!name.starts_with(kErased)) { continue; }
    std::string_view what = std::string_view(name).substr(kErased.size());
    erasures[name] = take_leading<prompt::Source>(what);
  }
  return erasures;
}

void delete_old_states(const std::string& folder) {
  for (const StateFile& it : files_in(folder)) {
    // A clock that was set back must not make a file stay for years.
    if (std::chrono::abs(it.age) > std::chrono::days(30)) { (void)remove_whole(it.path); }
  }
  for (const auto& [name, erasure] : recent_erasures(folder)) {
    const fs::path note = fs::path(folder) / name;
    std::error_code gone;
    const auto written = fs::last_write_time(note, gone);
    if (!gone && written + std::chrono::minutes(10) < fs::file_time_type::clock::now()) {
      (void)remove_whole(note);
    }
  }
}

bool make_room_for_state(const StatePlace& place, std::uint64_t bytes, std::int64_t age_s) {
  constexpr std::uint64_t kReserveBytes = std::uint64_t{2} << 30U;
  const std::vector<StateFile> files = files_in(place.folder);
  std::uint64_t used = 0;
  for (const StateFile& it : files) { used += it.bytes; }
  std::error_code unknown;
  const std::uint64_t room = used + fs::space(place.folder, unknown).available;
  const std::uint64_t limit = std::min(place.quota_bytes, room - std::min(room, kReserveBytes));
  auto last = files.begin();
  for (; used + bytes > limit && last != files.end() && last->age.count() >= age_s; ++last) {
    used -= last->bytes;
  }
  if (unknown || used + bytes > limit) { return false; }
  return std::all_of(files.begin(), last,
                     [](const StateFile& it) { return remove_whole(it.path).has_value(); });
}

}  // namespace murmur::engine
