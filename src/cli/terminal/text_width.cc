#include "cli/terminal/text_width.h"

#include <utf8proc.h>

#include <cstdint>
#include <vector>

namespace murmur::cli {
namespace {

constexpr std::string_view kEllipsis = "…";

struct Character {
  std::string_view bytes;
  std::uint32_t code_point = 0xfffd;  // also for bytes that are not UTF-8
};

// Requires a non-empty text.
Character first_character(std::string_view text) {
  utf8proc_int32_t code_point = 0;
  const utf8proc_ssize_t length =
      utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                       static_cast<utf8proc_ssize_t>(text.size()), &code_point);
  if (length < 0) { return {text.substr(0, 1)}; }
  return {text.substr(0, static_cast<std::size_t>(length)), static_cast<std::uint32_t>(code_point)};
}

std::vector<Character> characters_of(std::string_view text) {
  std::vector<Character> characters;
  while (!text.empty()) {
    characters.push_back(first_character(text));
    text.remove_prefix(characters.back().bytes.size());
  }
  return characters;
}

bool is_control(std::uint32_t code_point) {
  return code_point < 0x20 || (code_point >= 0x7f && code_point < 0xa0);
}
// Invisible characters that can reorder the text around them.
bool is_direction_mark(std::uint32_t code_point) {
  return (code_point >= 0x202a && code_point <= 0x202e) ||
         (code_point >= 0x2066 && code_point <= 0x2069);
}

std::size_t width_of(const Character& character) {
  const utf8proc_property_t& property =
      *utf8proc_get_property(static_cast<utf8proc_int32_t>(character.code_point));
  // A skin tone becomes a part of the emoji before it.
  const bool is_skin_tone = property.category == UTF8PROC_CATEGORY_SK &&
                            property.boundclass == UTF8PROC_BOUNDCLASS_EXTEND;
  return is_control(character.code_point) || is_skin_tone ? 0 : property.charwidth;
}

// Returns how many bytes of the characters from `first` on fit into `columns`.
template <class Iterator>
std::size_t bytes_within(Iterator first, Iterator last, std::size_t columns) {
  std::size_t bytes = 0;
  for (std::size_t used = 0; first != last; ++first) {
    used += width_of(*first);
    if (used > columns) { break; }
    bytes += first->bytes.size();
  }
  return bytes;
}

}  // namespace

std::size_t display_width(std::string_view text) {
  std::size_t columns = 0;
  for (const Character& character : characters_of(text)) { columns += width_of(character); }
  return columns;
}

std::string cut_end(std::string_view text, std::size_t columns) {
  if (display_width(text) <= columns) { return std::string(text); }
  if (columns == 0) { return {}; }
  const std::vector<Character> characters = characters_of(text);
  const std::size_t bytes = bytes_within(characters.begin(), characters.end(), columns - 1);
  return std::string(text.substr(0, bytes)).append(kEllipsis);
}

std::string cut_begin(std::string_view text, std::size_t columns) {
  // Enough for any `columns`, so that a long text is not measured again for each of its words.
  constexpr std::size_t kBytesPerColumn = 16;
  std::string_view tail = text;
  if (tail.size() > (columns + 1) * kBytesPerColumn) {
    tail.remove_prefix(tail.size() - (columns + 1) * kBytesPerColumn);
  }
  if (tail.size() == text.size() && display_width(text) <= columns) { return std::string(text); }
  if (columns == 0) { return {}; }
  const std::vector<Character> characters = characters_of(tail);
  const std::size_t bytes = bytes_within(characters.rbegin(), characters.rend(), columns - 1);
  return std::string(kEllipsis).append(tail.substr(tail.size() - bytes));
}

std::string pad_right(std::string text, std::size_t columns) {
  const std::size_t width = display_width(text);
  if (width < columns) { text.append(columns - width, ' '); }
  return text;
}

std::string pad_left(const std::string& text, std::size_t columns) {
  const std::size_t width = display_width(text);
  return width < columns ? std::string(columns - width, ' ') + text : text;
}

std::string one_line(std::string_view text) {
  std::string line;
  bool gap = false;
  for (const Character& character : characters_of(text)) {
    if (is_direction_mark(character.code_point)) { continue; }
    if (is_control(character.code_point) || character.code_point == ' ') {
      gap = true;
      continue;
    }
    if (gap && !line.empty()) { line.push_back(' '); }
    gap = false;
    line.append(character.code_point == 0xfffd ? "?" : character.bytes);
  }
  return line;
}

std::string without_controls(std::string_view text) {
  std::string clean;
  for (const Character& character : characters_of(text)) {
    const bool allowed =
        character.code_point == '\n' || character.code_point == '\t' ||
        !(is_control(character.code_point) || is_direction_mark(character.code_point));
    if (allowed) { clean.append(character.code_point == 0xfffd ? "?" : character.bytes); }
  }
  return clean;
}

}  // namespace murmur::cli
