#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "platform/files.h"
#include "platform/linux/kernel_files.h"

namespace murmur::platform {
namespace {

constexpr std::string_view kStat =
    "cpu  400 0 100 700 60 0 5 0 0 0\n"
    "cpu0 300 0 50 300 20 0 5 0 0 0\n"
    "cpu1 100 0 50 400 40 0 0 0 0 0\n"
    "intr 12345\n";

TEST(IdleTime, IncludesWaitingForADisk) { EXPECT_EQ(idle_time(kStat, {}), 7600ms); }

TEST(IdleTime, CountsOnlyAllowedCores) { EXPECT_EQ(idle_time(kStat, {1}), 4400ms); }

TEST(IdleTime, IsUnknownIfTheKernelDoesNotProvideIt) {
  EXPECT_FALSE(idle_time("", {}));
  EXPECT_FALSE(idle_time("cpu  1 2 3\n", {}));
  EXPECT_FALSE(idle_time(kStat, {1, 2}));
}

TEST(GrantedCores, AreTheWholeCoresOfTheQuotaButAtLeastOne) {
  EXPECT_EQ(granted_cores("250000 100000"), 2.5);
  EXPECT_EQ(granted_cores("100000 100000"), 1.0);
  EXPECT_EQ(granted_cores("5000 100000"), 0.05);
}

TEST(GrantedCores, HaveNoLimitWithoutAQuota) {
  EXPECT_FALSE(granted_cores("max 100000"));
  EXPECT_FALSE(granted_cores("-1 100000"));  // version 1
  EXPECT_FALSE(granted_cores(""));
  EXPECT_FALSE(granted_cores("100000"));
}

/// Cores of one kind, with the numbers that Linux shows for them; 0: it has no such file.
struct CoreKind {
  std::size_t cores = 0;
  std::size_t threads_each = 1;
  int megahertz = 0;
  int capacity = 0;
};

// These layouts are written from public descriptions of the processors, and their capacities are
// approximate. None was recorded on a machine of ours.
Cores cores_of(const std::vector<CoreKind>& kinds, double quota = 1024) {
  const ScratchFolder root = *ScratchFolder::make();
  std::vector<std::size_t> threads;
  for (const CoreKind& kind : kinds) {
    const std::size_t start = threads.size();
    for (std::size_t i = 0; i < kind.cores * kind.threads_each; ++i) {
      threads.push_back(start + i);
      const std::string cpu =
          root.path() + "/sys/devices/system/cpu/cpu" + std::to_string(start + i);
      std::filesystem::create_directories(cpu + "/topology");
      std::filesystem::create_directories(cpu + "/cpufreq");
      const std::size_t first = start + i - (i % kind.threads_each);
      std::ofstream(cpu + "/topology/thread_siblings_list")
          << first << (kind.threads_each > 1 ? "-" + std::to_string(first + 1) : "") << "\n";
      if (kind.megahertz > 0) {
        std::ofstream(cpu + "/cpufreq/cpuinfo_max_freq") << kind.megahertz << "000\n";
      }
      if (kind.capacity > 0) { std::ofstream(cpu + "/cpu_capacity") << kind.capacity << "\n"; }
    }
  }
  return cores_below(root.path(), threads, quota);
}

TEST(UsableCores, IncludeIntelsEfficientCores) {
  EXPECT_EQ(cores_of({{2, 2, 4400}, {8, 1, 3300}}).usable, 10U) << "Core i5-1235U";
  EXPECT_EQ(cores_of({{8, 2, 5000}, {4, 1, 3800}}).usable, 12U) << "Core i7-12700K";
  EXPECT_EQ(cores_of({{4, 1, 4800, 1024}, {4, 1, 3700, 680}}).usable, 8U) << "Core Ultra 7 258V";
}

TEST(UsableCores, LeaveIntelsLowPowerCoresToOtherPrograms) {
  const Cores cores = cores_of({{6, 2, 4800, 1024}, {8, 1, 3800, 1024}, {2, 1, 2500, 1024}});
  EXPECT_EQ(cores.usable, 14U) << "Core Ultra 7 155H";
  EXPECT_EQ(cores.spare, 2U);
  EXPECT_EQ(cores.threads, 22U);
  EXPECT_EQ(cores_of({{2, 2, 4300}, {8, 1, 3600}, {2, 1, 2100}}).usable, 10U) << "Ultra 5 125U";
}

TEST(UsableCores, CountTwoThreadsOfACoreOnce) {
  EXPECT_EQ(cores_of({{8, 2, 4400}}).usable, 8U) << "Ryzen 7 5800H";
  EXPECT_EQ(cores_of({{4, 2, 5100}, {8, 2, 3300}}).usable, 12U) << "Ryzen AI 9 HX 370";
}

TEST(UsableCores, IncludeArmsLittleCoresOnlyWhereThatIsFaster) {
  EXPECT_EQ(cores_of({{4, 1, 1800, 400}, {4, 1, 2400, 1024}}).usable, 4U) << "RK3588";
  EXPECT_EQ(cores_of({{4, 1, 1416, 380}, {2, 1, 1800, 1024}}).usable, 6U) << "RK3399";
  EXPECT_EQ(cores_of({{4, 1, 2400, 1024}}).usable, 4U) << "Raspberry Pi 5";
}

TEST(UsableCores, AreAllIfTheKernelShowsNoSpeedsAndAtLeastOne) {
  EXPECT_EQ(cores_of({{6}}).usable, 6U);
  EXPECT_EQ(cores_of({}).usable, 1U);
  EXPECT_EQ(cores_of({}).spare, 0U);
}

TEST(UsableCores, StayWithinTheQuota) {
  const Cores cores = cores_of({{2, 2, 4400}, {8, 1, 3300}}, 2.5);
  EXPECT_EQ(cores.usable, 2U);
  EXPECT_EQ(cores.spare, 8U);
}

class FreeMemory : public ::testing::Test {
 protected:
  void write(const std::string& path, const std::string& text) {
    const std::filesystem::path file = root_.path() + path;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
  }
  std::optional<std::uint64_t> bytes() { return free_memory_below(root_.path()); }
  std::optional<std::uint64_t> total() { return total_memory_below(root_.path()); }

