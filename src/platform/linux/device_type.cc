#include "platform/linux/kernel_files.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <string_view>

#include "base/text.h"
#include "platform/machine.h"
#include "platform/power.h"

namespace murmur::platform {
namespace {

constexpr const char* kFirmwareTable = "/sys/class/dmi/id/";
constexpr const char* kDeviceTree = "/sys/firmware/devicetree/base/";

/// A type, and its codes between spaces: the chassis types of SMBIOS (DSP0134, 7.4.1) and of the
/// Devicetree Specification (3.2).
struct Chassis {
  std::string_view type;
  std::string_view codes;
};
constexpr auto kChassis =
    std::to_array<Chassis>({{"desktop", " 3 4 5 6 7 13 15 16 24 35 36 desktop "},
                            {"laptop", " 8 9 10 14 31 32 laptop convertible "},
                            {"server", " 17 23 25 28 29 server "},
                            {"board", " 33 34 embedded "},
                            {"phone", " 11 handset "},
                            {"tablet", " 30 tablet "}});

/// Products whose processors need not say that they are virtual, as on ARM.
constexpr auto kHypervisors =
    std::to_array<std::string_view>({"QEMU", "KVM", "VMware", "VirtualBox", "Virtual Machine",
                                     "Parallels", "Apple Virtualization", "Google Compute Engine"});

/// Returns the beginning of a file of the kernel up to the first NUL; empty if there is no file.
std::string kernel_text(const std::filesystem::path& path) {
  constexpr std::streamsize kBytesMax = 8192;  // /proc/cpuinfo has its first flags within these
  std::string text(kBytesMax, '\0');
  std::ifstream(path, std::ios::binary).read(text.data(), kBytesMax);
  return std::string(trimmed(std::string_view(text).substr(0, text.find('\0'))));
}

bool has_path(const std::string& path) {
  std::error_code ignored;  // a path that may not be seen tells nothing
  return std::filesystem::exists(path, ignored);
}

bool is_container(const std::string& root) {
  // /run/systemd/container is also there in WSL, which is a virtual machine.
  const std::string manager = kernel_text(root + "/run/systemd/container");
  return has_path(root + "/.dockerenv") || has_path(root + "/run/.containerenv") ||
         has_path(root + "/run/secrets/kubernetes.io") || (!manager.empty() && manager != "wsl");
}

bool is_virtual(const std::string& root) {
  const std::string product = kernel_text(root + kFirmwareTable + "sys_vendor") + " " +
                              kernel_text(root + kFirmwareTable + "product_name");
  const auto is_named = [&](std::string_view it) { return product.find(it) != std::string::npos; };
  return std::ranges::any_of(kHypervisors, is_named) ||
         kernel_text(root + "/proc/cpuinfo").find(" hypervisor") != std::string::npos ||
         kernel_text(root + "/proc/sys/kernel/osrelease").find("microsoft") != std::string::npos ||
         kernel_text(root + kDeviceTree + "compatible") == "linux,dummy-virt";
}

/// Returns whether a file of some power supply has this text. Ignores those of mice and the like.
bool has_supply(const std::string& root, const char* file, std::string_view text) {
  std::error_code ec;
  for (std::filesystem::directory_iterator it(root + "/sys/class/power_supply", ec), end;
       !ec && it != end; it.increment(ec)) {
    if (kernel_text(it->path() / "scope") == "Device") { continue; }
    if (kernel_text(it->path() / file) == text) { return true; }
  }
  return false;
}

std::string type_of_chassis(const std::string& path) {
  const std::string code = " " + kernel_text(path) + " ";
  for (const Chassis& chassis : kChassis) {
    if (chassis.codes.find(code) != std::string_view::npos) { return std::string(chassis.type); }
  }
  return "";
}

}  // namespace

std::string device_type_below(const std::string& root) {
  if (is_container(root)) { return "container"; }
  if (is_virtual(root)) { return "virtual"; }
  if (has_path(root + "/system/bin/app_process")) { return "phone"; }  // Android
  // The device tree comes first: the boot loaders of boards make up a table that says "desktop".
  const bool has_tree = has_path(root + kDeviceTree + "model");
  std::string type = type_of_chassis(has_tree ? root + kDeviceTree + "chassis-type"
                                              : root + kFirmwareTable + "chassis_type");
  if (!type.empty()) { return type; }
  if (has_supply(root, "type", "Battery")) { return "laptop"; }
  return has_tree ? "board" : "";
}

std::string device_type() { return device_type_below(""); }

// Some batteries report "Discharging" on the mains, to stay below a limit of their charge.
bool runs_on_battery_below(const std::string& root) {
  return !has_supply(root, "online", "1") && has_supply(root, "status", "Discharging");
}

bool runs_on_battery() { return runs_on_battery_below(""); }

}  // namespace murmur::platform
