#include "documents/pdf/layout.h"

#include <unicode/normalizer2.h>
#include <unicode/ubidi.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <iterator>
#include <span>
#include <utility>

#include "answers/language/document.h"
#include "answers/language/sentences.h"
#include "answers/language/words.h"
#include "answers/prompt/token_estimate.h"
#include "base/numbers.h"
#include "base/text.h"
#include "documents/pdf/stacks.h"
#include "documents/pdf/tables.h"
#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

/// Fonts name some glyphs by these instead of the usual characters: Chinese radicals, ligatures,
/// and the joined forms of Arabic.
bool is_glyph_form(char32_t c) {
  return (c >= 0x2E80 && c <= 0x2FDF) || (c >= 0xF900 && c <= 0xFDFF) ||
         (c >= 0xFE70 && c <= 0xFEFC);
}

std::string with_usual_characters(std::string_view text) {
  std::string usual;
  while (!text.empty()) {
    const char32_t c = take_character(text);
    if (!is_glyph_form(c)) {
      append_character(usual, c == 0xF0B7 || c == 0xF0A7 ? U'•' : c);  // Word's bullets
      continue;
    }
    UErrorCode status = U_ZERO_ERROR;
    const icu::Normalizer2* const nfkc = icu::Normalizer2::getNFKCInstance(status);
    if (nfkc != nullptr) {
      nfkc->normalize(icu::UnicodeString(static_cast<UChar32>(c)), status).toUTF8String(usual);
    }
  }
  return usual;
}

/// Poppler lists letters from left to right, also those of Arabic and Hebrew.
std::string in_reading_order(std::string text) {
  int balance = 0;
  bool has_any = false;
  for (std::string_view rest = text; !rest.empty();) {
    const UCharDirection way = u_charDirection(static_cast<UChar32>(take_character(rest)));
    const bool is_leftward = way == U_RIGHT_TO_LEFT || way == U_RIGHT_TO_LEFT_ARABIC;
    has_any = has_any || is_leftward;
    balance += is_leftward ? 1 : way == U_LEFT_TO_RIGHT ? -1 : 0;
  }
  if (!has_any) { return text; }
  const icu::UnicodeString seen = icu::UnicodeString::fromUTF8(text);
  std::u16string read(static_cast<std::size_t>(seen.length()), u' ');
  UErrorCode status = U_ZERO_ERROR;
  const icu::LocalUBiDiPointer bidi(ubidi_open());
  ubidi_setReorderingMode(bidi.getAlias(), UBIDI_REORDER_INVERSE_LIKE_DIRECT);
  ubidi_setPara(bidi.getAlias(), seen.getBuffer(), seen.length(), balance > 0 ? 1 : 0, nullptr,
                &status);
  const std::int32_t length = ubidi_writeReordered(bidi.getAlias(), read.data(), seen.length(),
                                                   UBIDI_KEEP_BASE_COMBINING, &status);
  if (U_FAILURE(status) != 0) { return text; }
  text.clear();
  icu::UnicodeString(read.data(), length).toUTF8String(text);
  return text;
}

float coordinate(std::string_view field) {
  const float value = number_or(field, 0.0F);
  return std::isfinite(value) ? std::clamp(value, -1e6F, 1e6F) : 0;
}

/// Returns the text between two words. Poppler also begins a word where the font changes, and
/// between Chinese characters that are spread to fill their line.
std::string_view between(const PdfWord& first, const PdfWord& second) {
  const char32_t before = last_character(first.text);
  const char32_t after = first_character(second.text);
  const bool needs_none = needs_no_space(before) && needs_no_space(after);
  if (first.box.shared_height(second.box) <= 0) { return needs_none ? "" : " "; }
  const float height = std::max(first.box.height(), second.box.height());
  const float gap = std::max(second.box.left - first.box.right, first.box.left - second.box.right);
  const bool is_spread = needs_none && std::min(first.text.size(), second.text.size()) <= 3;
  if (gap > (is_spread ? 0.7F : 0.06F) * height) { return " "; }
  const bool is_raised = second.box.bottom < first.box.bottom - 0.2F * height;
  if (is_raised) { return is_exponent(before, after) ? "^" : ""; }
  const bool is_moved = std::abs(second.box.bottom - first.box.bottom) > 0.1F * height;
  return is_moved && u_isdigit(static_cast<UChar32>(before)) != 0 && is_figure(second.text) ? " "
                                                                                            : "";
}

}  // namespace

