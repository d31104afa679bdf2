#include "engine/core_use.h"

#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <fstream>
#include <set>
#include <sstream>
#include <string>

#include "engine/device_facts.h"

namespace murmur::engine {
namespace {

Duration read_clock(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return std::chrono::seconds(time.tv_sec) + Duration(time.tv_nsec);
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

/// Two threads on one core compute no faster than one.
std::uint32_t count_without_siblings(const std::vector<std::size_t>& cores) {
  std::set<std::string> siblings;
  for (const std::size_t core : cores) {
    const std::string name = "cpu" + std::to_string(core);
    const std::string list =
        first_line("/sys/devices/system/cpu/" + name + "/topology/thread_siblings_list");
    siblings.insert(list.empty() ? name : list);
  }
  return static_cast<std::uint32_t>(siblings.size());
}

/// Returns "QUOTA PERIOD" of the control group in this folder. Version 1 has a file for each.
std::string quota_in(const std::string& folder) {
  const std::string quota = first_line(folder + "/cpu.max");
  if (!quota.empty()) { return quota; }
  return first_line(folder + "/cpu.cfs_quota_us") + " " + first_line(folder + "/cpu.cfs_period_us");
}

/// Returns the smallest quota of this process's control groups and of those above them.
std::uint32_t granted_here() {
  std::uint32_t granted = CPU_SETSIZE;
  for (const std::string& folder : control_group_folders("cpu")) {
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

std::optional<std::uint32_t> granted_cores(std::string_view cpu_max) {
  std::istringstream words{std::string(cpu_max)};
  std::int64_t quota = 0;
  std::int64_t period = 0;
  words >> quota >> period;  // "max" is not a number: no limit
  if (!words || quota <= 0 || period <= 0) { return std::nullopt; }
  return static_cast<std::uint32_t>(std::max<std::int64_t>(1, quota / period));
}

CoreUse::CoreUse()
    : allowed_(allowed_cores()),
      allowed_count_(std::max<std::uint32_t>(1, static_cast<std::uint32_t>(allowed_.size()))),
      stat_(::open("/proc/stat", O_RDONLY | O_CLOEXEC)) {
  const std::uint32_t allowed = std::max(1U, count_without_siblings(allowed_));
  cores_ = std::min(allowed, granted_here());
  spare_cores_ = allowed - cores_;
  // The sum over all cores is more exact than the values for each core.
  if (allowed_count_ == ::sysconf(_SC_NPROCESSORS_ONLN)) { allowed_.clear(); }
}

CoreUse::~CoreUse() {
  if (stat_ >= 0) { ::close(stat_); }
}

std::optional<CoreUse::Reading> CoreUse::read() const {
  std::string text(allowed_.empty() ? 256 : 256 * (allowed_.back() + 2), '\0');
  const ssize_t size = ::pread(stat_, text.data(), text.size(), 0);
  if (size <= 0) { return std::nullopt; }
  const auto idle =
      idle_time(std::string_view(text.data(), static_cast<std::size_t>(size)), allowed_);
  if (!idle) { return std::nullopt; }
  return Reading{read_clock(CLOCK_MONOTONIC), *idle, read_clock(CLOCK_PROCESS_CPUTIME_ID)};
}

std::optional<CoreUse::Observation> CoreUse::observe() {
  const std::optional<Reading> before = last_;
  last_ = read();
  if (!before || !last_ || last_->at <= before->at) { return std::nullopt; }
  const Duration elapsed = last_->at - before->at;
  const Duration idle = last_->idle - before->idle;
  const Duration own = last_->own - before->own;
  return Observation{elapsed, elapsed * allowed_count_ - idle - own};
}

namespace {

/// How long a core must be free before the engine uses it again.
constexpr Duration kMemory = std::chrono::milliseconds(500);
/// In cores: the kernel counts in ticks of 10 ms, so one observation is off by about this much.
constexpr double kNoise = 0.2;
/// Another thread pays off while other programs take less than this part of its share.
constexpr double kWorthwhile = 0.8;

}  // namespace

void ThreadPolicy::observe(Duration elapsed, Duration others) {
  const double now = to_seconds(others) / to_seconds(elapsed);
  // Give up a core at once, because until then every step takes many times as long.
  const bool rises = now > busy_ + kNoise;
  const double weight = rises ? 1 : std::min(1.0, to_seconds(elapsed) / to_seconds(kMemory));
  busy_ += weight * (now - busy_);
}

std::uint32_t ThreadPolicy::threads() const {
  std::uint32_t threads = cores_;
  // The part of the time in which others need the engine's cores if it has `count` threads. All its
  // threads wait then; one thread fewer costs 1/threads of the speed.
  const auto taken = [this](std::uint32_t count) { return busy_ - (spare_ + cores_ - count); };
  while (threads > 1 && taken(threads) * threads > kWorthwhile) { --threads; }
  return threads;
}

}  // namespace murmur::engine
