#include "moa/answers/plain_text.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>

#include "moa/answers/characters.h"

namespace murmur::moa {
namespace {

/// A LaTeX command or a piece of markup: its length, and the text that it stands for.
struct Sign {
  std::size_t size;
  std::string meaning;
  bool is_fraction = false;
};

Sign command_at(std::string_view text) {
  constexpr std::array<std::string_view, 6> kOfTypeOnly{"text",   "textbf", "mathrm",
                                                        "mathbf", "left",   "right"};
  std::size_t end = 1;
  while (end < text.size() && is_letter(text[end])) { ++end; }
  const std::string_view name = text.substr(1, end - 1);
  if (name.empty()) {  // such as \( or \%, where the second character may count
    const bool counts = text.size() > 1 && (text[1] == '%' || is_word(text[1]));
    return {std::min<std::size_t>(counts ? 1 : 2, text.size()), ""};
  }
  if (name.ends_with("frac")) {
    const std::string_view parts = text.substr(end, 2);  // single digits need no braces
    const bool is_short = parts.size() == 2 && std::ranges::all_of(parts, is_digit);
    return is_short ? Sign{end + 2, {parts[0], '/', parts[1]}, true} : Sign{end, "", true};
  }
  const bool of_type = std::find(kOfTypeOnly.begin(), kOfTypeOnly.end(), name) != kOfTypeOnly.end();
  return {end, std::string(of_type ? "" : name)};
}

std::optional<Sign> sign_at(std::string_view text) {
  using Replacement = std::pair<std::string_view, const char*>;
  // "}{" is the middle of \frac{15}{2}.
  constexpr std::array<Replacement, 16> kMarkup{{{"}{", "/"},
                                                 {"’", "'"},
                                                 {"√", "sqrt"},
                                                 {"π", "pi"},
                                                 {"±", "pm"},
                                                 {"−", "-"},
                                                 {"**", ""},
                                                 {"`", ""},
                                                 {"\"", ""},
                                                 {"$", ""},
                                                 {"{", ""},
                                                 {"}", ""},
                                                 {"“", ""},
                                                 {"”", ""},
                                                 {"€", ""},
                                                 {"£", ""}}};
  constexpr std::array<Replacement, 5> kFractions{
      {{"½", "1/2"}, {"⅓", "1/3"}, {"⅔", "2/3"}, {"¼", "1/4"}, {"¾", "3/4"}}};
  if (is_letter(text[0]) || text[0] == ' ') { return std::nullopt; }
  if (text[0] == '\\') { return command_at(text); }
  for (const auto& [sign, meaning] : kMarkup) {
    if (text.starts_with(sign)) { return Sign{sign.size(), meaning}; }
  }
  for (const auto& [sign, meaning] : kFractions) {
    if (text.starts_with(sign)) { return Sign{sign.size(), meaning, true}; }
  }
  return std::nullopt;
}

}  // namespace

std::string plain(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::optional<Sign> sign = sign_at(text);
    if (sign) {
      // The fraction in "2½" is not another digit of its whole number.
      if (sign->is_fraction && !out.empty() && is_digit(out.back())) { out += ' '; }
      out += sign->meaning;
      text.remove_prefix(sign->size);
      continue;
    }
    const char c = text[0];
    out += (c >= 'A' && c <= 'Z') ? static_cast<char>(c - 'A' + 'a') : c;
    text.remove_prefix(1);
  }
  return out;
}

std::string_view without_punctuation(std::string_view text) {
  const std::size_t end = text.find_last_not_of(" \t\r\n.,;:!?'*_");
  text = text.substr(0, end == std::string_view::npos ? 0 : end + 1);
  // A point at the start may belong to a number.
  return text.substr(std::min(text.find_first_not_of(" \t\r\n,;:!?'*_"), text.size()));
}

std::string words_of(std::string_view text) {
  std::string words = " ";
  for (const char c : text) {
    if (is_word(c)) {
      words += c;
    } else if (words.back() != ' ') {
      words += ' ';
    }
  }
  if (words.back() != ' ') { words += ' '; }
  return words;
}

}  // namespace murmur::moa