PdfLine line_of(std::span<const PdfWord> words) {
  PdfLine line{words[0].text, words[0].box};
  const PdfWord* longest = words.data();
  for (std::size_t i = 1; i < words.size(); ++i) {
    line.text += between(words[i - 1], words[i]);
    line.text += words[i].text;
    line.box.include(words[i].box);
    if (words[i].text.size() > longest->text.size()) { longest = &words[i]; }
  }
  const bool is_upright = line.text.size() > 6 && line.box.height() > line.box.width();
  line.size = is_upright ? 0 : longest->box.height();
  line.first_word_width =
      needs_no_space(first_character(line.text)) ? 2 * line.size : words[0].box.width();
  line.text = with_usual_characters(in_reading_order(std::move(line.text)));
  line.words.assign(words.begin(), words.end());
  return line;
}

float Box::shared_height(const Box& other) const {
  return std::min(bottom, other.bottom) - std::max(top, other.top);
}

bool Box::is_level_with(const Box& other) const {
  return shared_height(other) > 0.5F * std::min(height(), other.height());
}

void Box::include(const Box& other) {
  *this = {std::min(left, other.left), std::min(top, other.top), std::max(right, other.right),
           std::max(bottom, other.bottom)};
}

Box PdfBlock::box() const {
  Box all = lines.front().box;
  for (const PdfLine& line : lines) { all.include(line.box); }
  return all;
}

bool PageCollector::add_row(std::string_view row) {
  // level, page, flow, block, line, word, left, top, width, height, confidence; then the text
  std::array<std::string_view, 11> fields;
  for (std::string_view& field : fields) { field = take_until(row, '\t'); }
  if (fields[0] != "5") {
    if (row.starts_with("###")) { end_line(); }
    if (row == "###PAGE###") {
      pages_.emplace_back();
      areas_.push_back(coordinate(fields[8]) * coordinate(fields[9]));
    }
    begins_block_ = begins_block_ || row == "###PAGE###" || row == "###FLOW###";
  } else if (!trimmed(row).empty() && !pages_.empty()) {
    const float left = coordinate(fields[6]);
    const float top = coordinate(fields[7]);
    words_.push_back({std::string(trimmed(row)),
                      {left, top, left + coordinate(fields[8]), top + coordinate(fields[9])}});
  }
  return tokens_ + words_.size() + pages_.size() <= document::kTokensMax;
}

std::vector<PdfPage> PageCollector::finish() {
  end_line();
  return std::move(pages_);
}

void PageCollector::end_line() {
  if (words_.empty()) { return; }
  PdfLine line = line_of(std::exchange(words_, {}));
  if (line.text.empty()) { return; }
  tokens_ += prompt::estimated_tokens(line.text);
  if (std::exchange(begins_block_, false)) { pages_.back().emplace_back(); }
  pages_.back().back().lines.push_back(std::move(line));
}

