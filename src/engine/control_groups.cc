#include "engine/control_groups.h"

#include <fstream>

namespace murmur::engine {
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
