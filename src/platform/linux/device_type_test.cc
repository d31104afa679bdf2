#include "platform/linux/kernel_files.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "platform/files.h"

namespace murmur::platform {
namespace {

constexpr const char* kChassisFile = "/sys/class/dmi/id/chassis_type";
constexpr const char* kModelFile = "/sys/firmware/devicetree/base/model";
constexpr const char* kBatteryFile = "/sys/class/power_supply/BAT0/type";

ScratchFolder root_with(const std::map<std::string, std::string>& files) {
  ScratchFolder root = ScratchFolder::make().value();
  for (const auto& [path, text] : files) {
    const std::filesystem::path file = root.path() + path;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
  }
  return root;
}

std::string type_with(const std::map<std::string, std::string>& files) {
  return device_type_below(root_with(files).path());
}

TEST(Battery, ADeviceRunsOnItOnlyIfItsOwnDischargesWithoutTheMains) {
  const std::string folder = "/sys/class/power_supply/";
  const auto runs_on_it = [&](const char* status, const std::string& file, const char* text) {
    return runs_on_battery_below(
        root_with({{folder + "BAT0/status", status}, {folder + file, text}}).path());
  };
  EXPECT_TRUE(runs_on_it("Discharging\n", "AC/online", "0\n"));
  EXPECT_FALSE(runs_on_it("Discharging\n", "AC/online", "1\n"));
  EXPECT_FALSE(runs_on_it("Discharging\n", "BAT0/scope", "Device\n"));
  EXPECT_FALSE(runs_on_it("Not charging\n", "AC/online", "0\n"));
  EXPECT_FALSE(runs_on_battery_below(root_with({}).path()));
}

TEST(DeviceType, IsThatOfTheChassis) {
  EXPECT_EQ(type_with({{kChassisFile, "3\n"}}), "desktop");
  EXPECT_EQ(type_with({{kChassisFile, "10\n"}}), "laptop");
  EXPECT_EQ(type_with({{kChassisFile, "23\n"}}), "server");
  EXPECT_EQ(type_with({{kChassisFile, "30\n"}}), "tablet");
}

TEST(DeviceType, OfAnUnknownChassisIsALaptopOnlyWithABatteryOfItsOwn) {
  EXPECT_EQ(type_with({}), "");
  EXPECT_EQ(type_with({{kChassisFile, "2\n"}}), "");
  EXPECT_EQ(type_with({{kChassisFile, "2\n"}, {kBatteryFile, "Battery\n"}}), "laptop");
  EXPECT_EQ(
      type_with({{kBatteryFile, "Battery\n"}, {"/sys/class/power_supply/BAT0/scope", "Device\n"}}),
      "");
}

TEST(DeviceType, WithADeviceTreeIsABoardUnlessTheTreeSaysMore) {
  EXPECT_EQ(type_with({{kModelFile, "Raspberry Pi 5 Model B"}, {kChassisFile, "3\n"}}), "board");
  EXPECT_EQ(
      type_with({{kModelFile, "Pine64 PinePhone"},
                 {"/sys/firmware/devicetree/base/chassis-type", std::string("handset") + '\0'},
                 {kBatteryFile, "Battery\n"}}),
      "phone");
}

TEST(DeviceType, OfAGuestIsNotThatOfItsChassis) {
  EXPECT_EQ(type_with({{kChassisFile, "3\n"}, {"/proc/cpuinfo", "flags\t: avx hypervisor\n"}}),
            "virtual");
  EXPECT_EQ(type_with({{kChassisFile, "3\n"}, {"/sys/class/dmi/id/sys_vendor", "QEMU\n"}}),
            "virtual");
  EXPECT_EQ(type_with({{kChassisFile, "10\n"}, {"/.dockerenv", ""}}), "container");
  EXPECT_EQ(type_with({{"/run/systemd/container", "wsl\n"},
                       {"/proc/sys/kernel/osrelease", "6.6.87.2-microsoft-standard-WSL2\n"}}),
            "virtual");
}

}  // namespace
}  // namespace murmur::platform