namespace {

constexpr std::string_view kAroundWords = " .,;:!?()[]\"'-/";
constexpr char32_t kSoftHyphen = 0xAD;
constexpr char32_t kHyphen = 0x2010;

bool is_lower(char32_t c) { return u_islower(static_cast<UChar32>(c)) != 0; }
bool is_letter(char32_t c) { return u_isalpha(static_cast<UChar32>(c)) != 0; }

std::string_view first_word(std::string_view text) {
  return text.substr(0, text.find_first_of(kAroundWords));
}

std::string_view last_word(std::string_view text) {
  return text.substr(text.find_last_of(kAroundWords) + 1);
}

std::string compound_of(std::string_view before, std::string_view after) {
  return lowered(last_word(before)) + "-" + lowered(first_word(after));
}

bool ends_sentence(std::string_view text) {
  return std::u32string_view(U".!?:。！？：").find(last_character(text)) !=
         std::u32string_view::npos;
}

bool has_stop(std::string_view text) {
  return ends_sentence(text) || contains(text, ". ") || contains(text, "。");
}

bool begins_item(const PdfLine& line) {
  const std::string_view word = std::string_view(line.text).substr(0, line.text.find(' '));
  return line.begins_item || (is_list_marker(word) && word.find_first_of("0123456789") != 0);
}

}  // namespace

bool is_list_marker(std::string_view word) {
  if (is_among(word, "• ◦ ▪ ■ ● ○ ‣ · - *")) { return true; }
  if (word.starts_with('(')) { word.remove_prefix(1); }
  const bool is_closed = word.ends_with('.') || word.ends_with(')');
  if (is_closed) { word.remove_suffix(1); }
  if (word.empty() || word.size() > 8) { return false; }
  if (word.find_first_not_of("0123456789.") == std::string_view::npos) {
    return contains(word, ".") || (is_closed && word.size() <= 2);
  }
  return is_closed && (word.size() == 1 || word.find_first_not_of("ivx") == std::string_view::npos);
}

bool continues_sentence(const PdfLine& line, const PdfLine& next) {
  const bool is_alike = line.size > 0 && std::abs(line.size - next.size) < 0.1F * line.size;
  if (!is_alike || ends_sentence(line.text) || begins_item(next)) { return false; }
  const float gap = next.box.top - line.box.bottom;
  const bool is_below = gap > -0.3F * line.size && gap < 2 * line.size &&
                        next.box.left < line.box.left + 3 * line.size &&
                        next.box.right < line.box.right + 4 * line.size;
  const bool is_next_column = gap < 0 && next.box.left > line.box.right &&
                              next.box.shared_height(line.box) <= 0 &&
                              (2 * next.box.width() > line.box.width() || has_stop(next.text));
  const char32_t first = first_character(next.text);
  if (line.box.width() > 25 * line.size && is_below && is_letter(first)) { return true; }
  return line.box.width() > 12 * line.size && (is_below || is_next_column) &&
         (is_lower(first) || needs_no_space(first));
}

bool is_wrapped(const PdfLine& line, const PdfLine& next, const Box& block) {
  if (begins_item(next)) { return false; }
  const std::string_view word = std::string_view(next.text).substr(0, next.text.find(' '));
  if (is_list_marker(word) && !document::begins_with_day(next.text) &&
      (ends_sentence(line.text) || !is_lower(last_character(line.text)) || word.ends_with('.'))) {
    return false;
  }
  if (is_lower(first_character(next.text)) && block.width() > 12 * line.size &&
      line.box.width() > 0.7F * block.width()) {
    return true;
  }
  const float room = block.width() - (line.box.right - block.left);
  return room < next.first_word_width + line.size;
}

LineJoiner::LineJoiner(const std::vector<PdfPage>& pages) {
  const auto learn = [this](std::string_view text) {
    for (std::size_t at = text.find('-'); at < text.size() - 1; at = text.find('-', at + 1)) {
      compounds_.insert(compound_of(text.substr(0, at), text.substr(at + 1)));
    }
  };
  for (const PdfPage& page : pages) {
    for (const PdfBlock& block : page) {
      for (const PdfLine& line : block.lines) { learn(line.text); }
    }
  }
}

