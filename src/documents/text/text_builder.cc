#include "documents/text/text_builder.h"

#include <algorithm>
#include <utility>

#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

constexpr std::size_t kShortCellBytes = 300;
constexpr std::size_t kHeadingBytesMax = 300;
constexpr std::size_t kBarsMax = 64;

}  // namespace

void TextBuilder::add(std::string_view text) {
  const std::string clean = cleaned(text);
  for (std::string_view rest = clean; !rest.empty();) {
    const char32_t c = take_character(rest);
    if (c == ' ' || c == '\t' || c == '\n' || c == 0xA0) {
      ask_for(Gap::Space);
    } else {
      write_gap();
      append_character(source_.text, c);
    }
  }
}

void TextBuilder::add_verbatim(std::string_view text) {
  if (text.empty()) { return; }
  write_gap();
  source_.text += cleaned(text);
}

void TextBuilder::begin_heading() {
  end_heading();
  gap_ = Gap::Paragraph;
  is_in_heading_ = true;
}

void TextBuilder::end_heading() {
  if (!std::exchange(is_in_heading_, false)) { return; }
  const std::optional<std::uint32_t> begin = std::exchange(heading_, std::nullopt);
  if (begin && *begin < size() && size() - *begin <= kHeadingBytesMax) {
    source_.headings.push_back({*begin, size()});
  }
  gap_ = Gap::Paragraph;
}

void TextBuilder::begin_cell() {
  if (cell_) {
    bars_ = std::min(bars_ + 1, kBarsMax);
  } else {
    gap_ = std::max(gap_, Gap::Line);
  }
  cell_ = size();
}

void TextBuilder::end_row() {
  cell_.reset();
  bars_ = 0;
  end_line();
}

void TextBuilder::begin_page() {
  end_paragraph();
  ++pages_;
}

document::Source TextBuilder::finish() {
  end_heading();
  source_.pages.insert(source_.pages.end(), pages_, size());
  return std::move(source_);
}

void TextBuilder::ask_for(Gap gap) {
  const bool stays_in_line = heading_ || (cell_ && size() - *cell_ < kShortCellBytes);
  gap_ = std::max(gap_, stays_in_line ? Gap::Space : gap);
}

void TextBuilder::write_gap() {
  std::string& text = source_.text;
  const Gap gap = std::exchange(gap_, Gap::None);
  if (gap == Gap::None && bars_ == 0 && !text.empty()) { return; }
  if (!text.empty()) { text += gap == Gap::Paragraph ? "\n\n" : gap == Gap::Line ? "\n" : " "; }
  source_.pages.insert(source_.pages.end(), std::exchange(pages_, 0), size());
  for (; bars_ > 0; --bars_) { text += "| "; }
  if (is_in_heading_ && !heading_) { heading_ = size(); }
}

std::uint32_t TextBuilder::size() const { return static_cast<std::uint32_t>(source_.text.size()); }

}  // namespace murmur::extract
