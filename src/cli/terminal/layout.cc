#include "cli/terminal/layout.h"

#include <utf8proc.h>

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/text.h"

namespace murmur::cli {
namespace {

constexpr std::string_view kEllipsis = "…";

struct Character {
  std::string_view bytes;
  std::uint32_t code_point = 0xfffd;  // also for bytes that are not UTF-8
};

std::vector<Character> characters_of(std::string_view text) {
  std::vector<Character> characters;
  while (!text.empty()) {
    const auto [code, size] = first_code_point(text);
    characters.push_back({text.substr(0, size), code});
    text.remove_prefix(size);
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

void WordWrap::end_word(std::size_t columns, std::string& out) {
  if (word_.empty()) { return; }
  const std::size_t width = display_width(word_);
  const std::size_t gap = gap_.size();
  const bool fits = column_ + gap + width <= columns;
  if (column_ > 0 && !fits) {
    out += '\n';
    column_ = 0;
  } else {
    out += gap_;
    column_ += gap;
  }
  out += word_;
  // The terminal itself breaks a word that is wider than it.
  column_ += width;
  if (column_ > columns && columns > 0) { column_ = (column_ - 1) % columns + 1; }
  gap_.clear();
  word_.clear();
}

std::string WordWrap::add(std::string_view text, std::size_t columns) {
  std::string out;
  while (!text.empty()) {
    const std::string_view character = text.substr(0, first_code_point(text).size);
    text.remove_prefix(character.size());
    if (character == "\n") {
      end_word(columns, out);
      out += gap_ + "\n";
      gap_.clear();
      column_ = 0;
    } else if (character == " " || character == "\t") {
      end_word(columns, out);
      gap_ += character;
    } else {
      // Chinese and Japanese have no spaces: a line may break after each of their characters.
      const bool is_wide = display_width(character) == 2;
      if (is_wide) { end_word(columns, out); }
      word_ += character;
      if (is_wide) { end_word(columns, out); }
    }
  }
  return out;
}

std::string WordWrap::finish(std::size_t columns) {
  std::string out;
  end_word(columns, out);
  return out;
}

namespace {

constexpr std::size_t kGap = 2;
constexpr std::size_t kCutColumnMin = 6;  // a shorter text says nothing

}  // namespace

Table::Table(std::vector<Column> columns) : columns_(std::move(columns)) {
  std::vector<std::string>& headings = rows_.emplace_back();
  for (const Column& column : columns_) { headings.push_back(column.heading); }
}

void Table::add(const std::vector<std::string>& cells) {
  MURMUR_ASSERT(cells.size() == columns_.size());
  std::vector<std::string>& row = rows_.emplace_back();
  for (const std::string& cell : cells) { row.push_back(one_line(cell)); }
}

std::vector<std::size_t> Table::column_widths(std::size_t width) const {
  std::vector<std::size_t> widths(columns_.size(), 0);
  for (const auto& row : rows_) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      widths[i] = std::max(widths[i], display_width(row[i]));
    }
  }
  std::size_t total = std::accumulate(widths.begin(), widths.end(), kGap * (columns_.size() - 1));
  while (total > width) {
    std::size_t longest = columns_.size();
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      const bool may_shrink = columns_[i].align == Align::Left && widths[i] > kCutColumnMin;
      if (may_shrink && (longest == columns_.size() || widths[i] > widths[longest])) {
        longest = i;
      }
    }
    if (longest == columns_.size()) { break; }
    --widths[longest];
    --total;
  }
  return widths;
}

std::string Table::render(std::size_t width) const {
  const std::vector<std::size_t> widths = column_widths(width);
  std::string text;
  for (const auto& row : rows_) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      const std::string cell = cut_end(row[i], widths[i]);
      if (i > 0) { line.append(kGap, ' '); }
      line +=
          columns_[i].align == Align::Left ? pad_right(cell, widths[i]) : pad_left(cell, widths[i]);
    }
    line.erase(line.find_last_not_of(' ') + 1);
    text += line + "\n";
  }
  return text;
}

}  // namespace murmur::cli
