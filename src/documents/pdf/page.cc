#include "documents/pdf/page.h"

#include <unicode/normalizer2.h>
#include <unicode/ubidi.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <utility>

#include "answers/document/document.h"
#include "answers/prompt/token_estimate.h"
#include "base/trim.h"
#include "documents/text/ascii.h"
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
      // Word's bullets are private characters of the fonts Symbol and Wingdings.
      append_character(usual, c == 0xF0B7 || c == 0xF0A7 ? U'•' : c);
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
  return is_raised && is_exponent(before, after) ? "^" : "";
}

}  // namespace

float Box::shared_height(const Box& other) const {
  return std::min(bottom, other.bottom) - std::max(top, other.top);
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
    if (row == "###PAGE###") { pages_.emplace_back(); }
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
  const std::vector<PdfWord> words = std::exchange(words_, {});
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
  if (line.text.empty()) { return; }
  tokens_ += prompt::estimated_tokens(line.text);
  if (std::exchange(begins_block_, false)) { pages_.back().emplace_back(); }
  pages_.back().back().lines.push_back(std::move(line));
}

}  // namespace murmur::extract
