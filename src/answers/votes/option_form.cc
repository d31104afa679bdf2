#include "answers/votes/option_form.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <set>
#include <utility>

#include "answers/language/characters.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/vocabulary.h"
#include "answers/votes/wording.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kOptionBytesMax = 300;
/// Only the end of a longer line is searched, because the time grows with the square of its labels.
constexpr std::size_t kLineBytesMax = 2000;

/// The letters with which options are labelled, in order. The first alphabet is the normal form.
constexpr std::array<std::string_view, 12> kLabelAlphabets{"abcdefghijklmnopqrstuvwxy",
                                                           "абвгдеж",
                                                           "αβγδεζ",
                                                           "أبجده",
                                                           "ابجده",
                                                           "אבגדה",
                                                           "कखगघ",
                                                           "अबसद",
                                                           "กขคงจ",
                                                           "가나다라마",
                                                           "アイウエオ",
                                                           "甲乙丙丁戊"};
/// Cyrillic letters that look like the Latin "a" to "e" as capitals; "д" only sounds like "d".
constexpr std::string_view kLookAlikes = "авсде";

/// Returns a letter of an alphabet whose letters have equal sizes; empty behind its last one.
std::string_view label_letter(std::string_view alphabet, std::size_t index) {
  const std::size_t size = first_code_point(alphabet).size;
  return alphabet.substr(std::min(index * size, alphabet.size()), size);
}

/// Returns where a label such as "b)" stands after white space and before its option, or npos.
std::size_t find_label(std::string_view text, std::string_view label, std::size_t from) {
  for (std::size_t at = text.find(label, from); at != std::string_view::npos;
       at = text.find(label, at + 1)) {
    const std::string_view behind = text.substr(at + label.size());
    if ((at > 0 && !is_space(text[at - 1])) || behind.empty()) { continue; }
    if (!is_space(behind[0]) && !is_digit(behind[0])) { continue; }
    // "a, " is the Chinese label "A、", but also the beginning of "a, b and c".
    const bool needs_sign = label.ends_with(',') && at > 0 && text[at - 1] != '\n';
    const char32_t next = first_code_point(behind.substr(1)).code;
    if (!needs_sign || is_unspaced(next) || (next >= U'0' && next <= U'9')) { return at; }
  }
  return std::string_view::npos;
}

/// A label is a letter between `open` and `close`. An option ends at the next label, or with its
/// line.
std::vector<std::string> options_labelled(std::string_view question, std::string_view alphabet,
                                          std::string_view open, std::string_view close) {
  std::vector<std::string> options;
  const auto find_option = [&](std::size_t index, std::size_t from) {
    const std::string_view letter = label_letter(alphabet, index);
    if (letter.empty()) { return std::string_view::npos; }
    return find_label(question, std::string(open).append(letter).append(close), from);
  };
  const std::size_t label_size = open.size() + label_letter(alphabet, 0).size() + close.size();
  for (std::size_t at = find_option(0, 0); at != std::string_view::npos;) {
    const std::size_t begin = at + label_size;
    at = find_option(options.size() + 1, begin);
    const std::string_view text = trimmed(question.substr(begin, at - begin));
    if (text.empty() && close == ",") { return {}; }
    options.push_back(words_of(text.substr(0, std::min(text.find('\n'), kOptionBytesMax))));
  }
  return options;
}

/// Returns the alphabet in which a question labels its options.
std::string_view alphabet_of(const Asked& asked) {
  for (const std::string_view alphabet : kLabelAlphabets) {
    const std::string_view letter = label_letter(alphabet, asked.options.size() - 1);
    const std::string last = " " + std::string(letter) + asked.options.back();
    if (!letter.empty() && asked.words.find(last) != std::string::npos) { return alphabet; }
  }
  return kLabelAlphabets[0];
}

/// Returns whether a letter of another script is a label, and not a word or a part of one.
bool stands_as_label(std::string_view before, char32_t letter, std::string_view behind) {
  const char32_t last = last_code_point(before).code;
  const char32_t next = first_code_point(behind).code;
  if (is_in_word(last) && !is_han(letter) && !is_hiragana(last)) { return false; }
  if (is_in_word(next)) { return is_hiragana(next); }
  if (next != U' ') { return next != U'-' && next != U'\''; }
  // "В" begins many a Russian sentence.
  const std::string_view clause =
      trimmed(before.substr(before.size() - std::min<std::size_t>(before.size(), 2)));
  return is_capital(letter) && !clause.empty() && is_word(clause.back());
}

