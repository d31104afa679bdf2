#include "answers/language/words.h"

#include <unicode/brkiter.h>
#include <unicode/bytestream.h>
#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>
#include <unicode/uscript.h>
#include <unicode/utext.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <numeric>
#include <optional>
#include <utility>

#include "answers/language/characters.h"
#include "answers/language/sentences.h"
#include "base/hash.h"
#include "base/key_spelling.h"
#include "base/result.h"
#include "base/text.h"

namespace murmur::document {
namespace {

/// Longer words are compared by this many letters. That removes most endings in any language that
/// has them, and needs no knowledge of the language.
constexpr int kStemLetters = 5;

using Breaks = std::unique_ptr<icu::BreakIterator>;

/// Calls `take(span, status)` for each piece between two breaks.
template <class Take>
void split(icu::BreakIterator& breaks, std::string_view text, const Take& take) {
  UErrorCode error = U_ZERO_ERROR;
  const icu::LocalUTextPointer view(
      utext_openUTF8(nullptr, text.data(), static_cast<std::int64_t>(text.size()), &error));
  breaks.setText(view.getAlias(), error);
  MURMUR_ASSERT(U_SUCCESS(error));
  std::int32_t begin = breaks.first();
  for (std::int32_t end = breaks.next(); end != icu::BreakIterator::DONE; end = breaks.next()) {
    take(Span{static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(end)},
         breaks.getRuleStatus());
    begin = end;
  }
}

/// Returns a new iterator. Copying one is far cheaper than loading its rules.
template <icu::BreakIterator* (*Create)(const icu::Locale&, UErrorCode&)>
Breaks breaks_by() {
  static const Breaks kOriginal = [] {
    UErrorCode error = U_ZERO_ERROR;
    Breaks made(Create(icu::Locale::getRoot(), error));
    MURMUR_ASSERT(U_SUCCESS(error));
    return made;
  }();
  return Breaks(kOriginal->clone());
}

/// Returns the character at `at`, and moves behind it.
[[gnu::always_inline]] inline UChar32 take_character(std::string_view text, std::size_t& at) {
  if (at < text.size() && static_cast<unsigned char>(text[at]) < 0x80) { return text[at++]; }
  const auto [code, size] = first_code_point(text.substr(at));
  at += size;
  return static_cast<UChar32>(code);
}

Term term_of(std::string_view letters) {
  TraceHash hash;
  hash.add(letters);
  return static_cast<Term>(hash.value());
}

/// Returns the part of a word that is compared. Numbers and codes count whole.
std::string_view stem_of(std::string_view word) {
  if (std::ranges::any_of(word, moa::is_digit)) { return word; }
  std::size_t end = 0;
  for (int i = 0; i < kStemLetters && end < word.size(); ++i) { take_character(word, end); }
  // Short words would keep the most common ending of plurals.
  return word.substr(0, end > 3 && word[end - 1] == 's' ? end - 1 : end);
}

bool is_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

bool is_ideograph(UChar32 sign) {
  return sign >= 0x3000 && u_hasBinaryProperty(sign, UCHAR_IDEOGRAPHIC) != 0;
}

bool is_hangul(UChar32 sign) {
  return sign >= 0x1100 && u_getIntPropertyValue(sign, UCHAR_HANGUL_SYLLABLE_TYPE) != 0;
}

/// Korean joins particles and endings to a word, and nouns to each other. The first syllable and
/// the pairs of syllables stay the same.
void add_syllable_terms(std::string_view word, std::vector<Term>& terms) {
  for (std::size_t at = 0, begin = 0; at < word.size();) {
    const std::size_t here = at;
    take_character(word, at);
    terms.push_back(term_of(word.substr(begin, at - begin)));
    begin = here;
  }
}

/// Returns the length of a word without the Korean particle of a number or a name, as in "API를".
std::size_t length_before_hangul(std::string_view word) {
  for (std::size_t at = 0; at < word.size();) {
    const std::size_t here = at;
    if (is_hangul(take_character(word, at))) { return here; }
  }
  return word.size();
}

void add_atoms(std::string_view text, Span word, std::vector<Span>& atoms) {
  const bool is_decimal = word.in(text).find_first_not_of("0123456789.") == std::string_view::npos;
  bool is_open = false;
  for (std::size_t at = word.begin; at < word.end;) {
    const auto begin = static_cast<std::uint32_t>(at);
    const UChar32 sign = take_character(text, at);
    if (u_ispunct(sign) != 0 && !is_decimal) {
      is_open = false;
      continue;
    }
    if (!is_open || is_ideograph(sign)) { atoms.push_back({begin, begin}); }
    atoms.back().end = static_cast<std::uint32_t>(at);
    is_open = !is_ideograph(sign);
  }
}

enum class Sign { Letter, Digit, Gap, Other };

/// Only the letters of the alphabets up to Cyrillic count as such, and only ASCII's digits.
Sign kind_of(UChar32 sign) {
  constexpr UChar32 kAlphabetsEnd = 0x530;
  if (sign < 0x80) {
    const bool is_letter = (sign >= 'a' && sign <= 'z') || (sign >= 'A' && sign <= 'Z');
    return is_letter ? Sign::Letter : sign >= '0' && sign <= '9' ? Sign::Digit : Sign::Gap;
  }
  const int role = u_getIntPropertyValue(sign, UCHAR_WORD_BREAK);
  if (sign < kAlphabetsEnd && role == U_WB_ALETTER && u_isalpha(sign) != 0) { return Sign::Letter; }
  const bool is_sign = (U_GET_GC_MASK(sign) & (U_GC_P_MASK | U_GC_SC_MASK | U_GC_SM_MASK)) != 0;
  return is_sign && role == U_WB_OTHER ? Sign::Gap : Sign::Other;
}

/// Returns the atoms that ICU's words have, in a fifth of its time; or nothing if the text has a
/// sign that needs its rules.
std::optional<std::vector<Span>> simple_atoms_in(std::string_view text) {
  std::vector<Span> atoms;
  atoms.reserve(text.size() / 4);
  std::size_t word = 0;  // the first atom of the open word
  bool is_decimal = true;
  const auto end_word = [&] {
    if (std::exchange(is_decimal, true) && atoms.size() > word + 1) {
      atoms[word].end = atoms.back().end;
      atoms.resize(word + 1);
    }
    word = atoms.size();
  };
  Sign last = Sign::Gap;
  for (std::size_t at = 0; at < text.size();) {
    const auto begin = static_cast<std::uint32_t>(at);
    const UChar32 sign = take_character(text, at);
    const Sign kind = kind_of(sign);
    if (kind == Sign::Other) { return std::nullopt; }
    if (kind != Sign::Gap) {
      if (last == Sign::Gap) { atoms.push_back({begin, begin}); }
      atoms.back().end = static_cast<std::uint32_t>(at);
      is_decimal = is_decimal && kind == Sign::Digit;
    } else if (sign == '_' ||
               ((sign == '.' || sign == ',' || sign == ';' || sign == '\'') &&
                last == Sign::Digit && at < text.size() && moa::is_digit(text[at]))) {
      is_decimal = is_decimal && sign == '.';
    } else {
      end_word();
    }
    last = kind;
  }
  end_word();
  return atoms;
}

}  // namespace

bool has_question_mark(std::string_view request) {
  return std::ranges::any_of(std::array{"?", "？", "؟"},
                             [&](const char* mark) { return request.find(mark) != request.npos; });
}

std::vector<Span> sentences_in(std::string_view text) {
  // ICU ends a sentence at each line break, but text is often wrapped.
  std::string unwrapped(text);
  for (std::size_t at = text.find('\n'); at != std::string_view::npos && at + 1 < text.size();
       at = text.find('\n', at + 1)) {
    std::size_t next = at + 1;
    if (at > 0 && text[at - 1] != '\n' && u_islower(take_character(text, next)) != 0) {
      unwrapped[at] = ' ';
    }
  }
  std::vector<Span> sentences;
  split(*breaks_by<icu::BreakIterator::createSentenceInstance>(), unwrapped, [&](Span span, int) {
    while (span.begin < span.end && moa::is_space(text[span.begin])) { ++span.begin; }
    while (span.begin < span.end && moa::is_space(text[span.end - 1])) { --span.end; }
    if (span.begin == span.end) { return; }
    const bool goes_on = !sentences.empty() && sentences.back().end + 1 == span.begin &&
                         unwrapped[span.begin - 1] == ' ' && text[span.begin - 2] == '.' &&
                         !ends_sentence(Span{sentences.back().begin, span.begin - 2}.in(text),
                                        text.substr(span.begin - 2));
    if (!goes_on) { sentences.push_back(span); }
    sentences.back().end = span.end;
  });
  return sentences;
}

std::vector<Span> words_in(std::string_view text) {
  std::vector<Span> words;
  split(*breaks_by<icu::BreakIterator::createWordInstance>(), text, [&](Span span, int status) {
    if (status >= UBRK_WORD_NONE_LIMIT) { words.push_back(span); }
  });
  return words;
}

std::string comparable(std::string_view text) {
  std::string lower = lowered(text);  // ICU is slow at each sign that it has to change
  if (is_ascii(lower)) { return lower; }
  UErrorCode error = U_ZERO_ERROR;
  const icu::Normalizer2* folding = icu::Normalizer2::getNFKCCasefoldInstance(error);
  MURMUR_ASSERT(U_SUCCESS(error));
  std::string result;
  icu::StringByteSink<std::string> sink(&result);
  folding->normalizeUTF8(0, {lower.data(), static_cast<std::int32_t>(lower.size())}, sink, nullptr,
                         error);
  MURMUR_ASSERT(U_SUCCESS(error));
  return result;
}

std::vector<Span> atoms_in(std::string_view text) {
  if (auto simple = simple_atoms_in(text)) { return *std::move(simple); }
  std::vector<Span> atoms;
  for (const Span word : words_in(text)) { add_atoms(text, word, atoms); }
  return atoms;
}

std::vector<Term> terms_in(std::string_view text) {
  const std::string plain = comparable(text);
  std::vector<Term> terms;
  Span last_sign;  // the last ideograph
  terms.reserve(plain.size() / 4);
  for (const Span atom : atoms_in(plain)) {
    const std::string_view word = atom.in(plain);
    const std::size_t other = length_before_hangul(word);
    if (other > 0) { terms.push_back(term_of(stem_of(word.substr(0, other)))); }
    add_syllable_terms(word.substr(other), terms);
    std::size_t at = atom.begin;
    if (!is_ideograph(take_character(plain, at))) { continue; }
    // The dictionary splits a name differently in each sentence. Pairs of signs always match.
    if (last_sign.end == atom.begin && last_sign.end > 0) {
      terms.push_back(term_of(Span{last_sign.begin, atom.end}.in(plain)));
    }
    last_sign = atom;
  }
  return terms;
}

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
