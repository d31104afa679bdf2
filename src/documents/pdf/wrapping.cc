#include "documents/pdf/wrapping.h"

#include <unicode/uchar.h>

#include <cmath>

#include "documents/text/ascii.h"
#include "documents/text/characters.h"

namespace murmur::extract {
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
  const bool is_next_column =
      gap < 0 && next.box.left > line.box.right && next.box.shared_height(line.box) <= 0;
  const char32_t first = first_character(next.text);
  if (line.box.width() > 25 * line.size && is_below && is_letter(first)) { return true; }
  return line.box.width() > 12 * line.size && (is_below || is_next_column) &&
         (is_lower(first) || needs_no_space(first));
}

bool is_wrapped(const PdfLine& line, const PdfLine& next, const Box& block) {
  if (begins_item(next)) { return false; }
  const std::string_view word = std::string_view(next.text).substr(0, next.text.find(' '));
  if (is_list_marker(word) &&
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

}  // namespace murmur::extract
