#include "moa/answers/concluded.h"

#include <algorithm>

#include "moa/answers/fact_form.h"
#include "moa/answers/number_form.h"
#include "moa/answers/number_words.h"
#include "moa/answers/option_form.h"
#include "moa/answers/plain_text.h"
#include "moa/answers/sentence.h"
#include "moa/answers/wording.h"

namespace murmur::moa {
namespace {

/// Returns a sentence without the numbers that its question has: "spiders have 6 legs" of "3
/// spiders have 6 legs".
std::string without_numbers_of(const Asked& asked, std::string_view sentence) {
  std::string rest;
  while (!sentence.empty()) {
    const std::size_t end = std::min(sentence.find(' '), sentence.size());
    const std::string_view word = sentence.substr(0, end);
    sentence.remove_prefix(std::min(end + 1, sentence.size()));
    const std::string spaced = " " + std::string(without_punctuation(word)) + " ";
    const bool repeats =
        as_number(without_punctuation(word)) && asked.words.find(spaced) != std::string::npos;
    if (!repeats) { rest.append(rest.empty() ? "" : " ").append(word); }
  }
  return rest;
}

}  // namespace

std::optional<std::string> number_in(std::string_view sentence, const Setting& setting) {
  const Notation notation = setting.notation;
  const Tongue tongue = notation.tongue;
  const std::string& given = setting.asked.words;
  if (auto number = as_number(without_punctuation(sentence))) { return number; }
  if (auto tuple = as_tuple(without_punctuation(behind_last(sentence, "=")))) { return tuple; }
  if (parts_of(sentence).predicate.starts_with("not ")) { return std::nullopt; }
  if (auto formula = as_formula(behind_last(parts_of(sentence).predicate, "="))) { return formula; }
  bool concludes = false;
  for (const std::string_view mark : {" so ", "=", " equals ", " equal ", " gives ", " makes ",
                                      " leaves ", " comes to ", " adds up to ", " to get "}) {
    const std::string_view behind = behind_last(sentence, mark);
    if (behind.size() == sentence.size() || !first_number(behind, tongue)) { continue; }
    sentence = behind;
    concludes = true;
  }
  if (!concludes) {
    const std::string rest = without_numbers_of(setting.asked, sentence);
    // Without words such as "so", only the order shows which number a calculation leads to.
    const bool calculates = !setting.is_english() && first_number(given, tongue);
    if (auto number = calculates ? last_number(rest, given, tongue) : std::nullopt) {
      return number;
    }
    if (auto number = first_number(parts_of(rest).predicate, tongue)) { return number; }
    if (auto number = first_number(rest, tongue)) { return number; }
    if (auto number = spelled_number(sentence, notation, given)) { return number; }
  }
  if (auto number = first_number(parts_of(sentence).predicate, tongue)) { return number; }
  if (auto number = first_number(sentence, tongue)) { return number; }
  return spelled_number(sentence, notation);
}

std::optional<std::string> unmarked_number(std::string_view text, const Setting& setting) {
  constexpr std::size_t kOpeningWordsMax = 2;
  const std::string& given = setting.asked.words;
  const Notation notation = setting.notation;
  const auto has_number = [&](std::string_view part) {
    return first_number(part, notation.tongue) || spelled_number(part, notation);
  };
  const std::string_view first = first_sentence(text);
  // "A spider has 8 legs." adds little to its question but the number.
  const std::string added = fact_in(first, setting).value_or("");
  const auto opening = has_number(added) ? number_in(first, setting) : as_number(first);
  // A question that gives no numbers asks for knowledge, and more numbers are only remarks.
  const bool is_recalled = given.size() > 1 && !has_number(given) &&
                           text.find('=') == std::string_view::npos && first != "1";
  const bool adds_little = split_words(added).size() <= kOpeningWordsMax || !setting.is_english();
  if (opening && is_recalled && adds_little) { return opening; }
  const auto last_in = [&](std::string_view line) {
    line.remove_prefix(line.size() - std::min(line.size(), kSentenceBytesMax));
    const auto number = last_number(behind_last(line, ". "), given, notation.tongue);
    return number ? number : last_number(line, given, notation.tongue);
  };
  const std::string_view line = closing_line(text);
  if (auto number = last_in(line)) { return number; }
  const std::string_view above =
      last_line(text.substr(0, text.size() - text_behind(text, line).size() - line.size()));
  const bool has_result = above.find('=') != std::string_view::npos;
  if (opening && !has_result) { return opening; }
  if (line.size() > kSentenceBytesMax) { return opening; }
  if (has_result) { return last_in(above); }
  return spelled_number(behind_last(without_punctuation(line), ". "), notation, given);
}

std::optional<std::string> unmarked_option(std::string_view cased, const Asked& asked) {
  const std::string_view cased_line = closing_line(cased);
  const std::string first = without_case(first_sentence(cased));
  const std::string line = without_case(without_punctuation(cased_line));
  const auto opening = as_option(first);
  if (opening && cased_line.size() == cased.size()) { return opening; }
  // A last line that begins with a letter may only end a list that discusses each option.
  const auto named = lone_option(first_sentence(cased), asked.options);
  if ((opening || named) && as_option(line)) { return opening ? opening : named; }
  if (auto option = last_option(line)) { return option; }
  if (opening) { return opening; }
  if (auto option = last_option(first)) { return option; }
  if (named) { return named; }
  const std::string_view last = behind_last(without_punctuation(cased_line), ". ");
  if (auto option = lone_option(last.substr(0, kSentenceBytesMax), asked.options)) {
    return option;
  }
  if (auto option = quoted_option(first, asked.options)) { return option; }
  return quoted_option(without_case(last), asked.options);
}

}  // namespace murmur::moa