void LineJoiner::append(std::string& text, std::string_view next) const {
  const char32_t last = last_character(text);
  const char32_t first = first_character(next);
  if (last == '-' || last == kHyphen) {
    const std::string_view stem(text.data(), text.size() - (last == '-' ? 1 : 3));
    // A hyphen before these stands for a word: "pre- and post-war".
    if (stem.ends_with(' ') || is_among(first_word(next), "and or und oder")) {
      text += ' ';
    } else if (is_letter(last_character(stem)) && is_lower(first) &&
               !compounds_.contains(compound_of(stem, next))) {
      text.resize(stem.size());
    }
  } else if (!text.empty() && last != kSoftHyphen && !needs_no_space(last) &&
             !needs_no_space(first)) {
    text += ' ';
  }
  text += next;
}

namespace {

/// The searches below compare all pairs, so fuller pages, such as maps, stay in Poppler's order.
constexpr std::size_t kLinesSearchedMax = 6000;

/// Returns the line that closely follows a list's marker, or null.
PdfLine* line_after(const PdfLine& marker, PdfPage& page) {
  for (PdfBlock& block : page) {
    for (PdfLine& line : block.lines) {
      const float gap = line.box.left - marker.box.right;
      if (&line != &marker && !line.text.empty() && line.box.is_level_with(marker.box) && gap > 0 &&
          gap < 2.5F * line.size && !is_list_marker(line.text)) {
        return &line;
      }
    }
  }
  return nullptr;
}

/// A number such as "4.1" or "-" is a cell if more than one text stands beside it.
bool is_marker(const PdfLine& marker, const PdfPage& page) {
  if (!is_list_marker(marker.text)) { return false; }
  if (!is_figure(marker.text) && marker.text != "-") { return true; }
  return std::ranges::none_of(page, [&](const PdfBlock& block) {
    return std::ranges::any_of(block.lines, [&](const PdfLine& it) {
      const bool is_near = it.box.right < marker.box.left && it.box.width() < 12 * it.size;
      return &it != &marker && it.box.is_level_with(marker.box) && (is_near || is_figure(it.text));
    });
  });
}

void attach_markers(PdfPage& page) {
  for (PdfBlock& block : page) {
    for (PdfLine& marker : block.lines) {
      PdfLine* const line = is_marker(marker, page) ? line_after(marker, page) : nullptr;
      if (line == nullptr) { continue; }
      line->text = std::exchange(marker.text, {}) + " " + line->text;
      line->begins_item = true;
      line->words.clear();
    }
  }
  for (PdfBlock& block : page) {
    std::erase_if(block.lines, [](const PdfLine& line) { return line.text.empty(); });
  }
  std::erase_if(page, [](const PdfBlock& block) { return block.lines.empty(); });
}

/// Returns the blocks of one line each that stand below this one, at equal distances.
std::vector<std::size_t> stack_from(std::size_t first, const PdfPage& page) {
  std::vector<std::size_t> stack{first};
  for (std::size_t i = first + 1; i < page.size() && i < stack.back() + 5; ++i) {
    if (page[i].lines.size() != 1) { continue; }
    const PdfLine& top = page[first].lines[0];
    const PdfLine& line = page[i].lines[0];
    const float pitch = line.box.top - page[stack.back()].lines[0].box.top;
    if (std::abs(line.box.left - top.box.left) > 3 * top.size) { continue; }
    const float usual = stack.size() > 1 ? page[stack[1]].lines[0].box.top - top.box.top : pitch;
    if (pitch < top.size || pitch > 6 * top.size || std::abs(pitch - usual) > 0.2F * top.size ||
        std::abs(line.size - top.size) > 0.1F * top.size) {
      break;
    }
    stack.push_back(i);
  }
  return stack;
}

/// Poppler makes a block of each line if the lines are far apart, and then reads across the
/// columns. This joins such lines if sentences run through them, as they do not through cells.
void join_spaced_lines(PdfPage& page) {
  for (std::size_t first = 0; first < page.size(); ++first) {
    if (page[first].lines.size() != 1) { continue; }
    const std::vector<std::size_t> stack = stack_from(first, page);
    std::size_t running = 0;
    bool has_stops = false;
    for (std::size_t i = 1; i < stack.size(); ++i) {
      const PdfLine& line = page[stack[i - 1]].lines[0];
      const PdfLine& next = page[stack[i]].lines[0];
      const char32_t letter = first_character(next.text);
      if (line.box.width() > 12 * line.size && !ends_sentence(line.text) && is_letter(letter) &&
          u_isupper(static_cast<UChar32>(letter)) == 0) {
        ++running;
      }
      has_stops = has_stops || has_stop(next.text);
    }
    const bool is_interleaved = stack.back() - first >= stack.size();
    if (!is_interleaved || !has_stops || 4 * running < stack.size()) { continue; }
    for (const std::size_t block : std::span(stack).subspan(1)) {
      page[first].lines.push_back(std::exchange(page[block].lines, {})[0]);
    }
  }
  std::erase_if(page, [](const PdfBlock& block) { return block.lines.empty(); });
}

struct Region {
  std::vector<PdfLine> lines;
  std::vector<bool> is_continued;  ///< for each line: the next one goes on with it
  Box box;                         ///< of its first block
  bool is_taken = false;
  bool has_cells = false;  ///< although it looks like prose

