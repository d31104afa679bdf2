#include "cli/chat/typed_paths.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <system_error>

namespace murmur::cli {
namespace {

std::string below_home(const std::string& path, const std::string& home) {
  const bool has_tilde = path == "~" || path.starts_with("~/");
  return has_tilde && !home.empty() ? home + path.substr(1) : path;
}

}  // namespace

Result<std::vector<std::string>> split_paths(std::string_view line, const std::string& home) {
  std::vector<std::string> paths(1);
  char quote = '\0';
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    if (c == '\\' && quote != '\'' && at + 1 < line.size()) {
      paths.back() += line[++at];
    } else if (quote == '\0' && (c == '"' || c == '\'')) {
      quote = c;
    } else if (c == quote) {
      quote = '\0';
    } else if (quote == '\0' && (c == ' ' || c == '\t' || c == '\n')) {
      paths.emplace_back();
    } else {
      paths.back() += c;
    }
  }
  if (quote != '\0') { return Error{std::string("the closing ") + quote + " is missing"}; }
  std::erase(paths, "");
  if (paths.empty()) { return Error{"the path is empty"}; }
  for (std::string& path : paths) { path = below_home(path, home); }
  return paths;
}

Result<std::vector<std::string>> typed_paths(const std::string& line) {
  const char* const variable = std::getenv("HOME");  // NOLINT(concurrency-mt-unsafe): never changed
  const std::string home = variable == nullptr ? "" : variable;
  std::error_code ignored;
  const std::string whole = below_home(line, home);
  if (std::filesystem::exists(whole, ignored)) { return std::vector<std::string>{whole}; }
  return split_paths(line, home);
}

}  // namespace murmur::cli
