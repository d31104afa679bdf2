#include "engine/device_facts.h"

#include <algorithm>
#include <array>
#include <boost/asio/steady_timer.hpp>
#include <fstream>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>

#include "engine/child_process.h"
#include "net/asio.h"

namespace murmur::engine {
namespace asio = boost::asio;
namespace {

constexpr Duration kSpeedMeasuringMax = std::chrono::minutes(1);

/// Takes a line such as "12 21500000000 q4_K", and ignores all others.
void take_speed(const std::string& line, split::Speeds& into) {
  std::istringstream words(line);
  split::WeightType type = 0;
  double bytes_per_s = 0;
  if (words >> type >> bytes_per_s && bytes_per_s > 0) { into[type] = bytes_per_s; }
}

}  // namespace

asio::awaitable<Result<split::Speeds>> measure_speeds(asio::any_io_executor executor,
                                                      std::string program, std::uint32_t threads) {
  split::Speeds speeds;
  std::optional<ChildExit> exit;
  asio::steady_timer ended(executor, kSpeedMeasuringMax);
  const auto child = ChildProcess::start(
      executor,
      {.program = std::move(program),
       .arguments = {"engine", "--measure-speed", "--threads", std::to_string(threads)}},
      {.on_line = [&](const std::string& line) { take_speed(line, speeds); },
       .on_exit =
           [&](const ChildExit& how) {
             exit = how;
             ended.cancel();
           }});
  if (!child) { co_return child.error(); }
  co_await ended.async_wait(net::kNoThrow);
  const std::string failure = "cannot measure this device's speed: the engine ";
  if (!exit) { co_return Error{failure + "did not finish within a minute"}; }
  if (exit->by_signal || exit->number != 0 || speeds.empty()) {
    const auto& lines = (*child)->last_lines();
    co_return Error{failure + "ended with " + to_string(*exit) +
                    (lines.empty() ? "" : ": " + lines.back())};
  }
  co_return speeds;
}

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

namespace {

constexpr std::string_view kGroupsMount = "/sys/fs/cgroup";

/// Returns the folder of the control group that a line of /proc/self/cgroup names: "0::/GROUP" in
/// version 2, "4:cpu,cpuacct:/GROUP" in version 1. Empty if that group lacks the controller.
std::string group_folder(const std::string& line, const std::string& controller) {
  const std::size_t path = line.find(":/") + 1;
  const std::size_t controllers = line.find(':') + 1;
  if (path == 0) { return ""; }
  const std::string mount(kGroupsMount);
  if (controllers == path - 1) { return mount + line.substr(path); }
  const std::string names = "," + line.substr(controllers, path - 1 - controllers) + ",";
  const bool has_it = names.find("," + controller + ",") != std::string::npos;
  return has_it ? mount + "/" + controller + line.substr(path) : "";
}

}  // namespace

std::vector<std::string> control_group_folders(std::string_view controller,
                                               const std::string& root) {
  std::vector<std::string> folders;
  std::ifstream groups(root + "/proc/self/cgroup");
  std::string line;
  while (std::getline(groups, line)) {
    std::string folder = group_folder(line, std::string(controller));
    while (folder.starts_with(kGroupsMount)) {
      folders.push_back(root + folder);
      folder.resize(folder.rfind('/'));
    }
  }
  return folders;
}

}  // namespace murmur::engine
