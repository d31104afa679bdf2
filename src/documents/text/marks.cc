#include "documents/text/marks.h"

#include <array>
#include <cstddef>
#include <utility>

#include "base/text.h"
#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

std::string roman(std::int64_t number) {
  constexpr std::array<std::pair<int, const char*>, 13> kNumerals{{{1000, "m"},
                                                                   {900, "cm"},
                                                                   {500, "d"},
                                                                   {400, "cd"},
                                                                   {100, "c"},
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

// Adobe's encoding Symbol, from 0x20 and from 0xA0. A space stands for a piece of a large sign.
constexpr std::u32string_view kLowSymbols =
    U" !∀#∃%&∋()∗+,−./0123456789:;<=>?≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_"
    U"‾αβχδεφγηιϕκλµνοπθρστυϖωξψζ{|}∼";
constexpr std::u32string_view kHighSymbols =
    U"€ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…  ↵ℵℑℜ℘⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓"
    U"◊〈®©™∑           〉∫";
static_assert(kLowSymbols['m' - 0x20] == U'µ' && kHighSymbols[0xF2 - 0xA0] == U'∫');

// The signs of Wingdings that people use for bullets, arrows and answers.
constexpr std::u32string_view kWingdingCodes =
    U"JKLlnoqv\x9F\xA7\xA8\xD8\xDF\xE0\xE1\xE2\xE8\xFB\xFC\xFD\xFE";
constexpr std::u32string_view kWingdings = U"☺😐☹●■☐☐❖•▪☐➢←→↑↓→✗✓☒☑";
static_assert(kWingdingCodes.size() == kWingdings.size());

}  // namespace

std::string spelled(std::int64_t number, std::string_view first) {
  std::string text = std::to_string(number);
  if (number < 1 || number > 3999) { return text; }
  if (first.starts_with("一") && number < 100) { return chinese(number); }
  if (is_among(first, "i I")) { text = roman(number); }
  if (is_among(first, "a A")) {
    text.assign(static_cast<std::size_t>((number + 25) / 26),
                static_cast<char>('a' + (number - 1) % 26));
  }
  if (is_among(first, "A I")) {
    for (char& c : text) { c = static_cast<char>(c - 'a' + 'A'); }
  }
  return text;
}

SignFont sign_font(std::string_view name) {
  if (name == "Symbol") { return SignFont::Symbol; }
  if (name == "Wingdings") { return SignFont::Wingdings; }
  return name.starts_with("Wingdings") || name == "Webdings" ? SignFont::Other : SignFont::None;
}

char32_t shown_sign(char32_t character, SignFont font) {
  const bool is_private = character >= 0xE000 && character <= 0xF8FF;
  if (font == SignFont::None) {
    // Word's bullets, in a file that does not name their font.
    if (character == 0xF0B7 || character == 0xF0A7) { return U'•'; }
    return is_private ? 0 : character;
  }
  const char32_t code = is_private ? character - 0xF000 : character;
  if (code > 0xFF || code <= ' ') { return is_private && code != ' ' ? 0 : code; }
  if (font == SignFont::Symbol) {
    const std::u32string_view signs = code < 0xA0 ? kLowSymbols : kHighSymbols;
    const std::size_t index = code - (code < 0xA0 ? 0x20 : 0xA0);
    return index < signs.size() && signs[index] != ' ' ? signs[index] : 0;
  }
  const std::size_t index = kWingdingCodes.find(code);
  return font == SignFont::Wingdings && index < kWingdings.size() ? kWingdings[index] : 0;
}

}  // namespace murmur::extract
