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
