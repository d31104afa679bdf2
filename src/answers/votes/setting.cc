#include "answers/votes/setting.h"

#include "answers/votes/option_form.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/sentence.h"
#include "base/trim.h"

namespace murmur::moa {

Setting setting_for(std::string_view text, const Asked& asked) {
  using document::Script;
  Notation notation{.tongue = tongue_of(asked.words)};
  if (notation.tongue == Tongue::Any) {  // a question such as "17 * 24?" has no language
    notation.tongue = tongue_of(words_of(plain(text.substr(0, kSentenceBytesMax))));
  }
  if (notation.tongue == Tongue::Any) {
    const std::string lower = plain(text);
    const Script script = asked.script == Script::Latin ? document::script_of(lower) : asked.script;
    notation.is_japanese = script == Script::Japanese;
    if (script == Script::Latin || script == Script::Cyrillic || script == Script::Other) {
      notation.sign = decimal_sign_in(lower);
      if (notation.sign == DecimalSign::Unknown) { notation.sign = decimal_sign_in(asked.words); }
    }
  }
  Setting setting{asked, notation};
  setting.asked.words = with_plain_numerals(asked.words, notation);
  return setting;
}

std::string as_read(std::string_view text, const Setting& setting) {
  return with_latin_labels(with_plain_numerals(plain_with_case(text), setting.notation),
                           setting.asked);
}

std::string_view without_thoughts(std::string_view text) {
  text = behind_last(text, "</think>");
  return trimmed(text).starts_with("<think>") ? std::string_view() : text;
}

}  // namespace murmur::moa
