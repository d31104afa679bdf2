#include "answers/votes/final_answer.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "answers/language/characters.h"
#include "answers/votes/concluded.h"
#include "answers/votes/fact_form.h"
#include "answers/votes/notation.h"
#include "answers/votes/number_form.h"
#include "answers/votes/number_words.h"
#include "answers/votes/option_form.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/sentence.h"
#include "answers/votes/wording.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::string_view kBox = "\\boxed{";
/// How many mentions of "answer" are checked, from the last one: a text may repeat itself.
constexpr int kMentionsMax = 100;

/// Returns a text without an opening such as "Sure!" or "Great question!".
std::string_view without_opener(std::string_view text) {
  constexpr std::array<std::string_view, 6> kOpeners{"sure", "certainly",      "of course",
                                                     "okay", "great question", "good question"};
  const std::size_t end = text.find_first_of("!,.");
  const bool has_opener = end != std::string_view::npos &&
                          std::ranges::count(kOpeners, without_case(text.substr(0, end))) > 0;
  return has_opener ? trimmed(text.substr(end + 1)) : text;
}

/// Returns whether a part of an answer only repeats its question.
bool repeats(std::string_view part, const Asked& asked) {
  constexpr std::string_view kAnywhere = " the a an of in s ";
  return std::ranges::all_of(split_words(part), [&](std::string_view it) {
    const std::string word = " " + simplified(it) + " ";
    return asked.words.find(word) != word.npos || kAnywhere.find(word) != word.npos;
  });
}

/// Returns what a sentence adds to its question. In doubt, that is all of it: "he is late" differs
/// from "she is late".
std::string_view added_by(std::string_view sentence, const Asked& asked) {
  for (const std::string_view lead_in : {"it is ", "it was ", "it's "}) {
    if (sentence.starts_with(lead_in)) { return sentence.substr(lead_in.size()); }
  }
  const auto [subject, predicate] = parts_of(sentence);
  if (asked.wanted == Wanted::Anything || subject.empty()) { return behind_last(sentence, "="); }
  const bool old_subject = repeats(subject, asked);
  if (old_subject == repeats(predicate, asked)) {
    return as_number(predicate) ? predicate : sentence;
  }
  return old_subject ? predicate : subject;
}

std::string_view without_article(std::string_view text) {
  for (const std::string_view article : {"the ", "a ", "an "}) {
    if (text.starts_with(article)) { return text.substr(article.size()); }
  }
  return text;
}

/// Returns "yes" for words that only repeat their question, and "no" if they add only a denial.
std::optional<std::string> echo_of_question(std::span<const std::string_view> words,
                                            const Asked& asked) {
  constexpr std::size_t kEchoWordsMin = 3;
  if (words.size() < kEchoWordsMin || has_denial(asked.words)) { return std::nullopt; }
  const std::vector<std::string> question = word_keys(asked.words);
  bool denies = false;
  for (const std::string_view word : words) {
    denies = denies || has_denial(word);
    if (!has_denial(word) && !has_phrase(question, word_keys(word))) { return std::nullopt; }
  }
  return denies ? "no" : "yes";
}

/// Returns "yes" or "no" if a text begins with such a word. Any other single word before a comma or
/// a full stop is taken for one in a language that the vocabulary lacks.
std::optional<std::string> yes_or_no_in(std::string_view sentence, const Setting& setting) {
  const char32_t first = first_code_point(sentence).code;
  const bool is_thai = is_unspaced(first) && !is_han(first);  // its spaces stand for commas
  const std::size_t end = sentence.find_first_of(is_thai ? ", " : ",;");
  const std::string_view word = trimmed(sentence.substr(0, std::min(end, sentence.find(" - "))));
  if (word == "yes" || word == "no") { return std::string(word); }
  if (setting.is_english()) { return std::nullopt; }
  if (auto known = as_yes_or_no(word)) { return known; }
  if (!setting.asked.yes_or_no) { return std::nullopt; }
  const std::vector<std::string_view> words = split_words(word);
  if (words.empty()) { return std::nullopt; }
  if (words.size() <= 2 && has_denial(words[0])) { return "no"; }
  if (words.size() > 1) {
    const bool affirms = !is_unspaced(first) && as_yes_or_no(words[0]) == "yes";
    return affirms ? "yes" : echo_of_question(words, setting.asked);
  }
  // Chinese affirms with the question's verb. "Si" is "Sí" without its accent.
  const bool repeats_verb = is_han(first) && code_point_count(word) == 1 &&
                            setting.asked.words.find(simplified(word)) != std::string::npos;
  return repeats_verb || word == "si" ? "yes" : std::string(word);
}

