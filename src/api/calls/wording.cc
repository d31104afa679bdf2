#include "api/calls/wording.h"

#include <unicode/locid.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "answers/language/language.h"
#include "answers/language/words.h"
#include "base/text.h"

namespace murmur::calls {

std::string folded(std::string_view text) {
  std::string out;
  return icu::UnicodeString::fromUTF8(text).foldCase().toUTF8String(out);
}

bool is_in(const std::string& folded_text, std::string_view part) {
  return folded_text.find(folded(part)) != std::string::npos;
}

std::string without_quotations(std::string_view message) {
  const icu::UnicodeString text = icu::UnicodeString::fromUTF8(message);
  const auto is_letter = [&](std::int32_t at) { return u_isalpha(text[at]) != 0; };
  icu::UnicodeString kept;
  std::int32_t begin = -1;  // of the open quotation in `kept`
  for (std::int32_t at = 0; at < text.length(); ++at) {
    const bool is_apostrophe =
        (text[at] == u'\'' || text[at] == u'’') && is_letter(at - 1) && is_letter(at + 1);
    if (!is_apostrophe && u_hasBinaryProperty(text[at], UCHAR_QUOTATION_MARK) != 0) {
      if (begin == 1 && at + 1 == text.length()) { return std::string(message); }
      if (begin >= 0) { kept.replace(begin, kept.length(), u'X'); }
      begin = begin < 0 ? kept.length() + 1 : -1;
    }
    kept += text[at];
  }
  std::string out;
  return kept.toUTF8String(out);
}

std::string_view first_sentence_of(std::string_view text) {
  const std::vector<document::Span> sentences = document::sentences_in(text);
  return sentences.empty() ? text : sentences.front().in(text);
}

std::string_view last_sentence_of(std::string_view text) {
  const std::vector<document::Span> sentences = document::sentences_in(text);
  return sentences.empty() ? text : sentences.back().in(text);
}

std::string one_sentence_like(std::string_view message) {
  const std::string code = document::language_in(to_valid_utf8(message), true, "en");
  if (code == "eng" || code != document::language_of(message, code, 0.5)) { return "one sentence"; }
  icu::UnicodeString name;
  std::string words = "one ";
  icu::Locale(code.substr(0, 3).c_str()).getDisplayLanguage(icu::Locale::getEnglish(), name);
  return name.toUTF8String(words) + " sentence";
}

bool spells_out(std::string_view command, std::string_view description,
                std::string_view arguments) {
  const std::vector<document::Term> described = document::terms_in(first_sentence_of(description));
  const std::vector<document::Term> given = document::terms_in(arguments);
  const std::string_view language = document::language_of(description, "eng");
  const std::string plain = document::comparable(command);
  bool has_deed = false;
  for (const document::Span word : document::atoms_in(plain)) {
    if (document::is_frequent(word.in(plain), language)) { continue; }
    for (const document::Term term : document::terms_in(word.in(plain))) {
      if (std::ranges::count(given, term) > 0) { continue; }
      if (std::ranges::count(described, term) == 0) { return false; }
      has_deed = true;
    }
  }
  return has_deed;
}

bool may_come_from(std::string_view text, std::string_view value, bool is_number) {
  if (is_number) { return text.find_first_of("0123456789") != std::string_view::npos; }
  const std::vector<document::Term> said = document::terms_in(text);
  return std::ranges::find_first_of(said, document::terms_in(value)) != said.end();
}

}  // namespace murmur::calls
