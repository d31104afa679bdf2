#include "platform/encoding_signs.h"

#include <algorithm>
#include <bitset>

#include "base/utf8.h"

namespace murmur {
namespace {

constexpr std::size_t kHeadBytes = 4;

bool is_binary_control(char byte) {
  return static_cast<unsigned char>(byte) < ' ' &&
         std::string_view("\t\n\r\f\x1b").find(byte) == std::string_view::npos;
}

/// Returns the length of the UTF-8 sequence of several bytes that begins `text`, or 0.
std::size_t sequence_at_start(std::string_view text) {
  for (std::size_t length = 2; length <= std::min<std::size_t>(4, text.size()); ++length) {
    if (is_valid_utf8(text.substr(0, length))) { return length; }
  }
  return 0;
}

}  // namespace

bool shows_encoding(std::string_view head) {
  constexpr std::string_view kUnusual("\0\xEF\xFE\xFF", 4);
  return head.size() >= kHeadBytes ||
         (head.size() >= 2 && head.substr(0, 2).find_first_of(kUnusual) == std::string_view::npos);
}

std::optional<WideEncoding> wide_encoding_of(std::string_view head) {
  constexpr WideEncoding kLittleEndian{"UTF-16LE", 2};
  constexpr WideEncoding kBigEndian{"UTF-16BE", 2};
  if (head.starts_with(std::string_view("\xFF\xFE\0\0", 4))) { return WideEncoding{"UTF-32LE", 4}; }
  if (head.starts_with(std::string_view("\0\0\xFE\xFF", 4))) { return WideEncoding{"UTF-32BE", 4}; }
  if (head.starts_with("\xFF\xFE")) { return kLittleEndian; }
  if (head.starts_with("\xFE\xFF")) { return kBigEndian; }
  if (head.size() < kHeadBytes) { return std::nullopt; }
  const auto is_latin = [head](std::size_t low, std::size_t high) {
    return !is_binary_control(head[low]) && head[high] == '\0';
  };
  if (is_latin(0, 1) && is_latin(2, 3)) { return kLittleEndian; }
  if (is_latin(1, 0) && is_latin(3, 2)) { return kBigEndian; }
  return std::nullopt;
}

bool looks_like_utf8(std::string_view line) {
  std::size_t sequences = 0;
  std::size_t strays = 0;
  while (!line.empty()) {
    const auto lead = static_cast<unsigned char>(line.front());
    const std::size_t length = lead < 0x80 ? 0 : sequence_at_start(line);
    // In Windows-1252 these would be an A with an accent, directly before symbols.
    if (length > 0 && (lead == 0xC2 || lead == 0xC3 || lead == 0xE2)) { return true; }
    if (lead >= 0x80) { ++(length > 0 ? sequences : strays); }
    line.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return sequences > strays + 1;
}

bool has_binary_controls(std::string_view line) {
  return std::ranges::any_of(line, is_binary_control);
}

bool looks_like_other_script(std::string_view line) {
  constexpr std::size_t kDifferentBytesMax = 4;  // Icelandic has four in a row
  constexpr unsigned char kNoBreakSpace = 0xA0;
  std::bitset<256> word;
  for (const char each : line) {
    const auto byte = static_cast<unsigned char>(each);
    if (byte < 0x80 || byte == kNoBreakSpace) {
      word.reset();
    } else if (word.set(byte).count() > kDifferentBytesMax) {
      return true;
    }
  }
  return false;
}

}  // namespace murmur
