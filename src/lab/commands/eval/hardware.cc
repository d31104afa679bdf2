#include "lab/commands/eval/hardware.h"

#include <sys/utsname.h>

#include <algorithm>
#include <fstream>
#include <iterator>

#include "base/trim.h"
#include "engine/core_use.h"

namespace murmur::study {

std::string processor_in(const std::string& cpuinfo) {
  const std::size_t name = cpuinfo.find("model name");
  const std::size_t colon = cpuinfo.find(':', name);
  if (name == std::string::npos || colon == std::string::npos) { return {}; }
  return folded(cpuinfo.substr(colon + 1, cpuinfo.find('\n', colon) - colon - 1));
}

std::string hardware() {
  std::ifstream file("/proc/cpuinfo");
  std::string processor =
      processor_in({std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()});
  utsname system{};
  if (processor.empty() && ::uname(&system) == 0) { processor = system.machine; }
  const unsigned cores = engine::CoreUse().cores();
  return processor + ", " + std::to_string(cores) + (cores == 1 ? " core" : " cores");
}

}  // namespace murmur::study