 private:
  ScratchFolder root_ = *ScratchFolder::make();
};

TEST_F(FreeMemory, IsWhatTheDeviceHasAvailable) {
  EXPECT_EQ(bytes(), std::nullopt);
  write("/proc/meminfo", "MemTotal: 900 kB\nMemFree: 10 kB\nMemAvailable:     500 kB\n");
  write("/proc/self/cgroup", "0::/\n");
  write("/sys/fs/cgroup/memory.max", "max\n");
  EXPECT_EQ(bytes(), 512'000U);
}

TEST_F(FreeMemory, StaysWithinTheLimitOfAGroupAboveAndCountsCachedFilesAsFree) {
  write("/proc/meminfo", "MemAvailable: 500 kB\n");
  write("/proc/self/cgroup", "0::/pod/node\n");
  write("/sys/fs/cgroup/pod/node/memory.max", "90000\n");
  write("/sys/fs/cgroup/pod/memory.max", "9000\n");
  write("/sys/fs/cgroup/pod/memory.current", "8000\n");
  write("/sys/fs/cgroup/pod/memory.stat", "anon 5000\ninactive_file 2000\nactive_file 1000\n");
  EXPECT_EQ(bytes(), 4000U);
}

TEST_F(FreeMemory, KnowsControlGroupsOfVersionOne) {
  write("/proc/meminfo", "MemAvailable: 500 kB\n");
  write("/proc/self/cgroup", "5:cpu,cpuacct:/other\n4:memory:/box\n");
  write("/sys/fs/cgroup/memory/box/memory.limit_in_bytes", "9000\n");
  write("/sys/fs/cgroup/memory/box/memory.usage_in_bytes", "9500\n");
  EXPECT_EQ(bytes(), 0U);
}

TEST_F(FreeMemory, TheTotalIsTheDevicesOrALowerLimit) {
  EXPECT_EQ(total(), std::nullopt);
  write("/proc/meminfo", "MemTotal: 900 kB\nMemAvailable: 500 kB\n");
  write("/proc/self/cgroup", "0::/box\n");
  write("/sys/fs/cgroup/box/memory.max", "5000000\n");
  EXPECT_EQ(total(), 921'600U);
  write("/sys/fs/cgroup/box/memory.max", "9000\n");
  write("/sys/fs/cgroup/box/memory.current", "8000\n");
  EXPECT_EQ(total(), 9000U);
}

}  // namespace
}  // namespace murmur::platform
