#include "documents/markup/word_styles.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "documents/text/ascii.h"
#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

constexpr int kBodyOutlineLevel = 9;
constexpr int kAncestorsMax = 20;

std::size_t list_level(std::string_view text) {
  return std::min(number_or<std::size_t>(text, 0), WordLists::kLevels - 1);
}

std::string roman(std::int64_t number) {
  constexpr std::array<std::pair<int, const char*>, 9> kNumerals{{{100, "c"},
                                                                  {90, "xc"},
                                                                  {50, "l"},
                                                                  {40, "xl"},
                                                                  {10, "x"},
                                                                  {9, "ix"},
                                                                  {5, "v"},
                                                                  {4, "iv"},
                                                                  {1, "i"}}};
  std::string text;
  for (const auto& [value, numeral] : kNumerals) {
    for (; number >= value; number -= value) { text += numeral; }
  }
  return text;
}

/// Requires a number from 1 to 99.
std::string chinese(std::int64_t number) {
  constexpr std::u32string_view kDigits = U"十一二三四五六七八九";
  const auto value = static_cast<std::size_t>(number);
  std::string text;
  if (value >= 20) { append_character(text, kDigits[value / 10]); }
  if (value >= 10) { append_character(text, kDigits[0]); }
  if (value % 10 != 0) { append_character(text, kDigits[value % 10]); }
  return text;
}

std::string spelled(std::int64_t number, std::string_view format) {
  if (format == "none") { return ""; }
  if (number < 1 || number > 99) { return std::to_string(number); }
  if (format.starts_with("chineseCounting") || format == "japaneseCounting") {
    return chinese(number);
  }
  std::string text = std::to_string(number);
  if (format.ends_with("Roman")) { text = roman(number); }
  if (format.ends_with("Letter")) {
    text.assign(static_cast<std::size_t>((number + 25) / 26),
                static_cast<char>('a' + (number - 1) % 26));
  }
  if (format == "upperRoman" || format == "upperLetter") {
    for (char& c : text) { c = static_cast<char>(c - 'a' + 'A'); }
  }
  return text;
}

}  // namespace

void ParagraphFormat::read(const Element& element) {
  const std::string_view value = element["val"];
  if (element.name == "pStyle" || element.name == "basedOn") { style = value; }
  if (element.name == "numId") { list = value; }
  if (element.name == "ilvl") { level = list_level(value); }
  if (element.name == "outlineLvl") { is_heading = number_or(value, 0) < kBodyOutlineLevel; }
}

bool WordStyles::open(const Element& element) {
  if (element.name == "style") { open_ = &styles_[std::string(element["styleId"])]; }
  if (open_ == nullptr) { return true; }
  open_->read(element);
  if (element.name == "name") {  // in English, whatever the language of the program
    const std::string name = lowered(element["val"]);
    if (name.starts_with("heading ") || name == "title") { open_->is_heading = true; }
  }
  return true;
}

ParagraphFormat WordStyles::resolved(ParagraphFormat format) const {
  for (int i = 0; i < kAncestorsMax && !format.style.empty(); ++i) {
    const auto found = styles_.find(format.style);
    if (found == styles_.end()) { break; }
    const ParagraphFormat& parent = found->second;
    format.style = parent.style;
    if (!format.is_heading) { format.is_heading = parent.is_heading; }
    if (!format.list) { format.list = parent.list; }
    if (!format.level) { format.level = parent.level; }
  }
  return format;
}

bool WordLists::open(const Element& element) {
  const std::string_view name = element.name;
  const std::string_view value = element["val"];
  if (name == "abstractNum") {
    open_definition_ = &definitions_[std::string(element["abstractNumId"])];
    open_list_ = nullptr;
  } else if (name == "num") {
    open_list_ = &lists_[std::string(element["numId"])];
  } else if (name == "lvl" || name == "lvlOverride") {
    open_level_ = list_level(element["ilvl"]);
  } else if (open_list_ != nullptr) {
    if (name == "abstractNumId") { open_list_->definition = value; }
    if (name == "startOverride") { open_list_->restarts[open_level_] = number_or(value, 1); }
  } else if (open_definition_ != nullptr) {
    Level& level = (*open_definition_)[open_level_];
    if (name == "start") { level.start = number_or(value, 1); }
    if (name == "numFmt") { level.format = value; }
    if (name == "lvlText") { level.pattern = value.substr(0, 100); }
  }
  return true;
}

std::string WordLists::next_label(const std::string& list, std::size_t level) {
  const auto found = lists_.find(list);
  if (found == lists_.end()) { return ""; }
  Levels& levels = definitions_[found->second.definition];
  Level& own = levels[level];
  own.count = own.count ? *own.count + 1 : own.start;
  if (const auto restart = found->second.restarts.extract(level)) { own.count = restart.mapped(); }
  for (std::size_t deeper = level + 1; deeper < kLevels; ++deeper) { levels[deeper].count.reset(); }
  if (own.format == "bullet") { return "-"; }
  std::string_view pattern = own.pattern;
  std::string label(take_until(pattern, '%'));
  while (!pattern.empty()) {
    const Level& named = levels[std::min(static_cast<std::size_t>(pattern[0] - '1'), kLevels - 1)];
    label += spelled(named.count.value_or(named.start), named.format);
    pattern.remove_prefix(1);
    label += take_until(pattern, '%');
  }
  return label;
}

}  // namespace murmur::extract
