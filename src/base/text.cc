#include "base/text.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>

namespace murmur {
namespace {

bool is_continuation(char byte) { return (static_cast<unsigned char>(byte) & 0xc0U) == 0x80U; }

struct Sequence {
  std::size_t length;
  std::uint32_t smallest;  // below it the form is overlong
  std::uint32_t lead_bits;
};

Sequence classify(unsigned char lead) {
  if (lead < 0x80U) { return {1, 0, lead}; }
  if ((lead & 0xe0U) == 0xc0U) { return {2, 0x80, lead & 0x1fU}; }
  if ((lead & 0xf0U) == 0xe0U) { return {3, 0x800, lead & 0x0fU}; }
  if ((lead & 0xf8U) == 0xf0U) { return {4, 0x10000, lead & 0x07U}; }
  return {0, 0, 0};
}

}  // namespace

CodePoint first_code_point(std::string_view text) {
  constexpr CodePoint kBrokenByte{kReplacement, 1};
  if (text.empty()) { return {}; }
  const Sequence sequence = classify(static_cast<unsigned char>(text[0]));
  if (sequence.length == 0 || text.size() < sequence.length) { return kBrokenByte; }
  std::uint32_t code = sequence.lead_bits;
  for (std::size_t i = 1; i < sequence.length; ++i) {
    if (!is_continuation(text[i])) { return kBrokenByte; }
    code = (code << 6U) | (static_cast<unsigned char>(text[i]) & 0x3fU);
  }
  const bool surrogate = code >= 0xd800 && code <= 0xdfff;
  if (code < sequence.smallest || code > 0x10ffff || surrogate) { return kBrokenByte; }
  return {code, sequence.length};
}

void append_character(std::string& text, char32_t code) {
  const unsigned more = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  const std::uint32_t lead = more == 0 ? 0 : (0xff80U >> more) & 0xffU;
  text += static_cast<char>(lead | (code >> (6 * more)));
  for (unsigned i = more; i > 0; --i) {
    text += static_cast<char>(0x80U | ((code >> (6 * (i - 1))) & 0x3fU));
  }
}

bool is_valid_utf8(std::string_view text) {
  while (!text.empty()) {
    std::uint64_t eight = UINT64_MAX;
    if (text.size() >= sizeof eight) { std::memcpy(&eight, text.data(), sizeof eight); }
    if ((eight & 0x8080'8080'8080'8080U) == 0) {
      text.remove_prefix(sizeof eight);
      continue;
    }
    const auto [code, size] = first_code_point(text);
    if (code == kReplacement && size == 1) { return false; }
    text.remove_prefix(size);
  }
  return true;
}

std::string to_valid_utf8(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const auto [code, size] = first_code_point(text);
    append_character(out, code);
    text.remove_prefix(size);
  }
  return out;
}

std::string_view utf8_prefix(std::string_view text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) { return text; }
  std::size_t end = bytes_max;
  while (end > 0 && is_continuation(text[end])) { --end; }
  return text.substr(0, end);
}

namespace {

bool is_ascii_control(char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }
bool is_beyond_ascii(char c) { return static_cast<unsigned char>(c) >= 0x80; }

struct Range {
  std::string_view first;
  std::string_view last;
};
/// C1 controls; embeddings, overrides and isolates of text direction; line and paragraph
/// separators.
constexpr std::array kUnwanted{Range{"\xC2\x80", "\xC2\x9F"}, Range{"\xE2\x80\xA8", "\xE2\x80\xAE"},
                               Range{"\xE2\x81\xA6", "\xE2\x81\xA9"}};

/// Returns the length in bytes of the unwanted character at the start of `text`, or 0 if there is
/// none.
std::size_t unwanted_at_start(std::string_view text) {
  for (const Range& range : kUnwanted) {
    const std::string_view character = text.substr(0, range.first.size());
    if (range.first <= character && character <= range.last) { return character.size(); }
  }
  return 0;
}

}  // namespace

std::string printable(std::string_view text) {
  const bool is_utf8 = is_valid_utf8(text);
  std::string clean;
  while (!text.empty()) {
    const bool bad = is_ascii_control(text[0]) || (!is_utf8 && is_beyond_ascii(text[0]));
    const std::size_t unwanted = bad ? 1 : unwanted_at_start(text);
    clean += unwanted > 0 ? '?' : text[0];
    text.remove_prefix(std::max<std::size_t>(unwanted, 1));
  }
  return clean;
}

}  // namespace murmur
