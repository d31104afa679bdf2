#include "answers/votes/concluded.h"

#include <algorithm>
#include <set>
#include <utility>

#include "answers/language/characters.h"
#include "answers/votes/fact_form.h"
#include "answers/votes/number_form.h"
#include "answers/votes/number_words.h"
#include "answers/votes/option_form.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/sentence.h"
#include "answers/votes/wording.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// Reads a result that is a whole equation, such as "3x + 4y + 14 = 0". In "x = 5", and in "a + b =
/// 7" if the question's words (`given`) ask for a + b, the result is only the right side.
std::optional<std::string> as_equation(std::string_view text, std::string_view given) {
  const std::size_t equals = text.find('=');
  if (equals == std::string_view::npos || equals != text.rfind('=')) { return std::nullopt; }
  const std::string_view left = text.substr(0, equals);
  const auto is_word_part = [](char one, char next) { return is_letter(one) && is_letter(next); };
  const bool multiplies = left.find(" x ") != std::string_view::npos &&
                          std::ranges::count_if(left, is_letter) == 1;  // "3 x 4 + 2 = 14"
  const bool is_sum_of_unknowns = !multiplies &&
                                  left.find_first_of("+-", 1) != std::string_view::npos &&
                                  std::ranges::any_of(left, is_letter);
  const bool has_words = std::ranges::adjacent_find(text, is_word_part) != text.end() ||
                         std::ranges::any_of(text, [](char it) { return (it & 0x80) != 0; });
  if (!is_sum_of_unknowns || has_words || given.find(words_of(left)) != std::string_view::npos) {
    return std::nullopt;
  }
  std::string equation(text);
  std::erase_if(equation, is_space);
  return equation;
}

/// Returns a sentence without the numbers that its question has: "spiders have 6 legs" of "3
/// spiders have 6 legs".
std::string without_numbers_of(const Asked& asked, std::string_view sentence) {
  std::string rest;
  while (!sentence.empty()) {
    const std::string_view word = take_before(sentence, " ");
    const std::string spaced = " " + std::string(without_punctuation(word)) + " ";
    const bool repeats =
        as_number(without_punctuation(word)) && asked.words.find(spaced) != std::string::npos;
    if (!repeats) { rest.append(rest.empty() ? "" : " ").append(word); }
  }
  return rest;
}

bool has_number(std::string_view part, Notation notation) {
  return first_number(part, notation.tongue) || spelled_number(part, notation);
}

/// Returns the number with which a text opens, and whether it is the answer whatever follows.
std::pair<std::optional<std::string>, bool> opening_number(std::string_view text,
                                                           const Setting& setting) {
  constexpr std::size_t kAddedWordsMax = 2;
  constexpr std::size_t kStatementWordsMax = 5;
  const std::string& given = setting.asked.words;
  if (!has_number(first_sentence(text), setting.notation)) { text = without_exclamation(text); }
  const std::string_view first = first_sentence(text);
  // "A spider has 8 legs." adds little to its question but the number.
  const std::string added = fact_in(first, setting).value_or("");
  const auto number =
      has_number(added, setting.notation) ? number_in(first, setting) : as_number(first);
  if (!number || first == "1") { return {number, false}; }
  // A question that gives no numbers asks for knowledge, and more numbers are only remarks.
  const bool is_recalled = given.size() > 1 && !has_number(given, setting.notation) &&
                           text.find('=') == std::string_view::npos;
  const bool adds_little = split_words(added).size() <= kAddedWordsMax || !setting.is_english();
  // "Die Antwort ist 18.", and then "Erklärung: ..."
  const std::string_view rest = text_behind(text, first);
  const bool is_explained = split_words(first).size() <= kStatementWordsMax && *number != "1" &&
                            first.find_first_of("=#") == std::string_view::npos &&
                            rest.substr(0, 3).find('\n') != std::string_view::npos &&
                            begins_with_label(without_punctuation(rest.substr(1)));
  return {number, (is_recalled && adds_little) || (is_explained && !setting.is_english())};
}

std::optional<std::string> last_number_of_line(std::string_view line, const Setting& setting) {
  const Tongue tongue = setting.notation.tongue;
  line.remove_prefix(line.size() - std::min(line.size(), kSentenceBytesMax));
  const auto number = last_number(behind_last(line, ". "), setting.asked.words, tongue);
  return number ? number : last_number(line, setting.asked.words, tongue);
}

/// Returns the result of the last equation if the closing line names it, and then only goes back to
/// an earlier step: "she earns 18 by selling 9 eggs". Else returns the line's `last` number.
std::string concluding(std::string_view steps, std::string_view line, std::string last,
                       Tongue tongue) {
  const std::size_t equals = steps.rfind('=');
  if (equals == steps.npos || line.find('=') != line.npos) { return last; }
  const auto result = first_number(first_sentence(steps.substr(equals + 1)), tongue);
  const auto has = [](std::string_view text, const std::string& number) {
    return words_of(text).find(words_of(number)) != std::string::npos;
  };
  return result && has(line, *result) && has(steps.substr(0, equals), last) ? *result : last;
}

}  // namespace

