#include "moa/answers/option_form.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <set>
#include <utility>

#include "base/trim.h"
#include "moa/answers/characters.h"
#include "moa/answers/plain_text.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kOptionBytesMax = 300;
/// Only the end of a longer line is searched, because the time grows with the square of its labels.
constexpr std::size_t kLineBytesMax = 2000;

/// Returns where a label such as "b)" stands between white space, or npos.
std::size_t find_label(std::string_view text, std::string_view label, std::size_t from) {
  for (std::size_t at = text.find(label, from); at != std::string_view::npos;
       at = text.find(label, at + 1)) {
    const std::size_t end = at + label.size();
    if ((at == 0 || is_space(text[at - 1])) && end < text.size() && is_space(text[end])) {
      return at;
    }
  }
  return std::string_view::npos;
}

/// `label` is that of the first option. An option ends at the next label, or with its line.
std::vector<std::string> options_labelled(std::string_view question, std::string label) {
  std::vector<std::string> options;
  char& letter = label[label.find('a')];
  std::size_t at = find_label(question, label, 0);
  while (at != std::string_view::npos && letter < 'z') {
    const std::size_t begin = at + label.size();
    ++letter;
    at = find_label(question, label, begin);
    const std::string_view text = trimmed(question.substr(begin, at - begin));
    options.push_back(words_of(text.substr(0, std::min(text.find('\n'), kOptionBytesMax))));
  }
  return options;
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
  return words.starts_with(" eliminated ") ||
         ends_with_any({" not ", " isn t ", " rather than ", " instead of ", " rules out "});
}

}  // namespace

std::vector<std::string> listed_options(std::string_view question) {
  for (const char* label : {"a)", "(a)", "a.", "a:"}) {
    std::vector<std::string> options = options_labelled(question, label);
    if (options.size() > 1) { return options; }
  }
  return {};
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

std::optional<std::string> quoted_option(std::string_view sentence,
                                         std::span<const std::string> options) {
  const std::string words = words_of(sentence);
  std::vector<std::size_t> quoted;
  for (std::size_t i = 0; i < options.size(); ++i) {
    if (options[i] != " " && words.find(options[i]) != std::string::npos) { quoted.push_back(i); }
  }
  if (quoted.empty()) { return std::nullopt; }
  const std::size_t longest =
      std::ranges::max(quoted, {}, [&](std::size_t i) { return options[i].size(); });
  const std::string& text = options[longest];
  const bool is_ambiguous = std::ranges::any_of(quoted, [&](std::size_t i) {
    return i != longest && (text == options[i] || text.find(options[i]) == std::string::npos);
  });
  const auto denies = [](std::string_view it) { return it.find(" not ") != std::string::npos; };
  if (is_ambiguous || (denies(words) && !denies(text))) { return std::nullopt; }
  return std::string(1, static_cast<char>('a' + longest));
}

}  // namespace murmur::moa
