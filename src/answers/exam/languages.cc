#include <algorithm>

#include "answers/exam/table.h"
#include "base/text.h"

namespace murmur::moa::exam {
namespace {

/// A section begins with its name in brackets, on a line of its own.
Language language_in(std::string_view text) {
  const auto section = [&](const std::string& name) {
    const std::string head = "\n[" + name + "]\n";
    const std::size_t start = std::min(text.find(head), text.size() - head.size()) + head.size();
    return trimmed(text.substr(start, text.find("\n[", start) - start));
  };
  return {.number_only = section("number_only"),
          .reason_first = section("reason_first"),
          .name_only = section("name_only"),
          .letter_only = section("letter_only"),
          .or_words = section("or_words"),
          .stories = section("stories"),
          .facts = section("facts"),
          .options = section("options"),
          .formats = section("formats"),
          .nouns = section("nouns"),
          .paragraphs = section("paragraphs"),
          .people = section("people"),
          .teams = section("teams")};
}

}  // namespace

// The files in questions/.
extern const std::string_view kEnglishText;
extern const std::string_view kChineseText;
extern const std::string_view kJapaneseText;
extern const std::string_view kRussianText;
extern const std::string_view kArabicText;
extern const std::string_view kHindiText;
extern const std::string_view kKoreanText;
extern const std::string_view kThaiText;

const Language kEnglish = language_in(kEnglishText);
const Language kChinese = language_in(kChineseText);
const Language kJapanese = language_in(kJapaneseText);
const Language kRussian = language_in(kRussianText);
const Language kArabic = language_in(kArabicText);
const Language kHindi = language_in(kHindiText);
const Language kKorean = language_in(kKoreanText);
const Language kThai = language_in(kThaiText);

}  // namespace murmur::moa::exam