std::optional<std::string> number_in(std::string_view sentence, const Setting& setting) {
  const Notation notation = setting.notation;
  const Tongue tongue = notation.tongue;
  const std::string& given = setting.asked.words;
  if (auto number = as_number(without_punctuation(sentence))) { return number; }
  if (auto equation = as_equation(without_punctuation(sentence), given)) { return equation; }
  if (auto tuple = as_tuple(without_punctuation(behind_last(behind_last(sentence, "="), " in ")))) {
    return tuple;
  }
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
  const auto [opening, is_final] = opening_number(text, setting);
  if (is_final) { return opening; }
  const std::string_view line = closing_line(text);
  const std::string_view steps = text_before(text, line);
  if (auto number = last_number_of_line(line, setting)) {
    return concluding(steps, line, *std::move(number), setting.notation.tongue);
  }
  if (line.size() > kSentenceBytesMax) { return opening; }
  const auto spelled = spelled_number(behind_last(without_punctuation(line), ". "),
                                      setting.notation, setting.asked.words);
  if (steps.find('=') == std::string_view::npos || has_denial(line)) {
    return opening ? opening : spelled;
  }
  const auto above = last_number_of_line(last_line(steps), setting);
  return above ? above : opening ? opening : spelled;
}

std::optional<std::string> unmarked_option(std::string_view cased, const Asked& asked) {
  const std::string_view cased_line = closing_line(cased);
  const std::string first = without_case(first_sentence(cased));
  const std::string line = without_case(without_punctuation(cased_line));
  const auto opening = as_option(first);
  const std::string_view last = behind_last(without_punctuation(cased_line), ". ");
  const auto closing = lone_option(last.substr(0, kSentenceBytesMax), asked.options);
  if (opening && cased_line.size() == cased.size()) { return opening; }
  // A last line that begins with a letter may only end a list that discusses each option.
  const auto named = lone_option(first_sentence(cased), asked.options);
  if ((opening || named) && as_option(line)) { return opening ? opening : named; }
  if (auto option = last_option(line)) { return option; }
  const bool lists_options = opening == "a" && cased.find("\nB") != std::string_view::npos;
  if (opening) { return lists_options && closing ? closing : opening; }
  if (auto option = last_option(first)) { return option; }
  if (named) { return named; }
  if (closing) { return closing; }
  if (auto option = quoted_option(first, asked.options)) { return option; }
  return quoted_option(without_case(last), asked.options);
}

std::optional<std::string> bold_answer(std::string_view markdown, const Setting& setting) {
  const Asked& asked = setting.asked;
  const auto forms_in = [&](std::string_view part) {
    std::set<std::string> forms;
    for (const std::string_view stressed : bold_parts(part)) {
      const std::string cased = as_read(stressed, setting);
      const std::string lower = without_case(without_punctuation(cased));
      std::optional<std::string> form;
      if (asked.wanted == Wanted::Option) { form = as_option(lower); }
      if (asked.wanted == Wanted::Fact) { form = fact_in(cased, setting); }
      if (asked.wanted == Wanted::Number) { form = number_in(lower, setting); }
      // A line that is all bold and has more than the answer is a heading.
      const bool is_heading = trimmed(part).starts_with("**") && asked.wanted != Wanted::Option &&
                              lower.find(". ") != std::string::npos;
      if (form && !is_heading) { forms.insert(*std::move(form)); }
    }
    return forms;
  };
  markdown = trimmed(markdown);
  const std::string_view first = markdown.substr(0, markdown.find('\n'));
  std::set<std::string> forms;
  if (asked.wanted == Wanted::Fact) {
    const std::string line = plain(first);
    if (first_sentence(line).size() + 1 >= trimmed(line).size() && !has_denial(line)) {
      forms = forms_in(first);
    }
  } else {
    forms = forms_in(closing_line(markdown));
    const bool ends_list = asked.wanted == Wanted::Option && forms_in(markdown).size() > 1;
    if (forms.empty() || ends_list) {
      const bool is_only = forms_in(markdown).size() == 1 && !first.starts_with("**") &&
                           !first.starts_with('#') && !is_digit(first.empty() ? ' ' : first[0]);
      forms = is_only ? forms_in(first) : std::set<std::string>();
    }
  }
  return forms.size() == 1 ? std::optional(*forms.begin()) : std::nullopt;
}

std::optional<std::string> labelled_answer(std::string_view cased, const Setting& setting) {
  const std::string_view value = without_punctuation(labelled_value(cased));
  if (value.empty() || !is_brief(value)) { return std::nullopt; }
  const std::string lower = without_case(value);
  const bool is_all = last_line(cased).size() == trimmed(cased).size();
  if (setting.asked.yes_or_no) { return as_yes_or_no(lower); }
  if (setting.asked.wanted == Wanted::Option) { return as_option(lower); }
  const bool may_be_spelled = setting.asked.wanted == Wanted::Number &&
                              std::ranges::none_of(lower, is_digit) && !setting.is_english() &&
                              std::ranges::count(lower, ' ') <= 1;  // "zwölf Stifte"
  if (may_be_spelled) { return spelled_number(lower, setting.notation, setting.asked.words); }
  if (setting.asked.wanted != Wanted::Fact) {
    const bool may_count = is_all || setting.asked.wanted == Wanted::Number;
    const auto number = may_count ? as_number(lower) : std::nullopt;
    return number || !is_all ? number : as_option(lower);
  }
  // "Quelle: Wikipedia" does not replace a fact that the text begins with.
  const std::optional<std::string> opening = fact_in(cased, setting);
  const bool is_remark = !is_all && opening && split_words(*opening).size() <= 2 &&
                         !trimmed(first_sentence(cased)).ends_with(':');
  return is_remark || setting.is_english() ? std::nullopt : fact_in(value, setting);
}

}  // namespace murmur::moa
