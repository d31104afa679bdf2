#include "answers/votes/sentence.h"

#include <algorithm>
#include <array>
#include <string>

#include "answers/language/characters.h"
#include "answers/language/sentences.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/wording.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// Returns where the colon of a line such as "richtige antwort: b" stands, or npos.
std::size_t label_end(std::string_view line) {
  constexpr std::size_t kLabelWordsMax = 3;
  constexpr std::size_t kLabelBytesMax = 60;
  const std::size_t colon = line.substr(0, kLabelBytesMax).find(':');
  if (colon == std::string_view::npos) { return colon; }
  const std::string_view label = line.substr(0, colon);
  const bool is_label = std::ranges::none_of(label, is_digit) && !label.starts_with('-') &&
                        code_point_count(label) > 1 &&
                        split_words(label).size() <= kLabelWordsMax &&
                        (colon + 1 == line.size() || is_space(line[colon + 1]));
  return is_label ? colon : std::string_view::npos;
}

}  // namespace

std::string_view first_sentence(std::string_view text) {
  text = text.substr(std::min(text.find_first_not_of(" \t\r\n:"), text.size()));
  text = utf8_prefix(text, kSentenceBytesMax);
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\n' || document::ends_sentence(text.substr(0, i), text.substr(i))) {
      return text.substr(0, i);
    }
  }
  return text;
}

SentenceParts parts_of(std::string_view sentence) {
  SentenceParts parts{{}, sentence};
  for (const std::string_view verb : {" is ", " are ", " was ", " were "}) {
    const std::size_t at = parts.predicate.rfind(verb);
    if (at == std::string_view::npos) { continue; }
    const std::size_t begin = static_cast<std::size_t>(parts.predicate.data() - sentence.data());
    const std::string_view before = sentence.substr(0, begin + at);
    if (before.ends_with(" that") || before.ends_with(" which") || before.ends_with(" who")) {
      continue;
    }
    parts = {before, parts.predicate.substr(at + verb.size())};
  }
  return parts;
}

std::string_view behind_last(std::string_view text, std::string_view mark) {
  const std::size_t at = text.rfind(mark);
  return at == std::string_view::npos ? text : text.substr(at + mark.size());
}

std::string_view text_before(std::string_view text, std::string_view part) {
  return text.substr(0, static_cast<std::size_t>(part.data() - text.data()));
}

std::string_view text_behind(std::string_view text, std::string_view part) {
  return text.substr(text_before(text, part).size() + part.size());
}

std::string_view without_exclamation(std::string_view text) {
  const std::string_view rest = text_behind(text, first_sentence(text));
  return rest.starts_with('!') && !trimmed(rest.substr(1)).empty() ? trimmed(rest.substr(1)) : text;
}

std::string_view last_line(std::string_view text) {
  const std::string_view filled = trimmed(text);
  return filled.empty() ? text.substr(0, 0) : behind_last(filled, "\n");
}

std::string_view closing_line(std::string_view text) {
  const std::string_view line = last_line(text);
  const std::string_view before = text_before(text, line);
  const bool is_courtesy = (line.ends_with('!') || line.ends_with('?')) &&
                           line.find_first_of("0123456789):") == std::string_view::npos;
  return is_courtesy && !trimmed(before).empty() ? last_line(before) : line;
}

bool begins_with_label(std::string_view text) {
  return label_end(text.substr(0, text.find('\n'))) != std::string_view::npos;
}

std::string_view myriads_behind(std::string_view text) {
  constexpr std::array<std::string_view, 6> kUnits{"万", "萬", "亿", "億", "만", "억"};
  text = text.substr(std::min(text.find_first_not_of(" \\)]$*"), text.size()));
  const std::string_view sign = text.substr(0, first_code_point(text).size);
  return std::ranges::count(kUnits, sign) > 0 ? sign : std::string_view();
}

std::string_view labelled_value(std::string_view text) {
  const std::string_view line = closing_line(text);
  const std::string_view above = last_line(text_before(text, line));
  const std::size_t colon = label_end(line);
  const std::size_t colon_above = label_end(above);
  if (colon_above == std::string_view::npos) {
    return colon == std::string_view::npos ? std::string_view() : trimmed(line.substr(colon + 1));
  }
  const bool stands_below = colon == std::string_view::npos && colon_above + 1 == above.size();
  return stands_below ? line : std::string_view();
}

std::vector<std::string_view> bold_parts(std::string_view markdown) {
  constexpr std::string_view kStars = "**";
  constexpr std::size_t kBoldBytesMax = 60;
  constexpr std::size_t kPartsMax = 100;
  std::vector<std::string_view> parts;
  for (std::size_t open = markdown.find(kStars);
       open != markdown.npos && parts.size() < kPartsMax;) {
    const std::size_t begin = open + kStars.size();
    const std::size_t close = markdown.find(kStars, begin);
    if (close == std::string_view::npos) { break; }
    const std::string_view part = markdown.substr(begin, close - begin);
    const std::string_view behind = markdown.substr(close + kStars.size());
    const bool is_label = part.find(':') != part.npos || part.find("：") != part.npos ||
                          behind.starts_with(':') || behind.starts_with("：");
    if (!is_label && part.size() <= kBoldBytesMax && myriads_behind(behind).empty()) {
      parts.push_back(part);
    }
    open = markdown.find(kStars, close + kStars.size());
  }
  return parts;
}

}  // namespace murmur::moa
