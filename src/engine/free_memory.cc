#include "engine/free_memory.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <sstream>
#include <string_view>

#include "engine/control_groups.h"

namespace murmur::engine {
namespace {

/// Returns the number after `key` in the first line of a file that begins with it.
std::optional<std::uint64_t> number_after(const std::string& path, std::string_view key = "") {
  std::ifstream file(path);
  std::string line;
  while (std::getline(file, line)) {
    if (!line.starts_with(key)) { continue; }
    std::istringstream rest(line.substr(key.size()));
    std::uint64_t number = 0;
    rest >> number;  // "max" is not a number: no limit
    return rest ? std::optional(number) : std::nullopt;
  }
  return std::nullopt;
}

/// The names by which a control group tells of one limit.
struct MemoryFiles {
  const char* limit;
  const char* usage;
  const char* stat_prefix;
};
constexpr std::array<MemoryFiles, 3> kMemoryFiles{
    {{"/memory.max", "/memory.current", ""},
     {"/memory.high", "/memory.current", ""},
     {"/memory.limit_in_bytes", "/memory.usage_in_bytes", "total_"}}};

std::optional<std::uint64_t> room_in_group(const std::string& folder, const MemoryFiles& files) {
  const auto limit = number_after(folder + files.limit);
  if (!limit) { return std::nullopt; }
  std::uint64_t used = number_after(folder + files.usage).value_or(0);
  for (const char* const cached : {"active_file ", "inactive_file "}) {
    const std::string key = std::string(files.stat_prefix) + cached;
    used -= std::min(used, number_after(folder + "/memory.stat", key).value_or(0));
  }
  return *limit - std::min(*limit, used);
}

}  // namespace

std::optional<std::uint64_t> free_memory_bytes(const std::string& root) {
  const auto kibibytes = number_after(root + "/proc/meminfo", "MemAvailable:");
  if (!kibibytes) { return std::nullopt; }
  std::uint64_t bytes = *kibibytes * 1024;
  for (const std::string& folder : control_group_folders("memory", root)) {
    for (const MemoryFiles& files : kMemoryFiles) {
      bytes = std::min(bytes, room_in_group(folder, files).value_or(bytes));
    }
  }
  return bytes;
}

std::optional<std::uint64_t> total_memory_bytes(const std::string& root) {
  const auto kibibytes = number_after(root + "/proc/meminfo", "MemTotal:");
  if (!kibibytes) { return std::nullopt; }
  std::uint64_t bytes = *kibibytes * 1024;
  for (const std::string& folder : control_group_folders("memory", root)) {
    for (const MemoryFiles& files : kMemoryFiles) {
      bytes = std::min(bytes, number_after(folder + files.limit).value_or(bytes));
    }
  }
  return bytes;
}

}  // namespace murmur::engine
