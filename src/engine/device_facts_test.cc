#include "engine/device_facts.h"

#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <filesystem>
#include <fstream>

#include "platform/files.h"

namespace murmur::engine {
namespace {

Result<split::Speeds> speeds_from_script(const std::string& script) {
  const ScratchFolder folder = ScratchFolder::make().value();
  const std::string program = folder.path() + "/engine";
  std::ofstream(program) << "#!/bin/sh\n" << script;
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  boost::asio::io_context io;
  auto speeds = boost::asio::co_spawn(io, measure_speeds(io.get_executor(), program, 3),
                                      boost::asio::use_future);
  io.run();
  return speeds.get();
}

TEST(DeviceSpeed, ReadsOneSpeedForEachTypeAndIgnoresOtherLines) {
  const auto speeds = speeds_from_script("echo warning; echo 12 $4000 q4_K; echo 8 0 q8_0");
  ASSERT_TRUE(speeds.has_value());
  EXPECT_EQ(*speeds, (split::Speeds{{12, 3000}}));
}

TEST(DeviceSpeed, AnEngineThatFailsIsAnErrorWithItsLastLine) {
  const auto speeds = speeds_from_script("echo 12 5 q4_K; echo no memory; exit 1");
  ASSERT_FALSE(speeds.has_value());
  EXPECT_EQ(speeds.error().message.text(),
            "cannot measure this device's speed: the engine ended with exit code 1: no memory");
}

class FreeMemory : public ::testing::Test {
 protected:
  void write(const std::string& path, const std::string& text) {
    const std::filesystem::path file = root_.path() + path;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
  }
  std::optional<std::uint64_t> bytes() { return free_memory_bytes(root_.path()); }
  std::optional<std::uint64_t> total() { return total_memory_bytes(root_.path()); }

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
}  // namespace murmur::engine