  /// Prose has several long lines, most of which are wrapped.
  [[nodiscard]] bool is_prose() const {
    const auto wrapped = static_cast<std::size_t>(std::ranges::count(is_continued, true));
    return lines[0].size == 0 || (!has_cells && wrapped >= 2 && 2 * wrapped >= lines.size() &&
                                  box.width() > 12 * lines[0].size);
  }
  /// Does the same, but two lines are enough if a sentence runs from one into the other.
  [[nodiscard]] bool has_sentences() const {
    const auto is_broken = [](const PdfLine& line, const PdfLine& next) {
      return line.box.width() > 12 * line.size && !ends_sentence(line.text) &&
             !is_figure(next.text);
    };
    return is_prose() ||
           (!has_cells && std::ranges::adjacent_find(lines, is_broken) != lines.end() &&
            std::ranges::count(is_continued, true) > 0 && ends_sentence(lines.back().text));
  }
};

/// Long cells of about one width look like wrapped lines. They are cells if short texts stand on
/// the same lines, and if no sentences run through those places.
void find_long_cells(std::vector<Region>& regions) {
  std::vector<Box> cells;
  for (const Region& region : regions) {
    for (const PdfLine& it : region.has_sentences() ? std::span<const PdfLine>() : region.lines) {
      if (it.box.width() < 12 * it.size) { cells.push_back(it.box); }
    }
  }
  for (Region& region : regions) {
    if (!region.has_sentences()) { continue; }
    const bool has_stops = std::ranges::any_of(region.lines, has_stop, &PdfLine::text);
    std::size_t rows = 0;
    std::size_t running = 0;
    for (std::size_t i = 0; i < region.lines.size(); ++i) {
      const PdfLine& line = region.lines[i];
      const auto is_beside = [&](const Box& it) {
        return std::min(std::abs(it.top - line.box.top), std::abs(it.bottom - line.box.bottom)) <
                   0.15F * line.size &&
               (it.right < region.box.left || it.left > region.box.right);
      };
      if (std::ranges::none_of(cells, is_beside)) { continue; }
      const char32_t first = first_character(line.text);
      const bool runs = i > 0 && has_stops && region.is_continued[i - 1] && is_letter(first) &&
                        u_isupper(static_cast<UChar32>(first)) == 0 &&
                        !ends_sentence(region.lines[i - 1].text);
      ++(runs ? running : rows);
    }
    region.has_cells = rows >= 2 && rows > 3 * running && 4 * rows >= region.lines.size();
  }
}

/// Returns whether a line is the first of several cells below a title.
bool begins_row(const Box& title, const Box& line, const PdfPage& page) {
  return std::ranges::any_of(page, [&](const PdfBlock& block) {
    return std::ranges::any_of(block.lines, [&](const PdfLine& it) {
      return it.box.is_level_with(line) && it.box.left > line.right && it.box.left < title.right;
    });
  });
}

std::vector<Region> regions_of(const PdfPage& page, bool is_searched) {
  std::vector<Region> regions;
  for (const PdfBlock& block : page) {
    const Box box = block.box();
    const PdfLine* const last = regions.empty() ? nullptr : &regions.back().lines.back();
    if (last != nullptr && continues_sentence(*last, block.lines[0]) &&
        !(is_searched && begins_row(last->box, block.lines[0].box, page))) {
      regions.back().is_continued.back() = true;
    } else {
      regions.push_back({.box = box});
    }
    Region& region = regions.back();
    if (box.left < region.box.right) { region.box.include(box); }
    for (std::size_t i = 0; i < block.lines.size(); ++i) {
      region.is_continued.push_back(i + 1 < block.lines.size() &&
                                    is_wrapped(block.lines[i], block.lines[i + 1], box));
    }
    region.lines.insert(region.lines.end(), block.lines.begin(), block.lines.end());
  }
  if (is_searched) { find_long_cells(regions); }
  return regions;
}

PdfParagraph paragraph_of(const Region& region, const LineJoiner& joiner) {
  std::string text;
  float size = region.lines[0].size;
  for (std::size_t i = 0; i < region.lines.size(); ++i) {
    size = std::min(size, region.lines[i].size);
    if (i > 0 && region.is_continued[i - 1]) {
      joiner.append(text, region.lines[i].text);
    } else {
      text += (i > 0 ? "\n" : "") + region.lines[i].text;
    }
  }
  return {std::move(text), size};
}

/// Returns whether short texts stand beside this area, as the other cells of a table's row do.
bool has_cells_beside(const Box& area, const std::vector<Region>& regions) {
  return std::ranges::any_of(regions, [&](const Region& it) {
    return it.box.shared_height(area) > 0 && !it.has_sentences() &&
           (it.box.right < area.left || it.box.left > area.right);
  });
}

/// Returns the gaps between columns of prose, each a little taller than its columns.
std::vector<Box> gutters_between(const std::vector<Region>& regions) {
  std::vector<const Region*> prose;
  for (const Region& region : regions) {
    if (region.has_sentences() && region.lines[0].size > 0) { prose.push_back(&region); }
  }
  std::vector<Box> gutters;
  for (const Region* left : prose) {
    for (const Region* right : prose) {
      if (left->box.right > right->box.left || left->box.shared_height(right->box) <= 0) {
        continue;
      }
      Box both = left->box;
      both.include(right->box);
      const bool are_long = left->lines.size() > 5 && right->lines.size() > 5;
      if (!are_long && has_cells_beside(both, regions)) { continue; }
      const float margin = 3 * left->lines[0].size;
      gutters.push_back(
          {left->box.right, both.top - margin, right->box.left, both.bottom + margin});
    }
  }
  return gutters;
}

/// Returns a gutter with those that go on above and below it, and as tall as the prose beside it.
Box whole_gutter(Box gutter, const std::vector<Box>& gutters, const PdfPage& page) {
  for (float height = 0; height < gutter.height();) {
    height = gutter.height();
    for (const Box& other : gutters) {
      const float left = std::max(gutter.left, other.left);
      const float right = std::min(gutter.right, other.right);
      if (left >= right || gutter.shared_height(other) <= 0) { continue; }
      gutter = {left, std::min(gutter.top, other.top), right,
                std::max(gutter.bottom, other.bottom)};
    }
    for (const PdfBlock& block : page) {
      const Box box = block.box();
      const float size = block.lines[0].size;
      const bool is_beside = box.right < gutter.right || box.left > gutter.left;
      if (!is_beside || box.width() < 12 * size || box.shared_height(gutter) <= 0) { continue; }
      gutter.top = std::min(gutter.top, box.top - 2 * size);
      gutter.bottom = std::max(gutter.bottom, box.bottom + 2 * size);
    }
  }
  return gutter;
}

/// Poppler reads short paragraphs that stand side by side in turn. This puts one column after the
/// other, between the blocks that span both.
void order_columns(PdfPage& page, const Box& gutter) {
  const auto spans = [&](const Box& it) {
    return it.right > gutter.right && it.left < gutter.left;
  };
  const auto is_outside = [&](const PdfBlock& it) {
    return it.box().shared_height(gutter) <= 0 || spans(it.box());
  };
  for (auto begin = page.begin(); begin != page.end();) {
    begin = std::find_if_not(begin, page.end(), is_outside);
    const auto end = std::find_if(begin, page.end(), is_outside);
    if (begin == end) { break; }
    const UCharDirection way =
        u_charDirection(static_cast<UChar32>(first_character(begin->lines[0].text)));
    const bool is_leftward = way == U_RIGHT_TO_LEFT || way == U_RIGHT_TO_LEFT_ARABIC;
    std::stable_partition(begin, end, [&](const PdfBlock& it) {
      return (it.box().left < gutter.left) != is_leftward;
    });
    begin = end;
  }
}

bool share_rows(const Box& a, const Box& b, const std::vector<Box>& gutters) {
  const Box& left = a.left < b.left ? a : b;
  const Box& right = a.left < b.left ? b : a;
  if (left.right > right.left || !a.is_level_with(b)) { return false; }
  return std::ranges::none_of(gutters, [&](const Box& gutter) {
    return gutter.shared_height(a) > 0 && left.right < gutter.right && right.left > gutter.left;
  });
}

/// Takes a region, and those that stand beside it as further cells.
std::vector<const Region*> take_neighbours(Region& first, std::vector<Region*>& candidates,
                                           const std::vector<Box>& gutters) {
  std::vector<const Region*> group{&first};
  first.is_taken = true;
  for (std::size_t i = 0; i < group.size(); ++i) {
    for (Region* other : candidates) {
      if (other->is_taken || !share_rows(group[i]->box, other->box, gutters)) { continue; }
      other->is_taken = true;
      group.push_back(other);
    }
  }
  return group;
}

/// Regions that are read together: a paragraph, or the cells of tables.
struct Cluster {
  std::vector<const Region*> regions;  // empty: another cluster has taken them
  Box box;
  bool is_table = false;

