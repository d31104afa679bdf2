#include "cli/terminal/printable_json.h"

#include <array>
#include <cstdio>

#include "base/text.h"

namespace murmur::cli {

std::string printable_json(std::string_view json) {
  std::string safe;
  while (!json.empty()) {
    const auto [code, size] = first_code_point(json);
    const std::string_view bytes = json.substr(0, size);
    json.remove_prefix(size);
    const bool is_layout = bytes == "\n" || bytes == "\r" || bytes == "\t";  // between values
    if (is_layout || printable(bytes) == bytes) {
      safe += bytes;
      continue;
    }
    std::array<char, 16> escape{};
    std::snprintf(escape.data(), escape.size(), "\\u%04x", static_cast<unsigned>(code));
    safe += escape.data();
  }
  return safe;
}

}  // namespace murmur::cli
