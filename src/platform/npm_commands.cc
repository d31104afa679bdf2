#include "platform/npm_commands.h"

#include <algorithm>
#include <filesystem>

#include "base/mime.h"
#include "platform/files.h"
#include "platform/process.h"

namespace murmur::platform {

std::vector<std::string> find_npm_command(const std::string& name, std::string_view search_path) {
  for (std::string_view rest = search_path; !rest.empty();) {
    const std::filesystem::path folder = take_before(rest, ";");
    const auto text = read_file((folder / (name + ".cmd")).string(), 1U << 16U);
    // Its last command ends with "%dp0%\TARGET" %*, where dp0 stands for the file's folder.
    const std::size_t at = text && folder.is_absolute() ? text->rfind("dp0") : std::string::npos;
    if (at == std::string::npos) { continue; }
    std::string target = text->substr(at, text->find('"', at) - at);
    std::ranges::replace(target, '\\', '/');
    target = (folder / target.substr(target.find('/') + 1)).string();
    if (target.ends_with(".exe")) { return {target}; }
    auto node = find_on_path("node", folder.string());
    if (!node) { node = find_on_path("node"); }
    if (node && target.ends_with("js")) { return {*node, target}; }
  }
  return {};
}

}  // namespace murmur::platform