/// Returns the normal form of a phrase or a sentence.
std::optional<std::string> form_of(std::string_view sentence, const Setting& setting) {
  const Asked& asked = setting.asked;
  sentence = without_punctuation(sentence);
  if (auto several = as_options(sentence, asked.options)) { return several; }
  if (auto option = as_option(sentence)) { return option; }
  if (asked.wanted == Wanted::Option) {
    if (auto option = last_option(sentence)) { return option; }
    if (auto option = quoted_option(sentence, asked.options)) { return option; }
  }
  if (asked.wanted == Wanted::Fact || asked.yes_or_no) {
    if (auto word = yes_or_no_in(sentence, setting)) { return word; }
  }
  if (asked.wanted == Wanted::Number) {
    if (auto number = number_in(sentence, setting)) { return number; }
  }
  const std::string_view core = without_punctuation(added_by(sentence, asked));
  if (core.empty()) { return std::nullopt; }
  if (auto option = as_option(core)) { return option; }
  if (auto number = as_number(core)) { return number; }
  if (auto number = as_han_number(core, setting.notation)) { return number; }
  if (auto tuple = as_tuple(core)) { return tuple; }
  std::string words = folded(without_article(core));
  return is_brief(words) ? std::optional(std::move(words)) : std::nullopt;
}

/// Returns the normal form of a sentence that the text marks as its answer.
std::optional<std::string> marked_form(std::string_view sentence, const Setting& setting) {
  if (setting.asked.wanted != Wanted::Number) { return form_of(sentence, setting); }
  const auto number = as_number(sentence.substr(0, sentence.find(", ")));  // "12, which leaves 3"
  return number ? number : number_in(sentence, setting);
}

/// Returns the answer in the last \boxed{...}.
std::optional<std::string> boxed(std::string_view text, const Setting& setting) {
  const std::size_t at = text.rfind(kBox);
  if (at == std::string_view::npos) { return std::nullopt; }
  text = text.substr(at + kBox.size(), kSentenceBytesMax);
  std::size_t open = 1;
  std::size_t end = 0;
  for (; end < text.size() && open > 0; ++end) {
    if (text[end] == '{') { ++open; }
    if (text[end] == '}') { --open; }
  }
  if (open > 0) { return std::nullopt; }
  const std::string inside =
      std::string(text.substr(0, end - 1)).append(myriads_behind(text.substr(end)));
  return marked_form(without_case(as_read(inside, setting)), setting);
}

/// Returns the answer after the last "answer is" or "answer:".
std::optional<std::string> marked(std::string_view text, const Setting& setting) {
  constexpr std::string_view kAnswer = "answer";
  std::size_t at = text.size();
  for (int mention = 0; mention < kMentionsMax && at > 0; ++mention) {
    at = text.rfind(kAnswer, at - 1);
    if (at == std::string_view::npos) { break; }
    const std::string_view behind = text.substr(at + kAnswer.size());
    const bool is = behind.starts_with(" is ") || behind.starts_with(" is:");
    if (!is && !behind.starts_with(':')) { continue; }
    const std::string_view said = first_sentence(behind.substr(is ? 3 : 1));
    if (said.starts_with("not ") || said.starts_with("correct")) { continue; }
    const bool begins_list = said == "1" && behind.find("\n2. ") != std::string_view::npos;
    if (begins_list) { continue; }
    if (auto form = marked_form(said, setting)) { return form; }
  }
  return std::nullopt;
}

/// Returns the answer after "####" in the last line.
std::optional<std::string> hashed(std::string_view text, const Setting& setting) {
  constexpr std::string_view kHashes = "#### ";
  const std::string_view line = last_line(text);
  if (!line.starts_with(kHashes)) { return std::nullopt; }
  return marked_form(line.substr(kHashes.size()), setting);
}

