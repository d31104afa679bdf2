#include "cli/terminal/printable_json.h"

#include <utf8proc.h>

#include <array>
#include <cstdio>

#include "base/text.h"

namespace murmur::cli {

std::string printable_json(std::string_view json) {
  constexpr utf8proc_int32_t kReplacementCharacter = 0xfffd;
  std::string safe;
  while (!json.empty()) {
    utf8proc_int32_t code_point = 0;
    const utf8proc_ssize_t length =
        utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(json.data()),
                         static_cast<utf8proc_ssize_t>(json.size()), &code_point);
    const bool is_broken = length < 0;
    const std::string_view bytes = json.substr(0, is_broken ? 1 : static_cast<std::size_t>(length));
    json.remove_prefix(bytes.size());
    const bool is_layout = bytes == "\n" || bytes == "\r" || bytes == "\t";  // between values
    if (is_layout || printable(bytes) == bytes) {
      safe += bytes;
      continue;
    }
    std::array<char, 16> escape{};
    std::snprintf(escape.data(), escape.size(), "\\u%04x",
                  static_cast<unsigned>(is_broken ? kReplacementCharacter : code_point));
    safe += escape.data();
  }
  return safe;
}

}  // namespace murmur::cli
