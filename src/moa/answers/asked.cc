#include "moa/answers/asked.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <utility>

#include "base/trim.h"
#include "moa/answers/characters.h"
#include "moa/answers/number_form.h"
#include "moa/answers/option_form.h"
#include "moa/answers/plain_text.h"

namespace murmur::moa {
namespace {

bool has_any(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::any_of(words.begin(), words.end(), [&](std::string_view word) {
    return text.find(word) != std::string_view::npos;
  });
}

/// Returns whether a text has an operator between two numbers. A minus or a slash needs spaces, to
/// differ from those in "1914-1918" and "9/11".
bool has_formula(std::string_view text) {
  for (const std::string_view sign : {"+", "*", "^", "×", "÷", " x ", " - ", " / ", " plus ",
                                      " minus ", " times ", " divided by "}) {
    for (std::size_t at = text.find(sign); at != std::string_view::npos;
         at = text.find(sign, at + 1)) {
      const std::string_view left = trimmed(text.substr(0, at));
      const std::string_view right = trimmed(text.substr(at + sign.size()));
      if (!left.empty() && !right.empty() && is_digit(left.back()) && is_digit(right[0])) {
        return true;
      }
    }
  }
  return false;
}

/// Returns whether a question gives several numbers, so that it wants another one. Years are none.
bool gives_numbers(std::string_view words) {
  std::size_t count = 0;
  while (!words.empty()) {
    const std::size_t end = std::min(words.find(' '), words.size());
    const std::string_view word = without_punctuation(words.substr(0, end));
    count += as_number(word) && word.size() != 4 ? 1 : 0;
    words.remove_prefix(std::min(end + 1, words.size()));
  }
  return count > 1;
}

/// Returns whether a sentence begins with a question word. Many people leave out the mark.
bool begins_as_question(std::string_view sentence) {
  constexpr std::array<std::string_view, 8> kFirst{"who ",  "which ",    "what ",    "where ",
                                                   "when ", "in which ", "in what ", "whose "};
  sentence = trimmed(sentence);
  return std::ranges::any_of(kFirst, [&](std::string_view it) { return sentence.starts_with(it); });
}

/// Returns the last sentence. A point after a very short word may be that of "Mr.", and ends none.
std::string_view last_sentence(std::string_view words) {
  constexpr std::size_t kAbbreviationMax = 3;
  std::string_view before = words.substr(0, words.find_last_not_of(" .!"));
  for (std::size_t stop = before.rfind(". "); stop != before.npos; stop = before.rfind(". ")) {
    before = before.substr(0, stop);
    if (stop - (before.rfind(' ') + 1) > kAbbreviationMax) { return words.substr(stop + 1); }
  }
  return words;
}

/// Returns the last sentence that asks something; without one, the last sentence.
std::string_view last_question(std::string_view words) {
  const std::size_t end = words.rfind('?');
  if (end == std::string_view::npos) { return last_sentence(words); }
  const std::size_t before = words.substr(0, end).find_last_of(".?!");
  const std::size_t begin = before == std::string_view::npos ? 0 : before + 1;
  return words.substr(begin, end + 1 - begin);
}

/// Returns whether a clause begins with an auxiliary verb, as a question for yes or no does.
bool begins_with_auxiliary(std::string_view clause) {
  constexpr std::array<std::string_view, 12> kVerbs{"is ",   "are ",  "was ",   "were ",
                                                    "do ",   "does ", "did ",   "has ",
                                                    "have ", "can ",  "could ", "will "};
  clause = trimmed(clause);
  return std::ranges::any_of(kVerbs, [&](std::string_view it) { return clause.starts_with(it); });
}

/// Returns a question without the circumstances before it: "can you help?" of "when i run make it
/// crashes, can you help?".
std::string_view without_circumstances(std::string_view question) {
  const std::size_t comma = question.rfind(", ");
  if (comma == std::string_view::npos) { return question; }
  const std::string_view clause = question.substr(comma + 1);
  const bool has_subject = has_any(clause, {" you ", " i ", " it ", " that ", " this "});
  return begins_with_auxiliary(clause) && has_subject ? clause : question;
}

/// Returns whether a question for yes or no is about the world. One with a pronoun is about the
/// people who talk or about something said before, and wants advice or an explanation.
bool is_impersonal(std::string_view question) {
  return !has_any(words_of(question), {" i ", " me ", " my ", " we ", " our ", " you ", " your ",
                                       " it ", " this ", " that ", " these ", " they ", " there "});
}

bool asks_for_number(std::string_view words) {
  return has_any(words,
                 {"how many", "how much", "how old", "how long", "how far", "how tall", "how fast",
                  "how heavy", "calculate", "percent", "the total", "the average", "the sum of"});
}

/// Returns a request from its verb on: "write it" of "could you please write it".
std::string_view without_courtesy(std::string_view sentence) {
  sentence = trimmed(sentence);
  for (const std::string_view words : {"now ", "can you ", "could you ", "would you ", "please "}) {
    if (sentence.starts_with(words)) { sentence.remove_prefix(words.size()); }
  }
  return sentence;
}

/// Returns whether a sentence asks for a text: to write one, or for reasons and ways.
bool asks_for_text(std::string_view sentence) {
  constexpr std::array<std::string_view, 25> kVerbs{
      "write",     "explain",  "describe", "compare", "translate", "rewrite",   "summari",
      "refactor",  "correct ", "improve ", "tell me", "suggest",   "draft ",    "discuss",
      "proofread", "imagine ", "create ",  "outline", "give me",   "implement", "generate ",
      "fix ",      "make ",    "change ",  "show me"};
  const std::string_view begin = without_courtesy(sentence);
  return std::ranges::any_of(kVerbs, [&](auto verb) { return begin.starts_with(verb); }) ||
         has_any(sentence,
                 {" why", " how do", " how can ", " how should ", " how would ", " how is ",
                  " how are ", " how to ", " what should ", " essay", " story ", " should i ",
                  " should we ", " which is better", " a good name", " you recommend"});
}

/// Returns whether a sentence gives a task that has one result: "Multiply 62 by 9."
bool asks_for_result(std::string_view sentence) {
  constexpr std::array<std::string_view, 13> kVerbs{
      "multiply", "add ",  "subtract", "divide",    "sort ",    "arrange", "count ",
      "convert",  "solve", "compute",  "calculate", "evaluate", "round "};
  const std::string_view begin = without_courtesy(sentence);
  return std::ranges::any_of(kVerbs, [&](auto verb) { return begin.starts_with(verb); });
}

/// Returns whether a sentence without a question mark asks for a number. A statement does not,
/// whatever it mentions: "Sales rose by five percent."
bool demands_number(std::string_view sentence) {
  const bool demands =
      begins_as_question(sentence) || asks_for_result(sentence) ||
      has_any(sentence, {" how ", " what ", " calculate ", " find ", " determine "});
  return demands && asks_for_number(sentence);
}

/// Returns whether a question wants a few words that name something. "What is a monad?" wants a
/// text.
bool asks_for_fact(std::string_view question) {
  if (has_any(question, {" who ", " whom ", " which ", " where ", " when ", " whose ", " name",
                         " what?", " when?", " who?", " where?"})) {
    return true;
  }
  constexpr std::string_view kWhat = " what ";
  const std::size_t what = question.find(kWhat);
  if (what == std::string_view::npos ||
      has_any(question, {" what are ", " what happens", " what do you", " what makes ",
                         " what can ", " what could ", " what if ", " what causes", " difference",
                         " advantages", " best way", " pros and cons", " meaning of ", " a good ",
                         " wrong with ", " going on", " my ", " your "})) {
    return false;
  }
  constexpr std::string_view kDefinition = " what is ";
  if (!question.substr(what).starts_with(kDefinition)) { return true; }
  const std::string_view rest = trimmed(question.substr(what + kDefinition.size()));
  return std::ranges::count(rest, ' ') > 1;
}

/// Returns whether a text asks to put things in order: then the answer is all of them.
bool asks_for_order(std::string_view words) {
  return has_any(words, {" sort ", " arrange ", " in order", " ascending", " descending"});
}

/// Returns a question without what its client has added in tags, such as <chat_history> or
/// <system-reminder>. Questions in there are not the one that is asked.
std::string without_tagged_parts(std::string text) {
  constexpr int kPartsMax = 32;
  constexpr std::size_t kNameBytesMax = 32;
  for (int part = 0; part < kPartsMax; ++part) {
    const std::size_t close = text.rfind("</");
    const std::size_t end = text.find('>', close);
    if (end == std::string::npos || end - close > kNameBytesMax) { break; }
    const std::size_t open = text.rfind("<" + text.substr(close + 2, end - close - 2), close);
    if (open == std::string::npos) { break; }
    text.replace(open, end + 1 - open, " ");
  }
  return text;
}

/// Returns a question in lower case as wanted_by() requires it.
std::string as_one_line(const std::string& question) {
  std::string words = " " + folded(question) + " ";
  for (const std::string_view short_form : {" what's ", " whats "}) {
    const std::size_t at = words.rfind(short_form);
    if (at != std::string::npos) { words.replace(at, short_form.size(), " what is "); }
  }
  return words;
}

constexpr std::size_t kShortBytes = 200;

/// Returns whether a text is a plain question for yes or no: "Is Canberra in Australia?" Requires
/// it in the form of as_one_line().
bool asks_yes_or_no(std::string_view words) {
  if (words.size() >= kShortBytes) { return false; }
  if (has_any(words, {" yes or no", " yes/no"})) { return !asks_for_text(words); }
  return trimmed(words) == trimmed(last_question(words)) && trimmed(words).ends_with('?') &&
         begins_with_auxiliary(words) && is_impersonal(words) && !has_any(words, {" or "});
}

/// Only the first sentence and the last question say what is wanted; the rest is material. Requires
/// a folded question in lower case, between spaces.
Wanted wanted_by(std::string_view words, bool lists_options) {
  constexpr std::size_t kFormulaBytes = 48;  // of a question that is little more than a formula
  // A longer text is a document. Several members would have to read it, and none could stream.
  constexpr std::size_t kDocumentBytes = 2048;
  const std::string_view last = without_circumstances(last_question(words));
  const std::string_view first = words.substr(0, words.find_first_of(".?!:"));
  const bool has_mark = has_any(last, {"?"});
  const bool is_question =
      has_mark || begins_as_question(last) || (!has_any(words, {"?"}) && begins_as_question(first));
  if (lists_options && is_question) { return Wanted::Option; }
  if (!lists_options && words.size() > kDocumentBytes) { return Wanted::Anything; }
  const bool wants_number =
      has_mark ? asks_for_number(last) : demands_number(last) || demands_number(first);
  const bool wants_text = asks_for_text(last) || (!has_mark && asks_for_text(words));
  if (asks_for_text(first) || (wants_text && !wants_number)) { return Wanted::Anything; }
  // A question about a situation wants advice, whatever question words describe the situation.
  const bool is_about_situation =
      begins_with_auxiliary(last) && !has_any(last, {" you name ", " you know "});
  if (is_about_situation && !wants_number && !lists_options) { return Wanted::Anything; }
  if (lists_options) { return Wanted::Option; }
  if (last.size() <= kFormulaBytes && has_formula(last)) { return Wanted::Number; }
  if (asks_for_order(last) && gives_numbers(words)) { return Wanted::Fact; }
  const bool wants_result = (is_question && has_any(words, {" what", " how ", " when"})) ||
                            asks_for_result(last) || (!has_mark && asks_for_result(first));
  const bool names_something = has_any(last, {" who ", " which ", " where ", " whose ", " name"});
  if (wants_number || (wants_result && gives_numbers(words) && !names_something)) {
    return Wanted::Number;
  }
  // An abbreviation such as "U.S." can hide the beginning of a question.
  const bool is_fact = asks_for_fact(last) || (words.size() < kShortBytes && asks_for_fact(words));
  return is_question && is_fact ? Wanted::Fact : Wanted::Anything;
}

}  // namespace

Asked asked_by(std::string_view question, std::optional<Wanted> stated) {
  constexpr std::size_t kKeptBytes = 2048;  // each word of an answer is looked up in them
  std::string lower = without_tagged_parts(plain(question));
  if (trimmed(lower).empty()) { lower = plain(question); }
  std::vector<std::string> options = listed_options(lower);
  const std::string words = as_one_line(lower);
  const bool yes_or_no = options.empty() && asks_yes_or_no(words);
  const Wanted wanted = yes_or_no ? Wanted::Option : wanted_by(words, !options.empty());
  lower.erase(0, lower.size() - std::min(lower.size(), kKeptBytes));
  return {stated.value_or(wanted), words_of(lower), std::move(options),
          yes_or_no && stated.value_or(wanted) == Wanted::Option, document::script_of(question)};
}

std::string_view in_words(Wanted kind) {
  switch (kind) {
    case Wanted::Anything: return "open questions";
    case Wanted::Fact: return "facts";
    case Wanted::Number: return "numbers";
    case Wanted::Option: return "multiple choice";
  }
  return "questions";
}

std::string_view to_string(Wanted kind) {
  switch (kind) {
    case Wanted::Anything: return "open";
    case Wanted::Fact: return "fact";
    case Wanted::Number: return "number";
    case Wanted::Option: return "choice";
  }
  return "open";
}

std::optional<Wanted> wanted_from(std::string_view name) {
  for (const Wanted kind : kKinds) {
    if (to_string(kind) == name) { return kind; }
  }
  return std::nullopt;
}

}  // namespace murmur::moa
