#include "answers/votes/wording.h"

#include <unicode/normalizer2.h>
#include <unicode/translit.h>
#include <unicode/uchar.h>

#include <algorithm>
#include <initializer_list>
#include <memory>

#include "answers/language/characters.h"
#include "answers/language/words.h"
#include "answers/votes/plain_text.h"
#include "base/result.h"

namespace murmur::moa {
namespace {

/// Returns the size of the word at the start of a text, or of all its letters without spaces.
std::size_t letter_run_size(std::string_view text) {
  const bool unspaced = is_unspaced(first_code_point(text).code);
  std::size_t end = 0;
  while (end < text.size()) {
    const CodePoint next = first_code_point(text.substr(end));
    const bool is_in_numeral = (next.code == U'.' || next.code == U',') && end > 0 &&
                               is_digit(text[end - 1]) && end + 1 < text.size() &&
                               is_digit(text[end + 1]);
    if (!is_in_numeral && (!is_in_word(next.code) || is_unspaced(next.code) != unspaced)) { break; }
    end += next.size;
  }
  return end;
}

using Respelling = std::unique_ptr<const icu::Transliterator>;

Respelling respelling_named(const char* name) {
  UErrorCode error = U_ZERO_ERROR;
  Respelling made(icu::Transliterator::createInstance(name, UTRANS_FORWARD, error));
  MURMUR_ASSERT(U_SUCCESS(error));
  return made;
}

/// May run on several threads, because ICU locks the rules while it applies them.
std::string respelled(std::string_view text, const Respelling& rules) {
  icu::UnicodeString wide = icu::UnicodeString::fromUTF8(text);
  rules->transliterate(wide);
  std::string out;
  return wide.toUTF8String(out);
}

/// Returns the words of a run of letters without spaces. ICU's dictionary splits many names, but
/// "印度" must not be a word of "印度尼西亚". So pieces stay together if they are katakana, or one
/// word in traditional characters, of which the dictionary knows more.
std::vector<document::Span> dictionary_words(std::string_view run) {
  constexpr std::size_t kNameLettersMin = 3;
  std::vector<document::Span> whole;
  if (is_han(first_code_point(run).code)) {
    static const Respelling kToTraditional = respelling_named("Hans-Hant");
    const std::string traditional = respelled(run, kToTraditional);
    if (traditional.size() == run.size()) { whole = document::words_in(traditional); }
  }
  std::vector<document::Span> words;
  auto around = whole.begin();
  for (const document::Span piece : document::words_in(run)) {
    while (around != whole.end() && around->end < piece.end) { ++around; }
    const bool is_in_name = !words.empty() && around != whole.end() &&
                            around->begin == words.back().begin &&
                            code_point_count(around->in(run)) >= kNameLettersMin;
    const bool is_in_katakana = is_katakana(last_code_point(run.substr(0, piece.begin)).code) &&
                                is_katakana(first_code_point(piece.in(run)).code);
    if (words.empty() || (!is_in_name && !is_in_katakana)) { words.push_back(piece); }
    words.back().end = piece.end;
  }
  return words;
}

/// Removes the accents of Latin and Greek letters, and the hamza of Arabic ones. In other scripts,
/// such marks make another letter.
std::string without_accents(std::string_view word) {
  UErrorCode error = U_ZERO_ERROR;
  const icu::Normalizer2* const parts = icu::Normalizer2::getNFDInstance(error);
  MURMUR_ASSERT(U_SUCCESS(error));
  icu::UnicodeString bare;
  while (!word.empty()) {
    const CodePoint letter = first_code_point(word);
    word.remove_prefix(letter.size);
    const auto code = static_cast<UChar32>(letter.code);
    icu::UnicodeString marked;
    const bool is_optional = parts->getDecomposition(code, marked) != 0 &&
                             (marked[0] < u'Ѐ' || marked[0] == u'ا' || code == U'ё');
    bare.append(is_optional ? marked.char32At(0) : code);
  }
  std::string out;
  return bare.toUTF8String(out);
}

/// Removes the first of these endings that leaves at least `stem_min` letters.
std::string_view without_ending(std::string_view word, std::size_t stem_min,
                                std::initializer_list<std::string_view> endings) {
  for (const std::string_view ending : endings) {
    if (!word.ends_with(ending)) { continue; }
    const std::string_view stem = word.substr(0, word.size() - ending.size());
    if (code_point_count(stem) >= stem_min) { return stem; }
  }
  return word;
}

/// Removes what grammar attaches to a name. A common beginning would not do as a rule: it makes
/// "Нигер" of "Нигерия", and "인도" of "인도네시아".
std::string_view without_affixes(std::string_view word) {
  constexpr std::string_view kArabicArticle = "ال";
  if (word.starts_with(kArabicArticle) && code_point_count(word) > 4) {
    return word.substr(kArabicArticle.size());
  }
  if (is_hangul(last_code_point(word).code)) {
    return without_ending(word, 1,
                          {"입니다", "이에요", "예요", "이다", "이며", "에서", "으로", "은", "는",
                           "이", "가", "을", "를", "의", "에"});
  }
  return without_ending(word, 3,
                        {"ого", "ому", "ами", "ой", "ей", "ий", "ый", "ым", "им", "ом", "ем",
                         "ая",  "ую",  "а",   "я",  "е",  "и",  "ы",  "у",  "ю",  "о",  "ь"});
}

}  // namespace

std::vector<std::string_view> split_words(std::string_view text) {
  std::vector<std::string_view> words;
  while (!text.empty()) {
    const CodePoint first = first_code_point(text);
    const std::string_view run = text.substr(0, letter_run_size(text));
    text.remove_prefix(std::max(run.size(), first.size));
    if (is_unspaced(first.code)) {
      for (const document::Span word : dictionary_words(run)) { words.push_back(word.in(run)); }
    } else if (!run.empty()) {
      words.push_back(run);
    }
  }
  return words;
}

std::string simplified(std::string_view word) {
  if (!is_han(first_code_point(word).code)) { return std::string(word); }
  static const Respelling kToSimplified = respelling_named("Hant-Hans");
  return respelled(word, kToSimplified);
}

std::string word_key(std::string_view word) {
  std::string lower = without_case(word);
  if (std::ranges::none_of(lower, is_beyond_ascii)) { return lower; }
  return simplified(without_affixes(without_accents(lower)));
}

std::vector<std::string> word_keys(std::string_view text) {
  std::vector<std::string> keys;
  for (const std::string_view word : split_words(text)) { keys.push_back(word_key(word)); }
  return keys;
}

bool has_phrase(std::span<const std::string> words, std::span<const std::string> phrase) {
  if (phrase.empty()) { return false; }
  if (!is_unspaced(first_code_point(phrase[0]).code)) {
    return std::search(words.begin(), words.end(), phrase.begin(), phrase.end()) != words.end();
  }
  std::string letters;
  for (const std::string& word : phrase) { letters += word; }
  for (std::size_t first = 0; first < words.size(); ++first) {
    std::string_view rest = letters;
    for (std::size_t i = first; i < words.size() && rest.starts_with(words[i]); ++i) {
      rest.remove_prefix(words[i].size());
      if (rest.empty()) { return true; }
    }
  }
  return false;
}

}  // namespace murmur::moa