/// Returns a text without the further questions that a model makes up after its answer.
std::string_view without_sequel(std::string_view text) {
  const std::size_t sequel = std::min(text.find("\n\nQuestion:"), text.find("\n\nQ:"));
  const std::string_view before = text.substr(0, sequel);
  const bool has_answered = before.find("answer is") != std::string_view::npos ||
                            before.find("#### ") != std::string_view::npos;
  return has_answered ? before : text;
}

/// Returns whether a plain() text begins by saying that its writer cannot answer, and does not try
/// after all.
bool is_refusal(std::string_view text) {
  constexpr std::array<std::string_view, 4> kOpenings{" i ", " sorry ", " unfortunately ",
                                                      " as an ai "};
  constexpr std::array<std::string_view, 11> kRefusals{
      " i don t know ", " i do not know ", " i don t have ", " i do not have ",
      " i can t ",      " i cannot ",      " i m unable ",   " i am unable ",
      " i m not able ", " i am not able ", " i m not sure "};
  const std::string opening = words_of(first_sentence(text));
  if (std::ranges::none_of(kOpenings, [&](auto it) { return opening.starts_with(it); })) {
    return false;
  }
  const std::string words = words_of(text);
  return std::ranges::any_of(kRefusals, [&](std::string_view refusal) {
    const std::size_t at = opening.find(refusal);
    return at != opening.npos && words.find(" but ", at) == words.npos &&
           words.find(" however ", at) == words.npos;
  });
}

/// Returns the fact of a text that is not in English. Requires the text with its case.
std::optional<std::string> foreign_fact(std::string_view cased, const Setting& setting) {
  const std::string first = without_case(without_punctuation(first_sentence(cased)));
  if (auto word = yes_or_no_in(first, setting)) { return word; }
  if (auto number = as_han_number(first, setting.notation)) { return number; }
  const std::vector<StatedWord> words = statement_in(cased, setting);
  const auto is_new =
      static_cast<std::size_t>(std::ranges::count(words, true, &StatedWord::is_new));
  // A bare answer keeps its signs, as "c++" does. It may be one of the question's alternatives.
  const bool is_bare = words.size() == split_words(first).size() && !has_denial(first) &&
                       (is_new == words.size() || (is_new == 0 && words.size() <= 2));
  return is_bare && first.find(' ') == std::string::npos ? form_of(first, setting)
                                                         : fact_in(cased, setting);
}

/// Returns the answer of a text that marks none. Requires the text with its case.
std::optional<std::string> unmarked(std::string_view cased, const Setting& setting) {
  const Asked& asked = setting.asked;
  const bool adds_fact = asked.wanted == Wanted::Fact && asked.words.size() > 1;
  if (adds_fact && !setting.is_english()) { return foreign_fact(cased, setting); }
  const bool has_letters = asked.wanted == Wanted::Option && !asked.yes_or_no;
  const std::string lower = without_case(cased);
  const std::string_view whole = without_punctuation(lower);
  const std::string_view first = first_sentence(whole);
  if (first.size() == whole.size() && has_letters && !as_option(first) &&
      !as_options(first, asked.options)) {
    const std::string_view sentence = without_punctuation(cased);
    if (auto option = concluded_option(sentence, asked.options)) { return option; }
    if (!last_option(first) && !setting.is_english()) {
      if (auto option = lone_option(sentence, asked.options)) { return option; }
    }
  }
  if (first.size() == whole.size() || asked.yes_or_no) {
    if (auto form = form_of(first, setting)) { return form; }
  }
  if (adds_fact) { return fact_in(without_punctuation(cased), setting); }  // reasons may follow
  if (asked.wanted == Wanted::Number) { return unmarked_number(trimmed(lower), setting); }
  return has_letters ? unmarked_option(trimmed(cased), asked) : std::nullopt;
}

std::optional<std::string> final_answer_in(std::string_view text, const Setting& setting) {
  if (auto form = boxed(text, setting)) {
    // A box may hold a step on the way to a closing "Answer: B".
    const std::string closing = without_case(as_read(last_line(behind_last(text, kBox)), setting));
    const bool is_answer = closing.starts_with("answer:") || closing.starts_with("final answer:");
    return is_answer ? marked(closing, setting).value_or(*form) : form;
  }
  const std::string cased = as_read(text, setting);
  const std::string lower = without_case(cased);
  if (auto form = hashed(lower, setting)) { return form; }
  if (auto form = marked(lower, setting)) { return form; }
  if (declines(text)) { return std::nullopt; }
  if (auto form = labelled_answer(cased, setting)) { return form; }
  if (auto form = bold_answer(text, setting)) { return form; }
  return unmarked(without_opener(trimmed(cased)), setting);
}

