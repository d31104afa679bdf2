#include "answers/document/script.h"

#include <unicode/unistr.h>
#include <unicode/uscript.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <optional>

#include "base/utf8.h"

namespace murmur::document {
namespace {

/// Returns nothing for characters that all scripts share, such as digits and punctuation.
std::optional<Script> script_of_letter(UChar32 letter) {
  UErrorCode error = U_ZERO_ERROR;
  switch (uscript_getScript(letter, &error)) {
    case USCRIPT_INVALID_CODE:
    case USCRIPT_COMMON:
    case USCRIPT_INHERITED:
    case USCRIPT_UNKNOWN: return std::nullopt;
    case USCRIPT_LATIN: return Script::Latin;
    case USCRIPT_BOPOMOFO:
    case USCRIPT_HAN: return Script::Chinese;
    case USCRIPT_HIRAGANA:
    case USCRIPT_KATAKANA: return Script::Japanese;
    case USCRIPT_HANGUL: return Script::Korean;
    case USCRIPT_CYRILLIC: return Script::Cyrillic;
    case USCRIPT_ARABIC: return Script::Arabic;
    case USCRIPT_DEVANAGARI: return Script::Devanagari;
    case USCRIPT_THAI: return Script::Thai;
    default: return Script::Other;
  }
}

}  // namespace

std::string_view to_string(Script script) {
  constexpr std::array<std::string_view, kScripts.size()> kNames{
      "latin",  "chinese",    "japanese", "korean", "cyrillic",
      "arabic", "devanagari", "thai",     "other"};
  return kNames[static_cast<std::size_t>(script)];
}

Script script_of(std::string_view text) {
  constexpr std::size_t kSampleBytes = 4096;
  constexpr std::size_t kOneIn = 10;
  constexpr std::size_t kLettersMin = 2;  // a single one is a symbol, such as pi
  std::array<std::size_t, kScripts.size()> letters{};
  const auto letters_in = [&](Script script) -> std::size_t& {
    return letters[static_cast<std::size_t>(script)];
  };
  const icu::UnicodeString wide = icu::UnicodeString::fromUTF8(utf8_prefix(text, kSampleBytes));
  for (std::int32_t at = 0; at < wide.length(); at = wide.moveIndex32(at, 1)) {
    if (const auto script = script_of_letter(wide.char32At(at))) { ++letters_in(*script); }
  }
  const std::size_t all = std::accumulate(letters.begin(), letters.end(), std::size_t{0});
  // Japanese is written with Chinese characters too.
  if (letters_in(Script::Japanese) * kOneIn > letters_in(Script::Chinese)) {
    letters_in(Script::Japanese) += letters_in(Script::Chinese);
  }
  letters_in(Script::Latin) = 0;
  const Script most = std::ranges::max(kScripts, {}, letters_in);
  return letters_in(most) >= kLettersMin && letters_in(most) * kOneIn >= all ? most : Script::Latin;
}

}  // namespace murmur::document
