#include "moa/answers/final_answer.h"

#include <algorithm>
#include <array>

#include "base/trim.h"
#include "base/utf8.h"
#include "moa/answers/characters.h"
#include "moa/answers/number_form.h"
#include "moa/answers/option_form.h"
#include "moa/answers/plain_text.h"

namespace murmur::moa {
namespace {

constexpr std::string_view kBox = "\\boxed{";
constexpr std::size_t kWordsMax = 5;
/// Only this many bytes of a sentence are searched for an answer.
constexpr std::size_t kSentenceBytesMax = 300;
/// How many mentions of "answer" are checked, from the last one: a text may repeat itself.
constexpr int kMentionsMax = 100;

/// Returns whether a point after this text belongs to its last word: "b. Paris", "Dr. Watson".
bool ends_abbreviated(std::string_view text) {
  constexpr std::array<std::string_view, 5> kTitles{"dr", "mr", "mrs", "mt", "st"};
  const auto begin = std::find_if_not(text.rbegin(), text.rend(), is_word).base();
  const std::string_view word(begin, text.end());
  return (word.size() == 1 && is_letter(word[0])) || std::ranges::count(kTitles, word) > 0;
}

/// Returns the first sentence or line.
std::string_view first_sentence(std::string_view text) {
  text = text.substr(std::min(text.find_first_not_of(" \t\r\n:"), text.size()));
  text = utf8_prefix(text, kSentenceBytesMax);
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\n') { return text.substr(0, i); }
    if (text[i] != '.' && text[i] != '!' && text[i] != '?') { continue; }
    const bool ends = i + 1 == text.size() || is_space(text[i + 1]);
    if (ends && !ends_abbreviated(text.substr(0, i))) { return text.substr(0, i); }
  }
  return text;
}

/// Returns a text without an opening such as "Sure!" or "Great question!".
std::string_view without_opener(std::string_view text) {
  constexpr std::array<std::string_view, 6> kOpeners{"sure", "certainly",      "of course",
                                                     "okay", "great question", "good question"};
  const std::size_t end = text.find_first_of("!,.");
  const bool has_opener =
      end != std::string_view::npos && std::ranges::count(kOpeners, text.substr(0, end)) > 0;
  return has_opener ? without_punctuation(text.substr(end + 1)) : text;
}

std::string_view behind_last(std::string_view text, std::string_view mark) {
  const std::size_t at = text.rfind(mark);
  return at == std::string_view::npos ? text : text.substr(at + mark.size());
}

struct Parts {
  std::string_view subject;
  std::string_view predicate;
};

/// Splits a sentence at its last "is"; without one, all of it is predicate. An "is" in a relative
/// clause does not count: "a thing that is new".
Parts parts_of(std::string_view sentence) {
  Parts parts{{}, sentence};
  for (const std::string_view verb : {" is ", " are ", " was ", " were "}) {
    const std::size_t at = parts.predicate.rfind(verb);
    if (at == std::string_view::npos) { continue; }
    const std::size_t begin = static_cast<std::size_t>(parts.predicate.data() - sentence.data());
    const std::string_view before = sentence.substr(0, begin + at);
    if (before.ends_with(" that") || before.ends_with(" which") || before.ends_with(" who")) {
      continue;
    }
    parts = {before, parts.predicate.substr(at + verb.size())};
  }
  return parts;
}

/// Returns whether a part of an answer only repeats its question.
bool repeats(std::string_view part, const Asked& asked) {
  constexpr std::string_view kAnywhere = " the a an of in s ";
  const std::string words = words_of(part);
  for (std::size_t at = 0; at + 1 < words.size();) {
    const std::size_t end = words.find(' ', at + 1);
    const std::string_view word = std::string_view(words).substr(at, end + 1 - at);
    if (asked.words.find(word) == std::string::npos &&
        kAnywhere.find(word) == std::string_view::npos) {
      return false;
    }
    at = end;
  }
  return true;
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

/// Returns the number that a sentence concludes: "3 boxes hold 4 pens each, so there are 12 pens in
/// 3 boxes", "12 times 12 equals 144".
std::optional<std::string> number_in(std::string_view sentence, const Asked& asked) {
  if (auto number = as_number(without_punctuation(sentence))) { return number; }
  if (parts_of(sentence).predicate.starts_with("not ")) { return std::nullopt; }
  if (auto formula = as_formula(behind_last(parts_of(sentence).predicate, "="))) { return formula; }
  bool concludes = false;
  for (const std::string_view mark : {" so ", "=", " equals ", " equal ", " gives ", " makes ",
                                      " leaves ", " comes to ", " adds up to ", " to get "}) {
    const std::string_view behind = behind_last(sentence, mark);
    if (behind.size() == sentence.size() || !first_number(behind)) { continue; }
    sentence = behind;
    concludes = true;
  }
  if (!concludes) {
    const std::string rest = without_numbers_of(asked, sentence);
    if (auto number = first_number(parts_of(rest).predicate)) { return number; }
    if (auto number = first_number(rest)) { return number; }
    if (auto number = first_number_word(rest)) { return number; }
  }
  if (auto number = first_number(parts_of(sentence).predicate)) { return number; }
  if (auto number = first_number(sentence)) { return number; }
  return first_number_word(sentence);
}

std::string_view without_article(std::string_view text) {
  for (const std::string_view article : {"the ", "a ", "an "}) {
    if (text.starts_with(article)) { return text.substr(article.size()); }
  }
  return text;
}

/// Returns whether a question has this word, or another form of it: "die" for "died".
bool asks_with(const Asked& asked, std::string_view word) {
  constexpr std::size_t kStemMin = 3;
  const std::string_view words = asked.words;
  for (std::size_t at = 0; at + 1 < words.size();) {
    const std::size_t end = words.find(' ', at + 1);
    const std::string_view other = words.substr(at + 1, end - at - 1);
    const bool stems = std::min(other.size(), word.size()) >= kStemMin &&
                       (other.starts_with(word) || word.starts_with(other));
    if (other == word || stems) { return true; }
    at = end;
  }
  return false;
}

/// Returns the words of a clause that its question does not have, for example "miss marple" of "she
/// starred as the detective miss marple".
std::string new_words(std::string_view clause, const Asked& asked) {
  constexpr std::string_view kAnywhere =
      " the a an of in s is are was were be been by on at to and for with from as it its this that "
      "he she they his her their who which whose called known located refers referring ";
  const std::string words = words_of(clause);
  std::string out;
  for (std::size_t at = 0; at + 1 < words.size();) {
    const std::size_t end = words.find(' ', at + 1);
    const std::string_view spaced = std::string_view(words).substr(at, end + 1 - at);
    const std::string_view word = spaced.substr(1, spaced.size() - 2);
    at = end;
    const bool is_deed = std::string_view(words).substr(end).starts_with(" by ");  // "written by"
    const bool is_usual = kAnywhere.find(spaced) != std::string_view::npos;
    if (is_deed || is_usual || asks_with(asked, word)) { continue; }
    if (!out.empty()) { out += ' '; }
    out += word;
  }
  return out;
}

/// Requires folded text.
std::size_t word_count(std::string_view text) {
  return 1 + static_cast<std::size_t>(std::count(text.begin(), text.end(), ' '));
}

/// Returns the new words of the first clause that has any, unless they are too many for an answer.
std::optional<std::string> fact_in(std::string_view sentence, const Asked& asked) {
  while (!sentence.empty()) {
    const std::size_t end = std::min(sentence.find(", "), sentence.size());
    const std::string added = new_words(sentence.substr(0, end), asked);
    if (word_count(added) > kWordsMax) { break; }
    if (!added.empty()) { return added; }
    sentence.remove_prefix(std::min(end + 1, sentence.size()));
  }
  return std::nullopt;
}

/// Returns the normal form of a phrase or a sentence.
std::optional<std::string> form_of(std::string_view sentence, const Asked& asked) {
  sentence = without_punctuation(sentence);
  if (auto several = as_options(sentence, asked.options)) { return several; }
  if (auto option = as_option(sentence)) { return option; }
  if (asked.wanted == Wanted::Option) {
    if (auto option = last_option(sentence)) { return option; }
    if (auto option = quoted_option(sentence, asked.options)) { return option; }
  }
  const std::string_view first_word = sentence.substr(0, sentence.find(','));
  const bool may_be_yes_or_no = asked.wanted == Wanted::Fact || asked.yes_or_no;
  if (may_be_yes_or_no && (first_word == "yes" || first_word == "no")) {
    return std::string(first_word);
  }
  if (asked.wanted == Wanted::Number) {
    if (auto number = number_in(sentence, asked)) { return number; }
  }
  const std::string_view core = without_punctuation(added_by(sentence, asked));
  if (core.empty()) { return std::nullopt; }
  if (auto option = as_option(core)) { return option; }
  if (auto number = as_number(core)) { return number; }
  std::string words = folded(without_article(core));
  if (word_count(words) > kWordsMax) { return std::nullopt; }
  return words;
}

/// Returns the normal form of a sentence that the text marks as its answer.
std::optional<std::string> marked_form(std::string_view sentence, const Asked& asked) {
  if (asked.wanted != Wanted::Number) { return form_of(sentence, asked); }
  const auto number = as_number(sentence.substr(0, sentence.find(", ")));  // "12, which leaves 3"
  return number ? number : number_in(sentence, asked);
}

/// Returns the answer in the last \boxed{...}.
std::optional<std::string> boxed(std::string_view text, const Asked& asked) {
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
  return marked_form(plain(text.substr(0, end - 1)), asked);
}

/// Returns the answer after the last "answer is" or "answer:".
std::optional<std::string> marked(std::string_view text, const Asked& asked) {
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
    if (auto form = marked_form(said, asked)) { return form; }
  }
  return std::nullopt;
}

std::string_view last_line(std::string_view text) { return behind_last(trimmed(text), "\n"); }

/// Returns the answer after "####" in the last line.
std::optional<std::string> hashed(std::string_view text, const Asked& asked) {
  constexpr std::string_view kHashes = "#### ";
  const std::string_view line = last_line(text);
  if (!line.starts_with(kHashes)) { return std::nullopt; }
  return marked_form(line.substr(kHashes.size()), asked);
}

/// Returns the last line that says something. Skips a closing offer of more help.
std::string_view closing_line(std::string_view text) {
  const std::string_view line = last_line(text);
  const bool is_courtesy = std::ranges::any_of(
      std::array{"let me know", "hope this", "hope that", "feel free", "would you like",
                 "do you want"},
      [&](std::string_view words) { return line.find(words) != std::string_view::npos; });
  const auto before = static_cast<std::size_t>(line.data() - text.data());
  return is_courtesy && before > 0 ? last_line(text.substr(0, before)) : line;
}

/// Returns the number of a reasoned text that marks no answer. An open answer seldom ends with a
/// line that has a number, so earlier lines do not count, except for an answer before its reasons.
std::optional<std::string> unmarked_number(std::string_view text, const Asked& asked) {
  const std::string_view first = first_sentence(text);
  // "A spider has 8 legs." adds little to its question but the number.
  const std::string added = fact_in(first, asked).value_or("");
  const bool opens = first_number(added) || first_number_word(added);
  const auto opening = opens ? number_in(first, asked) : as_number(first);
  // A question that gives no numbers asks for knowledge, and more numbers are only remarks.
  const bool is_recalled = asked.words.size() > 1 && !first_number(asked.words) &&
                           !first_number_word(asked.words) &&
                           text.find('=') == std::string_view::npos && first != "1";
  if (opening && is_recalled && word_count(added) <= 2) { return opening; }
  std::string_view line = closing_line(text);
  line.remove_prefix(line.size() - std::min(line.size(), kSentenceBytesMax));
  if (auto number = last_number(behind_last(line, ". "), asked.words)) { return number; }
  if (auto number = last_number(line, asked.words)) { return number; }
  return opening;
}

/// Returns the option of a reasoned text that marks no answer.
std::optional<std::string> unmarked_option(std::string_view text, const Asked& asked) {
  const std::string_view first = first_sentence(text);
  const std::string_view line = closing_line(text);
  const auto opening = as_option(first);
  if (opening && line.size() == text.size()) { return opening; }
  // A last line that begins with a letter may only end a list that discusses each option.
  if (opening && as_option(line)) { return opening; }
  if (auto option = last_option(line)) { return option; }
  if (opening) { return opening; }
  if (auto option = last_option(first)) { return option; }
  if (auto option = quoted_option(first, asked.options)) { return option; }
  return quoted_option(behind_last(line, ". "), asked.options);
}

/// Returns a text without the further questions that a model makes up after its answer.
std::string_view without_sequel(std::string_view text) {
  const std::size_t sequel = std::min(text.find("\n\nQuestion:"), text.find("\n\nQ:"));
  const std::string_view before = text.substr(0, sequel);
  const bool has_answered = before.find("answer is") != std::string_view::npos ||
                            before.find("#### ") != std::string_view::npos;
  return has_answered ? before : text;
}

/// Returns what follows a model's thoughts. Some servers leave them in the text, between tags.
std::string_view without_thoughts(std::string_view text) {
  text = behind_last(text, "</think>");
  return trimmed(text).starts_with("<think>") ? std::string_view() : text;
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

}  // namespace

Wanted wanted_for(std::string_view form) {
  if (as_number(form)) { return Wanted::Number; }
  return as_option(form) ? Wanted::Option : Wanted::Fact;
}

std::optional<std::string> final_answer(std::string_view text, const Asked& asked) {
  text = without_sequel(without_thoughts(text));
  if (auto form = boxed(text, asked)) {
    // A box may hold a step on the way to a closing "Answer: B".
    const std::string closing = plain(last_line(behind_last(text, kBox)));
    const bool is_answer = closing.starts_with("answer:") || closing.starts_with("final answer:");
    return is_answer ? marked(closing, asked).value_or(*form) : form;
  }
  const std::string lower = plain(text);
  if (auto form = hashed(lower, asked)) { return form; }
  if (auto form = marked(lower, asked)) { return form; }
  if (declines(text)) { return std::nullopt; }
  const std::string_view whole = without_opener(without_punctuation(lower));
  const std::string_view first = first_sentence(whole);
  if (first.size() == whole.size() || asked.yes_or_no) {
    if (auto form = form_of(first, asked)) { return form; }
  }
  if (asked.wanted == Wanted::Fact && asked.words.size() > 1) {  // reasons may follow the answer
    return fact_in(first, asked);
  }
  if (asked.wanted == Wanted::Number) { return unmarked_number(whole, asked); }
  const bool has_letters = asked.wanted == Wanted::Option && !asked.yes_or_no;
  return has_letters ? unmarked_option(whole, asked) : std::nullopt;
}

bool declines(std::string_view text) {
  constexpr std::size_t kRefusalBytesMax = 2 * kSentenceBytesMax;
  text = without_thoughts(text);
  if (text.size() > kRefusalBytesMax) { return trimmed(text).empty(); }
  const std::string lower = plain(text);
  return lower.find_first_not_of(" \t\r\n.-?!") == std::string::npos || is_refusal(lower);
}

bool first_sentence_gives(std::string_view text, std::string_view form) {
  const std::string lower = plain(without_thoughts(text));
  const Asked fact{Wanted::Fact};
  if (marked(lower, fact)) { return false; }
  const std::string sentence = folded(without_punctuation(first_sentence(lower)));
  if (form_of(sentence, fact) == form) { return true; }
  // "Paris, Texas" is a different answer from "Paris", not a sentence about it.
  if (word_count(sentence) <= kWordsMax && parts_of(sentence).subject.empty()) { return false; }
  const std::string words = " " + sentence + " ";
  for (std::size_t at = words.find(form); at != std::string::npos; at = words.find(form, at + 1)) {
    const std::string_view before = std::string_view(words).substr(0, at);
    const bool whole = !is_word(before.back()) && !is_word(words[at + form.size()]);
    if (whole && !before.ends_with(" not ") && !before.ends_with(" than ")) { return true; }
  }
  return false;
}

}  // namespace murmur::moa