/// Returns whether a sentence that is not in English has a fact in a clause that does not deny it.
bool foreign_sentence_gives(std::string_view cased, std::string_view form) {
  const std::vector<std::string> fact = word_keys(form);
  // "Paris, Texas" is a different answer from "Paris", not a sentence about it.
  const bool is_name = std::ranges::all_of(split_words(cased), [](std::string_view word) {
    return is_capital(first_code_point(word).code) || is_digit(word[0]);
  });
  if (is_name) { return word_keys(cased) == fact && form.find_first_of("+#-") == form.npos; }
  for (std::string_view rest = cased; !rest.empty();) {
    const std::string clause = without_case(rest.substr(0, rest.find(", ")));
    if (has_phrase(word_keys(clause), fact) && has_denial(clause) == has_denial(form)) {
      return true;
    }
    rest.remove_prefix(std::min(rest.find(", "), rest.size() - 1) + 1);
  }
  return false;
}

}  // namespace

Wanted wanted_for(std::string_view form) {
  if (as_number(form)) { return Wanted::Number; }
  return as_option(form) ? Wanted::Option : Wanted::Fact;
}

std::optional<std::string> final_answer(std::string_view text, const Asked& asked) {
  text = without_sequel(without_thoughts(text));
  return final_answer_in(text, setting_for(text, asked));
}

std::vector<std::string> possible_numbers(std::string_view text, const Asked& asked) {
  text = without_sequel(without_thoughts(text));
  std::vector<std::string> numbers;
  if (tongue_of(asked.words) == Tongue::English) { return numbers; }
  Setting setting = setting_for(text, asked);
  if (setting.notation.sign != DecimalSign::Unknown) { return numbers; }
  for (const DecimalSign sign : {DecimalSign::Point, DecimalSign::Comma}) {
    setting.notation.sign = sign;
    const auto form = final_answer_in(text, setting);
    if (form && as_number(*form)) { numbers.push_back(*form); }
  }
  if (numbers.size() < 2 || numbers[0] == numbers[1]) { numbers.clear(); }
  return numbers;
}

bool declines(std::string_view text) {
  constexpr std::size_t kRefusalBytesMax = 2 * kSentenceBytesMax;
  text = without_thoughts(text);
  if (text.size() > kRefusalBytesMax) { return trimmed(text).empty(); }
  const std::string lower = plain(text);
  return lower.find_first_not_of(" \t\r\n.-?!") == std::string::npos || is_refusal(lower);
}

bool first_sentence_gives(std::string_view text, std::string_view form, const Asked& asked) {
  text = without_thoughts(text);
  const Setting fact{{Wanted::Fact}, setting_for(text, asked).notation};
  const std::string cased = as_read(text, fact);
  const std::string lower = without_case(cased);
  if (form.empty() || marked(lower, fact)) { return false; }
  const std::string sentence = folded(without_punctuation(first_sentence(lower)));
  if (form_of(sentence, fact) == form) { return true; }
  const bool has_language =
      asked.words.size() > 1 || std::ranges::any_of(sentence, is_beyond_ascii);
  if (has_language && !fact.is_english()) {
    return foreign_sentence_gives(first_sentence(cased), form) ||
           foreign_sentence_gives(first_sentence(without_exclamation(cased)), form);
  }
  // "Paris, Texas" is a different answer from "Paris", not a sentence about it.
  if (is_brief(sentence) && parts_of(sentence).subject.empty()) { return false; }
  const std::string words = " " + sentence + " ";
  for (std::size_t at = words.find(form); at != std::string::npos; at = words.find(form, at + 1)) {
    const std::string_view before = std::string_view(words).substr(0, at);
    const bool whole = !is_word(before.back()) && !is_word(words[at + form.size()]);
    if (whole && !before.ends_with(" not ") && !before.ends_with(" than ")) { return true; }
  }
  return false;
}

}  // namespace murmur::moa
