#include "cluster/membership/device_facts.h"

#include <algorithm>
#include <array>
#include <span>

#include "base/printable.h"
#include "base/utf8.h"

namespace murmur::membership {
namespace {

/// A range of characters. UTF-8 sorts as the code points do.
struct Characters {
  std::string_view first;
  std::string_view last;
};

constexpr auto kSpaces = std::to_array<Characters>({{" ", " "},
                                                    {"\u00A0", "\u00A0"},
                                                    {"\u1680", "\u1680"},
                                                    {"\u2000", "\u200A"},
                                                    {"\u202F", "\u202F"},
                                                    {"\u205F", "\u205F"},
                                                    {"\u2800", "\u2800"},
                                                    {"\u3000", "\u3000"}});

/// Characters that printable() accepts although they hide something: the soft hyphen, marks of
/// direction, fillers and spaces without width. U+FFFD stands for a character that was lost.
constexpr auto kHidden = std::to_array<Characters>({{"\u00AD", "\u00AD"},
                                                    {"\xD8\x9C", "\xD8\x9C"},  // U+061C
                                                    {"\u115F", "\u1160"},
                                                    {"\u200B", "\u200B"},
                                                    {"\xE2\x80\x8E", "\xE2\x80\x8F"},  // U+200E, F
                                                    {"\u2060", "\u206F"},
                                                    {"\u3164", "\u3164"},
                                                    {"\uFEFF", "\uFEFF"},
                                                    {"\uFFA0", "\uFFA0"},
                                                    {"\uFFF0", "\uFFFF"}});

/// Characters that only change their neighbours: accents, joiners, variation selectors and tags.
constexpr auto kModifiers = std::to_array<Characters>({{"\u0300", "\u036F"},
                                                       {"\u180B", "\u180F"},
                                                       {"\u200C", "\u200D"},
                                                       {"\uFE00", "\uFE0F"},
                                                       {"\U000E0000", "\U000E0FFF"}});

bool is_among(std::span<const Characters> ranges, std::string_view character) {
  return std::ranges::any_of(ranges, [&](const Characters& range) {
    return range.first <= character && character <= range.last;
  });
}

/// Requires well-formed UTF-8 that is not empty.
std::string_view first_character(std::string_view text) {
  std::size_t bytes = 1;
  while (utf8_prefix(text, bytes).empty()) { ++bytes; }
  return text.substr(0, bytes);
}

}  // namespace

Result<std::string, NameFault> to_display_name(std::string_view text) {
  if (!is_valid_utf8(text) || printable(text) != text) { return NameFault::NotPrintable; }
  std::string name;
  std::size_t bytes = 0;  // without the spaces at the end
  bool is_visible = false;
  while (!text.empty()) {
    const std::string_view character = first_character(text);
    text.remove_prefix(character.size());
    if (is_among(kHidden, character)) { return NameFault::NotPrintable; }
    const bool is_space = is_among(kSpaces, character);
    if (!is_space || !name.empty()) { name += character; }
    if (is_space) { continue; }
    bytes = name.size();
    if (bytes > DeviceFacts::kNameBytesMax) { return NameFault::TooLong; }
    is_visible = is_visible || !is_among(kModifiers, character);
  }
  name.resize(bytes);
  if (!name.empty() && !is_visible) { return NameFault::NotPrintable; }
  return name;
}

}  // namespace murmur::membership