/// Returns whether this text rejects the option that follows it: "it is b, not (a) or".
bool rejects_next(std::string_view text) {
  const std::size_t point = text.rfind(". ");
  std::string words = words_of(point == std::string_view::npos ? text : text.substr(point));
  const auto ends_with_any = [&](std::initializer_list<std::string_view> ends) {
    return std::ranges::any_of(ends, [&](std::string_view end) { return words.ends_with(end); });
  };
  const auto drop_word = [&] { words.resize(words.rfind(' ', words.size() - 2) + 1); };
  if (words.ends_with(" option ")) { drop_word(); }
  while (ends_with_any({" or ", " nor "})) {
    drop_word();
    if (words.size() > 1) { drop_word(); }  // the option before it
  }
  const std::size_t last = words.size() > 1 ? words.rfind(' ', words.size() - 2) : 0;
  return words.starts_with(" eliminated ") || has_denial(words.substr(last)) ||
         ends_with_any({" isn t ", " rather than ", " instead of ", " rules out "});
}

}  // namespace

std::vector<std::string> listed_options(std::string_view question) {
  using Frame = std::pair<std::string_view, std::string_view>;
  constexpr std::array<Frame, 5> kFrames{{{"", ")"}, {"(", ")"}, {"", "."}, {"", ":"}, {"", ","}}};
  for (const std::string_view alphabet : kLabelAlphabets) {
    if (question.find(label_letter(alphabet, 0)) == std::string_view::npos) { continue; }
    for (const auto& [open, close] : kFrames) {
      std::vector<std::string> options = options_labelled(question, alphabet, open, close);
      // Chinese sums name their people so, and Russian initials look like labels.
      const bool may_be_prose = alphabet != kLabelAlphabets[0] && close != ")";
      if (options.size() > (may_be_prose || close == "," ? 2U : 1U)) { return options; }
    }
  }
  return {};
}

std::string with_latin_labels(std::string_view text, const Asked& asked) {
  if (asked.options.empty()) { return std::string(text); }
  std::string_view alphabet = alphabet_of(asked);
  if (alphabet == kLabelAlphabets[0]) { alphabet = kLookAlikes; }
  std::string out;
  while (!text.empty()) {
    const CodePoint sign = first_code_point(text);
    const std::string_view letter = text.substr(0, sign.size);
    text.remove_prefix(sign.size);
    const std::size_t at = sign.size == 1 ? alphabet.npos : alphabet.find(without_case(letter));
    if (at == alphabet.npos || !stands_as_label(out, sign.code, text)) {
      out += letter;
      continue;
    }
    if (is_in_word(last_code_point(out).code)) { out += ' '; }
    out += static_cast<char>('A' + at / sign.size);
    if (is_in_word(first_code_point(text).code)) { out += ' '; }
  }
  return out;
}

std::optional<std::string> as_option(std::string_view phrase) {
  constexpr std::array<std::string_view, 9> kAfterLetter{
      ") ", ". ", ": ", " - ", "), ", " because ", ", because ", " since ", ", not "};
  if (phrase.starts_with("option ")) { phrase.remove_prefix(7); }
  if (phrase.starts_with('(')) { phrase.remove_prefix(1); }
  if (phrase.empty() || !is_letter(phrase[0])) { return std::nullopt; }
  const std::string rest = std::string(phrase.substr(1)) + " ";
  const bool is_label = rest == " " || std::ranges::any_of(kAfterLetter, [&](auto after) {
                          return rest.starts_with(after);
                        });
  return is_label ? std::optional(std::string(1, phrase[0])) : std::nullopt;
}

std::optional<std::string> as_options(std::string_view phrase,
                                      std::span<const std::string> options) {
  const std::string words = words_of(phrase);
  if (std::ranges::count(options, words) > 0) { return std::nullopt; }  // "d) a and b"
  std::set<char> letters;
  for (std::size_t at = 1; at < words.size(); at = words.find(' ', at) + 1) {
    if (words.compare(at, 4, "and ") == 0) { continue; }
    const bool is_label = is_letter(words[at]) && words[at + 1] == ' ' &&
                          static_cast<std::size_t>(words[at] - 'a') < options.size();
    if (!is_label) { return std::nullopt; }
    letters.insert(words[at]);
  }
  if (letters.size() < 2) { return std::nullopt; }
  std::string form;
  for (const char letter : letters) { form.append(form.empty() ? "" : ", ").push_back(letter); }
  return form;
}

