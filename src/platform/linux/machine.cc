#include "platform/machine.h"

#include <sched.h>

#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <fstream>
#include <memory>
#include <set>
#include <sstream>

#include "platform/core_choice.h"
#include "platform/file.h"
#include "platform/gpu_memory.h"
#include "platform/linux/kernel_files.h"

namespace murmur::platform {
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

/// Returns the folders of this process's control groups that may limit a resource ("cpu",
/// "memory"), and of the groups above them.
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

std::string first_line(const std::string& path) {
  std::ifstream file(path);
  std::string line;
  std::getline(file, line);
  return line;
}

std::vector<std::size_t> allowed_cores() {
  cpu_set_t set;
  CPU_ZERO(&set);
  std::vector<std::size_t> cores;
  if (::sched_getaffinity(0, sizeof(set), &set) != 0) { return cores; }
  for (std::size_t core = 0; core < CPU_SETSIZE; ++core) {
    if (CPU_ISSET(core, &set)) { cores.push_back(core); }
  }
  return cores;
}

/// Returns "QUOTA PERIOD" of the control group in this folder. Version 1 has a file for each.
std::string quota_in(const std::string& folder) {
  const std::string quota = first_line(folder + "/cpu.max");
  if (!quota.empty()) { return quota; }
  return first_line(folder + "/cpu.cfs_quota_us") + " " + first_line(folder + "/cpu.cfs_period_us");
}

/// Returns the smallest quota of this process's control groups and of those above them.
double granted_here() {
  double granted = CPU_SETSIZE;
  for (const std::string& folder : control_group_folders("cpu", "")) {
    granted = std::min(granted, granted_cores(quota_in(folder)).value_or(granted));
  }
  return granted;
}

}  // namespace

std::optional<Duration> idle_time(std::string_view proc_stat,
                                  const std::vector<std::size_t>& allowed) {
  std::istringstream lines{std::string(proc_stat)};
  const Duration tick = std::chrono::nanoseconds(std::chrono::seconds(1)) / ::sysconf(_SC_CLK_TCK);
  std::int64_t idle = 0;
  std::size_t found = 0;
  std::string line;
  while (std::getline(lines, line) && line.starts_with("cpu")) {
    std::istringstream words(line.substr(3));
    std::size_t core = 0;
    const bool sum_of_all = line.starts_with("cpu ");
    if (!sum_of_all) { words >> core; }
    const bool counts =
        allowed.empty() ? sum_of_all
                        : !sum_of_all && std::binary_search(allowed.begin(), allowed.end(), core);
    if (!counts) { continue; }
    std::array<std::int64_t, 5> ticks{};  // user, nice, system, idle, waiting for a disk
    for (std::int64_t& field : ticks) { words >> field; }
    if (!words) { return std::nullopt; }
    idle += ticks[3] + ticks[4];
    ++found;
  }
  if (found != std::max<std::size_t>(1, allowed.size())) { return std::nullopt; }
  return idle * tick;
}

std::optional<double> granted_cores(std::string_view cpu_max) {
  std::istringstream words{std::string(cpu_max)};
  std::int64_t quota = 0;
  std::int64_t period = 0;
  words >> quota >> period;  // "max" is not a number: no limit
  if (!words || quota <= 0 || period <= 0) { return std::nullopt; }
  return static_cast<double>(quota) / static_cast<double>(period);
}

std::optional<std::uint64_t> free_memory_below(const std::string& root) {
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

std::optional<std::uint64_t> total_memory_below(const std::string& root) {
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

std::optional<std::uint64_t> free_memory_bytes() { return free_memory_below(""); }
std::optional<std::uint64_t> total_memory_bytes() { return total_memory_below(""); }

std::uint64_t reserved_gpu_bytes(const std::string& address) {
  return number_after("/sys/bus/pci/devices/" + address + "/mem_info_vram_total").value_or(0);
}

Pages pages_of(const std::string& process) {
  Pages pages;
  std::ifstream("/proc/" + process + "/statm") >> pages.all >> pages.resident >> pages.of_files;
  const auto bytes = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  return {pages.all * bytes, pages.resident * bytes, pages.of_files * bytes};
}

std::uint64_t own_memory_of(int process) {
  const Pages pages = pages_of(std::to_string(process));
  return pages.resident - std::min(pages.resident, pages.of_files);
}

Cores cores_below(const std::string& root, const std::vector<std::size_t>& allowed, double quota) {
  std::set<std::string> whole;  // two threads on one core compute no faster than one
  std::vector<std::uint64_t> capacities;
  std::vector<std::uint64_t> clocks;
  for (const std::size_t core : allowed) {
    const std::string folder = root + "/sys/devices/system/cpu/cpu" + std::to_string(core);
    const std::string siblings = first_line(folder + "/topology/thread_siblings_list");
    if (!whole.insert(siblings.empty() ? folder : siblings).second) { continue; }
    // ARM's little cores differ most in capacity. On x86 that is often the same for all cores.
    capacities.push_back(number_after(folder + "/cpu_capacity").value_or(0));
    clocks.push_back(number_after(folder + "/cpufreq/cpuinfo_max_freq").value_or(0));
  }
  const std::uint32_t fast = std::min(cores_worth_using(capacities), cores_worth_using(clocks));
  Cores cores{.threads = std::max(1U, static_cast<std::uint32_t>(allowed.size())), .quota = quota};
  // With one thread more than the quota, the kernel stops all of them for a part of the time.
  cores.usable = std::clamp(static_cast<std::uint32_t>(quota), 1U, fast);
  cores.spare = std::max(1U, static_cast<std::uint32_t>(whole.size())) - cores.usable;
  return cores;
}

Cores own_cores() {
  std::vector<std::size_t> allowed = allowed_cores();
  Cores cores = cores_below("", allowed, granted_here());
  // The sum over all cores is more exact than the values for each core.
  if (cores.threads == ::sysconf(_SC_NPROCESSORS_ONLN)) { allowed.clear(); }
  const auto stat = std::make_shared<File>(File::open("/proc/stat", File::kRead));
  cores.times = [stat, allowed]() -> std::optional<Cores::Times> {
    std::string text(allowed.empty() ? 256 : 256 * (allowed.back() + 2), '\0');
    text.resize(static_cast<std::size_t>(std::max<std::int64_t>(stat->read_at(0, text), 0)));
    const std::optional<Duration> idle = idle_time(text, allowed);
    timespec own{};
    if (!idle || ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &own) != 0) { return std::nullopt; }
    return Cores::Times{*idle, std::chrono::seconds(own.tv_sec) + Duration(own.tv_nsec)};
  };
  return cores;
}

std::string processor_name() {
  std::ifstream file("/proc/cpuinfo");
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("model name")) { return line.substr(line.find(':') + 1); }
  }
  utsname system{};
  return ::uname(&system) == 0 ? static_cast<const char*>(system.machine) : "";
}

}  // namespace murmur::platform