  void take(Cluster& other) {
    box.include(other.box);
    std::ranges::move(std::exchange(other.regions, {}), std::back_inserter(regions));
  }
};

/// Returns whether a cluster has further rows of a table, or the only cell of a row.
bool belongs_to(const Cluster& table, const Cluster& other) {
  const Box& box = other.box;
  const float size = other.regions[0]->lines[0].size;
  const float gap = -table.box.shared_height(box);
  if (size == 0 || box.left > table.box.right || box.right < table.box.left) { return false; }
  if (other.is_table) { return gap < 2.5F * size; }
  const bool is_within = box.left > table.box.left - size && box.right < table.box.right + 3 * size;
  // A sum may stand alone below its column. So may a page's number, which is shorter.
  const std::string& text = other.regions[0]->lines[0].text;
  const bool is_sum = is_figure(text) && text.size() > 3 && box.top > table.box.top;
  return (is_within && gap < -0.5F * size) || (is_within && is_sum && gap < size);
}

/// Returns whether a paragraph stands between two tables.
bool are_parted(const Box& a, const Box& b, const std::vector<Cluster>& clusters) {
  return std::ranges::any_of(clusters, [&](const Cluster& it) {
    return !it.is_table && !it.regions.empty() && 2 * it.box.width() > a.width() &&
           it.box.bottom > std::min(a.bottom, b.bottom) && it.box.top < std::max(a.top, b.top) &&
           it.box.left < a.right && it.box.right > a.left;
  });
}

void join_tables(std::vector<Cluster>& clusters) {
  for (Cluster& table : clusters) {
    for (std::size_t size = 0; table.is_table && size < table.regions.size();) {
      size = table.regions.size();
      for (Cluster& other : clusters) {
        if (&other != &table && !other.regions.empty() && belongs_to(table, other) &&
            !(other.is_table && are_parted(table.box, other.box, clusters))) {
          table.take(other);
        }
      }
    }
  }
}

void add_tables(const Cluster& cluster, std::vector<PdfParagraph>& paragraphs) {
  std::vector<PdfLine> lines;
  for (const Region* region : cluster.regions) {
    lines.insert(lines.end(), region->lines.begin(), region->lines.end());
  }
  for (PdfRows& rows : tables_of(std::move(lines))) {
    const PdfRow& top = rows[0];
    // A heading's number may stand far before it.
    const bool is_numbered = top.size() == 2 &&
                             top[0].text.find_first_not_of("0123456789.") == std::string::npos &&
                             !is_figure(top[1].text);
    if (rows.size() == 1 && (top.size() == 1 || is_numbered)) {
      paragraphs.push_back({top[0].text + (is_numbered ? " " + top[1].text : ""), top[0].size});
    } else {
      paragraphs.push_back({"", top[0].size, std::move(rows)});
    }
  }
}

}  // namespace

