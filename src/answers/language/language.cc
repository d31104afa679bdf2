#include "answers/language/language.h"

#include <unicode/ucnv.h>
#include <unicode/uloc.h>
#include <unicode/uniset.h>
#include <algorithm>
#include <array>
#include <cmath>
#include <string>
#include <vector>

#include "answers/language/words.h"
#include "base/text.h"

#ifndef MURMUR_WITHOUT_CLD2  // its headers need those of the standard library first
#include <cld2/public/compact_lang_det.h>
#include <cld2/public/encodings.h>
#endif

namespace murmur::document {
namespace {

struct Language {
  std::string_view code;
  Script script;
  std::string_view words;  ///< frequent ones, each between spaces
};

// clang-format off
constexpr auto kLanguages = std::to_array<Language>({
    {"eng", Script::Latin, " the is are was were what who when where which why how does do"
        " did of to a in for and has have i my we our much many am or "},
    {"deu", Script::Latin, " der die das den dem ein eine ist sind war was wer wann wo wie"
        " warum welche welcher welches welchem welchen wird hat gibt ich und im von für"
        " viel viele wir haben habe mein meine unser unsere als am auf bei mit noch nicht oder "},
    {"fra", Script::Latin, " le la les un une est sont quel quelle quels qui quand où "
        "comment combien pourquoi que de du des dans et pour en je ai nous "},
    {"spa", Script::Latin, " el la los las un una es son qué quién cuál cuándo dónde cómo "
        "cuánto cuántos cuántas de del en y por para que he hemos "},
    {"por", Script::Latin, " o a os as um uma é são que quem qual quando onde como quanto "
        "quantos de do da em no na para "},
    {"ita", Script::Latin, " il lo la le gli un una è sono che chi cosa qual quale quando "
        "dove come quanto quanti di del della nel per "},
    {"nld", Script::Latin, " de het een is zijn wat wie wanneer waar hoe hoeveel welke "
        "waarom van voor ik "},
    {"pol", Script::Latin, " jest są co kto kiedy gdzie jak jaki jaka jakie ile czy "
        "dlaczego się w na z "},
    {"tur", Script::Latin, " ne nedir kim kimdir nerede nasıl kaç hangi neden zaman mi mı "
        "bir ve "},
    {"ind", Script::Latin, " apa siapa kapan mana berapa bagaimana mengapa yang adalah di "
        "dan "},
    {"vie", Script::Latin, " là gì ai nào đâu bao nhiêu của có không khi "},
    {"rus", Script::Cyrillic, " что кто когда где как сколько какой какая почему это "},
    {"ukr", Script::Cyrillic, " що хто коли де як скільки який яка чому це є "},
    {"chi_sim", Script::Chinese, " 么 吗 这 个 谁 时 为 几 里 请 说 码 钱 号 "},
    {"chi_tra", Script::Chinese, " 麼 嗎 這 個 誰 時 為 幾 裡 請 說 碼 錢 號 "},
    {"jpn", Script::Japanese, ""},
    {"kor", Script::Korean, ""},
    {"ara", Script::Arabic, ""},
    {"hin", Script::Devanagari, ""},
    {"tha", Script::Thai, ""},
});
// clang-format on

/// Returns whether a text has a Han character that the simplified script's standard lacks. CLD2
/// takes many short texts without one for traditional.
[[maybe_unused]] bool has_traditional_character(const std::string& text) {
  UErrorCode status = U_ZERO_ERROR;
  const icu::LocalUConverterPointer converter(ucnv_open("GB2312", &status));
  icu::UnicodeSet simplified;
  ucnv_getUnicodeSet(converter.getAlias(), simplified.toUSet(), UCNV_ROUNDTRIP_SET, &status);
  return icu::UnicodeSet(U'一', U'鿿')
             .removeAll(simplified)
             .containsSome(icu::UnicodeString::fromUTF8(text)) != 0;
}

}  // namespace

std::string_view language_of(std::string_view text, std::string_view likely, double lead) {
  constexpr std::size_t kSampleBytes = 4096;
  const Script script = script_of(text);
  const std::string plain = comparable(utf8_prefix(text, kSampleBytes));
  const std::vector<Span> words = atoms_in(plain);
  return std::ranges::max_element(
             kLanguages, {},
             [&](const Language& language) -> double {
               if (language.script != script) { return -1; }
               const auto count = std::ranges::count_if(words, [&](Span word) {
                 return language.words.find(" " + std::string(word.in(plain)) + " ") !=
                        std::string_view::npos;
               });
               const auto score = static_cast<double>(count);
               return language.code == likely ? std::floor(1.5 * score) + lead : score;
             })
      ->code;
}

bool is_frequent(std::string_view word, std::string_view language) {
  return std::ranges::any_of(kLanguages, [&](const Language& it) {
    return it.code == language && it.words.find(" " + std::string(word) + " ") != it.words.npos;
  });
}

std::string language_in(const std::string& text, [[maybe_unused]] bool may_guess,
                        [[maybe_unused]] const char* likely) {
#ifdef MURMUR_WITHOUT_CLD2
  return std::string(language_of(text, "eng"));
#else
  std::array<CLD2::Language, 3> languages{};
  std::array<int, 3> percents{};
  std::array<double, 3> scores{};
  int bytes = 0;
  bool is_reliable = false;
  const CLD2::CLDHints hints{likely, nullptr, CLD2::UNKNOWN_ENCODING, CLD2::UNKNOWN_LANGUAGE};
  const CLD2::Language found =
      CLD2::ExtDetectLanguageSummary(text.c_str(), static_cast<int>(text.size()), true, &hints,
                                     may_guess ? CLD2::kCLDFlagBestEffort : 0, languages.data(),
                                     percents.data(), scores.data(), nullptr, &bytes, &is_reliable);
  if (found == CLD2::UNKNOWN_LANGUAGE || !(may_guess || is_reliable)) { return {}; }
  if (found == CLD2::CHINESE) { return "chi_sim"; }
  if (found == CLD2::CHINESE_T) { return has_traditional_character(text) ? "chi_tra" : "chi_sim"; }
  // Tesseract's data is for one script, and some of its names are not those of ISO 639.
  std::string code = uloc_getISO3Language(CLD2::LanguageCode(found));
  const bool is_cyrillic = script_of(text) == Script::Cyrillic;
  if (is_cyrillic && (code == "aze" || code == "uzb")) { return code + "_cyrl"; }
  if (!is_cyrillic && code == "srp") { return code + "_latn"; }
  for (const auto& [iso, name] : {std::pair("tgl", "fil"), {"kur", "kmr"}, {"nno", "nor"}}) {
    if (code == iso) { return name; }
  }
  return code;
#endif
}

}  // namespace murmur::document
