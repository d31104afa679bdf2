#include "answers/votes/vocabulary.h"

#include <unicode/numberformatter.h>
#include <unicode/rbnf.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "answers/language/characters.h"
#include "answers/language/months.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/wording.h"

namespace murmur::moa {
namespace {

/// If two of these have the same word, the earlier one decides its meaning: "billion".
constexpr std::array kWordLocales{"en", "de", "es", "fr", "pt", "it", "nl", "pl",
                                  "tr", "ru", "uk", "ar", "hi", "th", "ko"};

// ICU has no words for yes, no, not and or.
constexpr std::string_view kYesWords =
    " yes ja sí sì oui sim tak evet ya да так ναι نعم أجل بله כן हाँ हां ใช่ 네 예 はい 是 是的 对 對"
    " 对的 對的 ";
constexpr std::string_view kNoWords =
    " no nein non não nee nej nie hayır tidak không нет ні όχι لا كلا خیر לא नहीं ไม่ ไม่ใช่ 아니요"
    " 아니오 いいえ 不 否 不是 不是的 不对 不對 ";
constexpr std::string_view kDenialWords =
    " no not never cannot nicht kein keine keinen nie pas non não niet geen inte değil tidak bukan "
    "không"
    " не нет ні δεν لا ليس ليست لم לא नहीं ไม่ 不 没 没有 无法 并非 而非 ";
/// These are parts of longer words.
constexpr std::array kDenialParts{"不是",   "不能",   "不会",   "不在",   "不知",   "不清楚",
                                  "不确定", "ません", "はない", "はなく", "らない", "아니",
                                  "아닙",   "않",     "없",     "ไม่"};
constexpr std::string_view kOrWords =
    " or oder o ou oppure lub czy veya yoksa atau или чи أم أو या หรือ 还是 或 或者 どちら 아니면 ";

bool is_listed(std::string_view word, std::string_view list) {
  return !word.empty() && word.find(' ') == std::string_view::npos &&
         list.find(" " + std::string(word) + " ") != std::string_view::npos;
}

bool has_listed(std::string_view text, std::string_view list) {
  return std::ranges::any_of(
      split_words(text), [&](std::string_view word) { return is_listed(simplified(word), list); });
}

/// Words with their values.
using Lexicon = std::map<std::string, unsigned, std::less<>>;

std::string plain_of(const icu::UnicodeString& wide) {
  std::string text;
  return plain(wide.toUTF8String(text));
}

/// Returns whether a word is long enough not to be another word in another language.
bool is_distinctive(std::string_view word) { return word.size() > 2 && code_point_count(word) > 1; }

void add_number_words(const icu::Locale& locale, Lexicon& lexicon) {
  UErrorCode error = U_ZERO_ERROR;
  const icu::RuleBasedNumberFormat rules(icu::URBNF_SPELLOUT, locale, error);
  for (std::int32_t set = 0; U_SUCCESS(error) && set < rules.getNumberOfRuleSetNames(); ++set) {
    const icu::UnicodeString name = rules.getRuleSetName(set);  // one for each gender and case
    if (name.startsWith(u"%spellout-cardinal") == 0) { continue; }
    const auto spelled = [&](std::int32_t value) {
      icu::UnicodeString text;
      icu::FieldPosition unused;
      std::string keys;
      rules.format(value, name, text, unused, error);
      for (const std::string& key : word_keys(plain_of(text))) { keys += key; }
      return keys;
    };
    const auto add = [&](const std::string& keys, std::int32_t value) {
      if (is_distinctive(keys)) { lexicon.emplace(keys, static_cast<unsigned>(value)); }
    };
    for (std::int32_t value = 0; value < 1000; value += value < 100 ? 1 : 100) {
      add(spelled(value), value);
    }
    const std::string both = spelled(120);  // Spanish has another word for 100 in it
    const std::string twenty = spelled(20);
    if (both.ends_with(twenty)) { add(both.substr(0, both.size() - twenty.size()), 100); }
  }
}

void add_power_words(const icu::Locale& locale, Lexicon& lexicon) {
  using icu::number::Notation;
  for (const auto& notation : {Notation::compactLong(), Notation::compactShort()}) {
    const auto format = icu::number::NumberFormatter::withLocale(locale).notation(notation);
    std::int64_t scale = 1000;
    for (unsigned power = 3; power <= 12; ++power, scale *= 10) {
      for (const std::int64_t count : {1, 2, 5}) {  // for the forms of the plural
        UErrorCode error = U_ZERO_ERROR;
        const std::string text = plain_of(format.formatInt(count * scale, error).toString(error));
        const std::string lead = std::to_string(count) + " ";
        if (!text.starts_with(lead)) { continue; }
        const std::string_view word = without_punctuation(std::string_view(text).substr(2));
        if (is_distinctive(word)) { lexicon.emplace(word, power); }
      }
    }
  }
}

/// Returns the words that `Add` finds in the locales. Each lexicon is built when it is first
/// needed; the largest takes about 0.1 s.
template <void (*Add)(const icu::Locale&, Lexicon&)>
const Lexicon& lexicon_for(Tongue tongue) {
  const auto of_first = [](std::size_t locales) {
    Lexicon lexicon;
    for (std::size_t i = 0; i < locales; ++i) { Add(icu::Locale(kWordLocales[i]), lexicon); }
    return lexicon;
  };
  if (tongue == Tongue::English) {
    static const Lexicon kEnglish = of_first(1);
    return kEnglish;
  }
  static const Lexicon kAll = of_first(kWordLocales.size());
  return kAll;
}

}  // namespace

Tongue tongue_of(std::string_view words) {
  // A title in another language's sentence may have two particles: "The Lord of the Rings".
  constexpr std::ptrdiff_t kParticlesMin = 3;
  constexpr std::array kAsking{" what ",  " how ",   " which ", " who ", " whom ",
                               " whose ", " where ", " when ",  " why "};
  constexpr std::array kParticles{" the ", " of ",   " is ",   " and ", " to ",   " for ",
                                  " are ", " with ", " that ", " it ",  " does ", " this "};
  const auto has = [&](const char* word) { return words.find(word) != std::string_view::npos; };
  const bool is_english =
      std::ranges::any_of(kAsking, has) || std::ranges::count_if(kParticles, has) >= kParticlesMin;
  return is_english ? Tongue::English : Tongue::Any;
}

std::optional<unsigned> number_named(std::string_view keys, Tongue tongue) {
  const Lexicon& numbers = lexicon_for<add_number_words>(tongue);
  const auto found = numbers.find(keys);
  return found == numbers.end() ? std::nullopt : std::optional(found->second);
}

std::size_t power_named(std::string_view word, Tongue tongue) {
  if (!is_distinctive(word)) { return 0; }
  const Lexicon& powers = lexicon_for<add_power_words>(tongue);
  const auto found = powers.find(word);
  return found == powers.end() ? 0 : found->second;
}

bool names_month(std::string_view word, Tongue tongue) {
  if (!is_distinctive(word)) { return false; }
  const document::MonthWord& named = document::month_word(word);
  return tongue == Tongue::Any ? named.is_whole : named.is_of("eng");
}

std::optional<std::string> as_yes_or_no(std::string_view phrase) {
  if (is_listed(phrase, kYesWords)) { return "yes"; }
  if (is_listed(phrase, kNoWords)) { return "no"; }
  return std::nullopt;
}

bool has_denial(std::string_view text) {
  const auto has = [&](const char* part) { return text.find(part) != std::string_view::npos; };
  return std::ranges::any_of(kDenialParts, has) || has_listed(text, kDenialWords);
}

bool has_alternatives(std::string_view text) { return has_listed(text, kOrWords); }

}  // namespace murmur::moa