std::vector<PdfParagraph> paragraphs_of(PdfPage page, const LineJoiner& joiner) {
  std::size_t lines = 0;
  for (const PdfBlock& block : page) { lines += block.lines.size(); }
  const bool is_searched = lines <= kLinesSearchedMax;
  std::vector<Box> gutters;
  if (is_searched) {
    attach_markers(page);
    part_into_stacks(page);
    join_spaced_lines(page);
    const std::vector<Box> short_ones = gutters_between(regions_of(page, true));
    for (const Box& gutter : short_ones) {
      const auto covers = [&](const Box& it) {
        return it.left >= gutter.left && it.right <= gutter.right && it.shared_height(gutter) > 0;
      };
      if (std::ranges::any_of(gutters, covers)) { continue; }
      order_columns(page, gutters.emplace_back(whole_gutter(gutter, short_ones, page)));
    }
  }
  std::vector<Region> regions = regions_of(page, is_searched);
  std::vector<Region*> candidates;
  for (Region& region : regions) {
    // Prose beside other prose is a column of the page; beside short texts, it is a cell.
    const auto borders = [&region](const Box& gutter) {
      return gutter.shared_height(region.box) > 0;
    };
    const bool is_column =
        region.is_prose() && (region.lines.size() > 5 || region.lines[0].size == 0 ||
                              std::ranges::any_of(gutters, borders));
    if (is_searched && !is_column) { candidates.push_back(&region); }
  }
  std::vector<Cluster> clusters;
  for (Region& region : regions) {
    if (region.is_taken) { continue; }
    Cluster& cluster = clusters.emplace_back(Cluster{{&region}, region.box});
    if (!std::ranges::binary_search(candidates, &region)) { continue; }
    cluster.regions = take_neighbours(region, candidates, gutters);
    for (const Region* cell : cluster.regions) { cluster.box.include(cell->box); }
    cluster.is_table = cluster.regions.size() > 1;
  }
  join_tables(clusters);
  std::vector<PdfParagraph> paragraphs;
  for (const Cluster& cluster : clusters) {
    if (cluster.regions.size() > 1) { add_tables(cluster, paragraphs); }
    if (cluster.regions.size() == 1) {
      paragraphs.push_back(paragraph_of(*cluster.regions[0], joiner));
    }
  }
  return paragraphs;
}

}  // namespace murmur::extract