std::optional<std::string> last_option(std::string_view line) {
  line.remove_prefix(line.size() - std::min(line.size(), kLineBytesMax));
  for (std::size_t at = line.rfind(')'); at != std::string_view::npos && at > 0;
       at = line.rfind(')', at - 1)) {
    const std::size_t begin = at > 1 && line[at - 2] == '(' ? at - 2 : at - 1;
    const bool alone = begin == 0 || is_space(line[begin - 1]);  // unlike in "f(x)"
    if (alone && is_letter(line[at - 1]) && !rejects_next(line.substr(0, begin))) {
      return std::string(1, line[at - 1]);
    }
  }
  if (const std::size_t named = line.rfind("option "); named != std::string_view::npos) {
    if (rejects_next(line.substr(0, named))) { return std::nullopt; }
    const std::string_view word = line.substr(named + 7);
    return as_option(without_punctuation(word.substr(0, word.find(' '))));
  }
  return as_option(without_punctuation(line.substr(line.find(':') + 1)));
}

std::optional<std::string> lone_option(std::string_view sentence,
                                       std::span<const std::string> options) {
  constexpr std::size_t kUnlistedOptions = 5;
  const std::size_t count = options.empty() ? kUnlistedOptions : options.size();
  std::set<char> letters;
  for (const std::string_view word : split_words(sentence)) {
    if (word.size() > 1 || word[0] < 'A' || word[0] >= 'A' + static_cast<int>(count)) { continue; }
    const char letter = without_case(word)[0];
    const auto at = static_cast<std::size_t>(word.data() - sentence.data());
    const std::string_view before = sentence.substr(0, at);
    const std::string_view behind = sentence.substr(at + 1);
    const bool is_attached = behind.starts_with('\'') || behind.starts_with('-') ||
                             (at > 0 && !is_space(before.back()) && before.back() != '(');
    const bool goes_on =
        behind.starts_with(' ') && has_case(first_code_point(behind.substr(1)).code);
    const bool may_be_word =
        goes_on && (letter == 'i' || (at == 0 && (letter == 'a' || letter == 'e')));
    const bool is_in_option = std::ranges::any_of(options, [&](const std::string& option) {
      return option.size() > 3 && option.find(std::string{' ', letter, ' '}) != option.npos &&
             letter != 'a';
    });
    const std::size_t comma = before.rfind(',');
    const std::size_t begin = comma == before.npos ? 0 : comma;
    const std::string_view clause = sentence.substr(begin, sentence.find(',', at) - begin);
    if (!is_attached && !may_be_word && !is_in_option && !has_denial(without_case(clause))) {
      letters.insert(letter);
    }
  }
  return letters.size() == 1 ? std::optional(std::string(1, *letters.begin())) : std::nullopt;
}

std::optional<std::string> concluded_option(std::string_view sentence,
                                            std::span<const std::string> options) {
  const std::size_t comma = sentence.rfind(',');
  if (comma == std::string_view::npos || sentence.size() > kLineBytesMax) { return std::nullopt; }
  auto last = lone_option(sentence.substr(comma + 1), options);
  const std::string_view before = sentence.substr(0, comma);
  std::set<std::string_view> others;
  for (const std::string_view word : split_words(before)) {
    const bool is_label = word.size() == 1 && word[0] >= 'A' &&
                          static_cast<std::size_t>(word[0] - 'A') < options.size();
    if (is_label && without_case(word) != last) { others.insert(word); }
  }
  const bool ends_with_it = last && without_case(sentence).ends_with(*last);
  const bool has_reasons = before.find(',') != std::string_view::npos && others.size() > 1;
  return ends_with_it && has_reasons ? last : std::nullopt;
}

std::optional<std::string> quoted_option(std::string_view sentence,
                                         std::span<const std::string> options) {
  const std::vector<std::string> keys = word_keys(sentence);
  std::vector<std::size_t> quoted;
  for (std::size_t i = 0; i < options.size(); ++i) {
    if (has_phrase(keys, word_keys(options[i]))) { quoted.push_back(i); }
  }
  if (quoted.empty()) { return std::nullopt; }
  const std::size_t longest =
      std::ranges::max(quoted, {}, [&](std::size_t i) { return options[i].size(); });
  const std::string& text = options[longest];
  const bool is_ambiguous = std::ranges::any_of(quoted, [&](std::size_t i) {
    return i != longest && (text == options[i] || text.find(options[i]) == std::string::npos);
  });
  if (is_ambiguous || (has_denial(sentence) && !has_denial(text))) { return std::nullopt; }
  return std::string(1, static_cast<char>('a' + longest));
}

}  // namespace murmur::moa
