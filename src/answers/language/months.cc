#include "answers/language/months.h"

#include <unicode/dtfmtsym.h>

#include <map>
#include <vector>

#include "answers/language/words.h"

namespace murmur::document {
namespace {

using Symbols = icu::DateFormatSymbols;

std::vector<std::string> months_of(const std::string& language, Symbols::DtContextType context,
                                   Symbols::DtWidthType width) {
  UErrorCode error = U_ZERO_ERROR;
  const Symbols symbols(icu::Locale(language.starts_with("chi") ? "zh" : language.c_str()), error);
  std::int32_t count = 0;
  const icu::UnicodeString* const names = symbols.getMonths(count, context, width);
  std::vector<std::string> all;
  for (std::int32_t i = 0; i < count; ++i) { names[i].toUTF8String(all.emplace_back()); }
  return all;
}

std::map<std::string, MonthWord> month_words() {
  std::map<std::string, MonthWord> words{
      {"", {}}, {"sept", {9, false, "eng"}}, {"mrz", {3, false, "deu"}}};
  for (const char* language : {"eng", "deu", "deu_AT", "fra", "spa", "ita", "por", "nld", "swe",
                               "dan", "pol", "tur", "ind", "rus", "ukr", "ara", "hin", "tha"}) {
    for (const auto width : {Symbols::WIDE, Symbols::ABBREVIATED}) {
      for (const auto context : {Symbols::FORMAT, Symbols::STANDALONE}) {
        unsigned month = 0;
        for (std::string& name : months_of(language, context, width)) {
          std::erase(name, '.');
          const MonthWord word{++month, width == Symbols::WIDE};
          words.emplace(comparable(name), word).first->second.languages.append(" ") += language;
        }
      }
    }
  }
  return words;
}

}  // namespace

const MonthWord& month_word(std::string_view word) {
  static const auto kWords = month_words();
  const auto found = kWords.find(comparable(word));
  return found == kWords.end() ? kWords.at("") : found->second;
}

unsigned month_named(std::string_view word, std::string_view language) {
  const MonthWord& it = month_word(word);
  // A question may be too short to show its language.
  return word.size() > 3 || it.is_of(language) || it.is_of("eng") || it.is_of("deu") ? it.month : 0;
}

std::string name_of_month(unsigned month, std::string_view language) {
  const auto names = months_of(std::string(language), Symbols::STANDALONE, Symbols::WIDE);
  return month <= names.size() ? names[month - 1] : std::to_string(month);
}

}  // namespace murmur::document
