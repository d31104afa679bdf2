#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace murmur::engine {

/// The cores that this process may use, and how busy other programs keep them. Linux.
class CoreUse {
 public:
  CoreUse();
  ~CoreUse();
  CoreUse(const CoreUse&) = delete;
  CoreUse& operator=(const CoreUse&) = delete;

  /// Returns the number of these cores, at least 1. Affinity and the quota of control groups limit
  /// it.
  [[nodiscard]] std::uint32_t cores() const { return cores_; }
  /// Returns how many cores more this process may run on, but not at the same time: a quota limits
  /// the sum.
  [[nodiscard]] std::uint32_t spare_cores() const { return spare_cores_; }

  struct Observation {
    Duration elapsed;
    Duration others;  ///< core time of other programs during that time
  };
  /// Returns the use since the last call; nothing at the first call, or if the kernel does not
  /// provide it. Costs some 20 microseconds.
  [[nodiscard]] std::optional<Observation> observe();

 private:
  struct Reading {
    Duration at;    ///< on the monotonic clock
    Duration idle;  ///< summed over the cores
    Duration own;   ///< core time of this process
  };
  [[nodiscard]] std::optional<Reading> read() const;

  std::vector<std::size_t> allowed_;  // empty: all cores of the device
  std::uint32_t allowed_count_ = 1;
  std::uint32_t cores_ = 1;
  std::uint32_t spare_cores_ = 0;
  int stat_ = -1;  // /proc/stat, which stays open
  std::optional<Reading> last_;
};

/// Returns the summed idle time of the cores since the device started, from the text of /proc/stat.
/// `allowed` lists the cores that count; empty: all. Waiting for a disk counts as idle.
[[nodiscard]] std::optional<Duration> idle_time(std::string_view proc_stat,
                                                const std::vector<std::size_t>& allowed);

/// Returns the whole cores that a control group grants, at least 1, from cpu.max ("250000 100000"
/// is 2.5); nothing if there is no limit. With one thread more than the quota, the kernel stops all
/// of them for a part of the time.
[[nodiscard]] std::optional<std::uint32_t> granted_cores(std::string_view cpu_max);

/// Decides how many cores the engine uses, depending on how busy other programs keep them. ggml's
/// threads wait for each other after every operation, so one thread without a core stops all of
/// them. Therefore the engine avoids busy cores.
class ThreadPolicy {
 public:
  /// `cores` is the number of cores that the engine may use at a time, at least 1. Other programs
  /// can use `spare` more without taking its time.
  explicit ThreadPolicy(std::uint32_t cores, std::uint32_t spare = 0)
      : cores_(cores),
        spare_(spare) {}

  /// Reports that other programs used cores for `others` in total during the last `elapsed`, which
  /// must be above zero.
  void observe(Duration elapsed, Duration others);

  /// Returns how many threads are the fastest now, at least 1. Returns all cores before the first
  /// observation.
  [[nodiscard]] std::uint32_t threads() const;

 private:
  std::uint32_t cores_;
  std::uint32_t spare_;
  double busy_ = 0;  // cores that other programs keep busy
};

}  // namespace murmur::engine
