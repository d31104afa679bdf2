#include "api/json/text_repair.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string_view>

#include "base/utf8.h"

namespace murmur::openai {
namespace {

constexpr std::size_t kEscapeBytes = 6;  // \uXXXX

/// Returns the code unit of the escape at `at`; 0 for anything else.
std::uint32_t escaped_unit(std::string_view json, std::size_t at) {
  const std::string_view escape = json.substr(std::min(at, json.size()), kEscapeBytes);
  if (escape.size() < kEscapeBytes || !escape.starts_with("\\u")) { return 0; }
  std::uint32_t unit = 0;
  const char* const end = escape.data() + escape.size();
  const auto parsed = std::from_chars(escape.data() + 2, end, unit, 16);
  return parsed.ptr == end ? unit : 0;
}

bool is_high_surrogate(std::uint32_t unit) { return unit >= 0xd800 && unit < 0xdc00; }
bool is_low_surrogate(std::uint32_t unit) { return unit >= 0xdc00 && unit < 0xe000; }

void repair_escapes(std::string& json) {
  std::size_t at = 0;
  while ((at = json.find('\\', at)) != json.npos) {
    const std::uint32_t unit = escaped_unit(json, at);
    if (is_high_surrogate(unit) && is_low_surrogate(escaped_unit(json, at + kEscapeBytes))) {
      at += 2 * kEscapeBytes;
      continue;
    }
    const bool is_half = is_high_surrogate(unit) || is_low_surrogate(unit);
    if (is_half) { json.replace(at, kEscapeBytes, "\\ufffd"); }
    at += 2;  // also after an escaped backslash
  }
}

}  // namespace

std::string repair_text(std::string json) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  if (json.starts_with(kByteOrderMark)) { json.erase(0, kByteOrderMark.size()); }
  if (!is_valid_utf8(json)) { json = to_valid_utf8(json); }
  repair_escapes(json);
  return json;
}

}  // namespace murmur::openai
