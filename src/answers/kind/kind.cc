#include "answers/kind/kind.h"

#include <algorithm>
#include <array>
#include <limits>
#include <utility>
#include <vector>

#include "answers/kind/code_points.h"
#include "answers/kind/sentence_model.h"
#include "answers/language/sentences.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

using IntentScores = SentenceModel::Scores;

constexpr int as_score(double log_of_odds) {
  return static_cast<int>(log_of_odds * SentenceModel::kScale);
}

/// A sentence, and the model's opinion of it.
struct ScoredSentence {
  const PromptSentence* sentence;
  IntentScores scores;
  int familiarity;
};

/// Returns by how much an intent's score exceeds all others.
int lead_of(Intent intent, IntentScores scores) {
  const int own = scores[intent];
  scores[intent] = std::numeric_limits<int>::min();
  return own - std::ranges::max(scores.values);
}

bool has_question_mark(const Signs& signs) {
  return std::ranges::any_of(signs.sentences, &PromptSentence::has_question_mark);
}

/// Returns how strongly the signs speak for a sum.
int odds_of_sum(const Signs& signs) {
  const bool tells_story = signs.sentences.size() > 1;
  int odds = 0;
  if (signs.has_formula || (tells_story && signs.numbers > 2)) {
    odds = as_score(6);
  } else if (tells_story && signs.numbers > 1) {
    odds = as_score(4);
  } else if (signs.numbers > 1 || (tells_story && signs.numbers > 0)) {
    odds = as_score(3);
  }
  // Requests for texts have numbers too, but rarely a question mark. Thai and its kin use none.
  const bool needs_no_mark =
      tells_story && std::ranges::any_of(signs.sentences.back().text, code_points::is_like_thai);
  return has_question_mark(signs) || needs_no_mark ? odds : odds / 2;
}

/// Returns the sentence that asks: the last one with a question mark, else the one that is least
/// like a statement. Requires sentences.
const ScoredSentence& asking_sentence(const std::vector<ScoredSentence>& sentences) {
  const ScoredSentence* asking = &sentences.front();
  for (const ScoredSentence& it : sentences) {
    const bool asks_more =
        !asking->sentence->has_question_mark &&
        lead_of(Intent::Nothing, it.scores) <= lead_of(Intent::Nothing, asking->scores);
    if (it.sentence->has_question_mark || asks_more) { asking = &it; }
  }
  return *asking;
}

/// Returns by how much a closed intent must lead, in a language that the model knows.
int doubt_about(const PromptSentence& asking, const Signs& signs) {
  constexpr std::size_t kFragmentUnitsMax = 3;
  constexpr std::size_t kFragmentLettersMax = 16;
  if (asking.text.size() <= kFragmentLettersMax &&
      units_of(asking.text).size() <= kFragmentUnitsMax) {
    return as_score(1);  // "And now?"
  }
  const bool is_like_quiz = asking.has_question_mark && signs.sentences.size() == 1;
  return is_like_quiz ? as_score(-0.25) : as_score(0.5);
}

/// Returns the scores of the sentence that asks, given the signs.
IntentScores with_signs(const ScoredSentence& asking, const Signs& signs) {
  constexpr int kImpossible = as_score(-1000);
  IntentScores scores = asking.scores;
  scores[Intent::Number] += odds_of_sum(signs);
  // In many languages, only the mark tells a statement from a question for yes or no.
  const bool is_marked = asking.sentence->has_question_mark;
  scores[is_marked ? Intent::Nothing : Intent::YesOrNo] = kImpossible;
  const int doubt = doubt_about(*asking.sentence, signs);
  // In an unknown language, only the signs of a sum exceed this.
  constexpr int kForeignDoubt = as_score(2.5);
  scores[Intent::Text] += kForeignDoubt - ((kForeignDoubt - doubt) * asking.familiarity / 100);
  return scores;
}

Intent likeliest(const IntentScores& scores) {
  return static_cast<Intent>(std::ranges::max_element(scores.values) - scores.values.begin());
}

/// Returns whether another sentence asks for a text so clearly that it overrules the `scores` of
/// the one that asks. The question in "Translate: How much is this?" is only material.
bool overrules(const ScoredSentence& other, bool comes_first, const IntentScores& scores,
               int sum_odds) {
  const int lead = std::max(0, lead_of(Intent::Number, scores) / 2);
  int needed = std::min(lead, sum_odds);
  if (!other.sentence->introduces && !other.sentence->has_question_mark) {
    // The story of a word problem often looks like a request: "Tom needs to write three letters."
    needed = (comes_first ? 2 * lead : needed) + as_score(1);
  }
  return lead_of(Intent::Text, other.scores) > needed;
}

/// Returns whether a sentence gives a task for the words after its colon or its blank line.
bool has_material(const Signs& signs, const PromptSentence& asking) {
  constexpr std::ptrdiff_t kFormulaLettersMax = 8;
  if (!asking.introduces || asking.has_question_mark) { return false; }
  const auto next = static_cast<std::size_t>(&asking - signs.sentences.data()) + 1;
  return std::ranges::count_if(signs.sentences.at(next).text, code_points::is_letter) >
         kFormulaLettersMax;
}

/// Returns whether the options that a prompt lists are material for a task: "Translate: a) ...".
bool lists_material(const Signs& signs, std::size_t options, const SentenceModel& model) {
  constexpr std::size_t kUsualOptions = 4;
  if (signs.sentences.empty() || has_question_mark(signs) || options >= kUsualOptions) {
    return false;
  }
  const PromptSentence& first = signs.sentences.front();
  return lead_of(Intent::Text, model.opinion_of(first.text).scores) > 0;
}

}  // namespace

Wanted wanted_by(std::string_view prompt, std::size_t options, const SentenceModel& model) {
  constexpr std::size_t kQuizSentencesMax = 3;  // more of them describe a situation
  const Signs signs = signs_of(prompt);
  if (options > 0) {
    return lists_material(signs, options, model) ? Wanted::Anything : Wanted::Option;
  }
  if (signs.sentences.empty() || signs.has_code) { return Wanted::Anything; }

  std::vector<ScoredSentence> sentences;
  for (const PromptSentence& sentence : signs.sentences) {
    const SentenceModel::Opinion opinion = model.opinion_of(sentence.text);
    sentences.push_back({&sentence, opinion.scores, opinion.familiarity});
  }
  const ScoredSentence& asking = asking_sentence(sentences);
  const IntentScores scores = with_signs(asking, signs);
  const bool is_overruled = std::ranges::any_of(sentences, [&](const ScoredSentence& it) {
    return &it != &asking && overrules(it, &it < &asking, scores, odds_of_sum(signs));
  });
  if (is_overruled || has_material(signs, *asking.sentence)) { return Wanted::Anything; }
  const ScoredSentence& last = sentences.back();
  if (&last != &asking && lead_of(Intent::YesOrNo, last.scores) > as_score(2)) {
    return Wanted::Option;  // "Answer yes or no."
  }
  const Intent intent = likeliest(scores);
  if (intent == Intent::Number) { return Wanted::Number; }
  if (intent == Intent::YesOrNo && sentences.size() == 1) { return Wanted::Option; }
  const bool is_fact = intent == Intent::Fact && sentences.size() <= kQuizSentencesMax;
  return is_fact ? Wanted::Fact : Wanted::Anything;
}

namespace {

namespace cp = code_points;

/// The characters of a text, with a line break before its start and after its end.
class Padded {
 public:
  explicit Padded(std::u32string_view text) : text_(text) {}

  char32_t operator[](std::size_t at) const { return at < text_.size() ? text_[at] : U'\n'; }
  /// Returns the nearest character before `at` that is no blank.
  [[nodiscard]] char32_t before(std::size_t at) const {
    return (*this)[at == 0 ? text_.size() : text_.find_last_not_of(kBlanks, at - 1)];
  }
  /// Returns the nearest character after `at` that is no blank.
  [[nodiscard]] char32_t after(std::size_t at) const {
    return (*this)[text_.find_first_not_of(kBlanks, at + 1)];
  }

 private:
  static constexpr std::u32string_view kBlanks = U" \t\r\u00A0";
  std::u32string_view text_;
};

bool is_among(char32_t c, std::u32string_view all) { return all.find(c) != std::string::npos; }

/// Returns whether a prompt is longer than a page. Several members would have to read it, and none
/// could stream.
bool is_longer_than_page(std::u32string_view text) {
  constexpr std::size_t kPageLetters = 2048;
  const auto syllables = static_cast<std::size_t>(std::ranges::count_if(text, cp::is_syllable));
  return text.size() + (2 * syllables) > kPageLetters;
}

// --- LaTeX and quotations

/// Returns the length of the LaTeX with which a text starts, or 0. Pandoc's rule for single dollar
/// signs tells it from two prices.
std::size_t latex_length(std::u32string_view text) {
  using Delimiters = std::pair<std::u32string_view, std::u32string_view>;
  constexpr std::array<Delimiters, 5> kLatex{{{U"$$", U"$$"},
                                              {U"\\(", U"\\)"},
                                              {U"\\[", U"\\]"},
                                              {U"\\begin{align", U"\\end{align"},
                                              {U"[asy]", U"[/asy]"}}};
  for (const auto& [open, close] : kLatex) {
    if (!text.starts_with(open)) { continue; }
    const std::size_t end = text.find(close, open.size());
    if (end != std::string::npos) { return end + close.size(); }
  }
  const std::size_t end = text[0] == U'$' ? text.find(U'$', 1) : std::string::npos;
  if (end == std::string::npos) { return 0; }
  const Padded padded(text);
  const bool is_latex = !cp::is_space(text[1]) && !cp::is_space(text[end - 1]) &&
                        !cp::is_digit(padded[end + 1]) && !cp::is_upper(padded[end + 1]);
  return is_latex ? end + 1 : 0;
}

std::size_t quotation_length(std::u32string_view text) {
  const std::u32string_view closing = document::closing_marks(text[0]);
  return closing.empty() ? 0 : text.find_first_of(closing, 1) + 1;
}

/// Returns a text with one sign for each quotation and each piece of LaTeX.
std::u32string with_placeholders(std::u32string_view text, bool& has_latex) {
  std::u32string rest;
  while (!text.empty()) {
    const std::size_t latex = latex_length(text);
    // Quotes around the whole prompt hide nothing.
    const bool is_all = rest.empty() && is_among(text.back(), U"\"”");
    const std::size_t quotation = is_all ? 0 : quotation_length(text);
    has_latex = has_latex || latex > 0;
    if (latex > 0) {
      rest += U'0';
    } else {
      rest += quotation > 0 ? kQuotation : text[0];
    }
    text.remove_prefix(std::max({latex, quotation, std::size_t{1}}));
  }
  return rest;
}

// --- Sentences

/// Returns whether a point after this text may belong to a number: "no. 3", "19. Jahrhundert".
bool may_count(std::u32string_view text, char32_t next) {
  const std::u32string_view word = text.substr(text.find_last_of(U" .(\n") + 1);
  if (word.empty() || word.size() > 3) { return false; }
  return cp::is_digit(word[0]) ? word.size() < 3 && word != U"0" : cp::is_digit(next);
}

/// Returns whether the sentence that starts `text` ends with the character at `at`.
bool ends_sentence(std::u32string_view text, std::size_t at) {
  constexpr std::size_t kClauseLetters = 24;  // spaces after fewer stand around a name
  const Padded padded(text);
  const char32_t c = text[at];
  const char32_t next = padded.after(at);
  if (c == U'\n') { return !cp::is_lower(next); }  // else the line is wrapped
  if (c == U' ') {
    return at >= kClauseLetters && cp::is_like_thai(text[at - 1]) && cp::is_like_thai(next);
  }
  if (cp::is_terminal(next)) { return false; }
  if (c == U'：') { return true; }
  if (c == U':') { return cp::is_space(padded[at + 1]); }
  if (c == U';') { return cp::is_greek(padded.before(at)); }
  if (!cp::is_terminal(c)) { return false; }
  if (!is_among(c, U".!?")) { return !cp::is_digit(padded.before(at)) || c != U'．'; }
  if (!cp::is_space(padded[at + 1])) { return cp::is_syllable(next); }
  if (c == U'?') { return true; }
  if (cp::is_lower(next) && cp::is_upper(text[0])) { return false; }
  return (c == U'!' || !may_count(text.substr(0, at), next)) &&
         document::ends_sentence(cp::encoded(text.substr(0, at)),
                                 cp::encoded(std::u32string{c, U' ', next}));
}

bool shows_question(std::u32string_view sentence) {
  return std::ranges::any_of(sentence, cp::is_question_mark) ||
         (sentence.ends_with(U';') && std::ranges::any_of(sentence, cp::is_greek));
}

std::vector<PromptSentence> split_into_sentences(std::u32string_view text) {
  std::vector<PromptSentence> sentences;
  while (!text.empty()) {
    std::size_t end = 0;
    while (end + 1 < text.size() && !ends_sentence(text, end)) { ++end; }
    const std::u32string_view sentence = text.substr(0, end + 1);
    std::size_t next = end + 1;
    while (next < text.size() && cp::is_space(text[next])) { ++next; }
    const bool is_set_off =
        is_among(text[end], U":：") || std::ranges::count(text.substr(end, next - end), U'\n') > 1;
    if (!std::ranges::all_of(sentence, cp::is_space)) {
      sentences.push_back({.text = std::u32string(sentence),
                           .has_question_mark = shows_question(sentence),
                           .introduces = is_set_off && next < text.size()});
    }
    text.remove_prefix(next);
  }
  return sentences;
}

// --- Numbers, formulas and code

/// Returns whether the number at `at` is a quantity. It is none in "mp3", in "1969", as the label
/// of a line, and as a further item of "52, 17, 88".
bool is_quantity(std::u32string_view text, std::size_t at, std::size_t length) {
  const Padded padded(text);
  const std::u32string_view number = text.substr(at, length);
  const char32_t left = padded[at - 1];
  const bool is_year = length == 4 && std::ranges::all_of(number, cp::is_digit) &&
                       number >= U"1000" && number < U"2100" && !number.ends_with(U"00");
  const bool is_label = padded.before(at) == U'\n' && is_among(padded[at + length], U".)") &&
                        cp::is_space(padded[at + length + 1]);
  const bool is_item = at > 2 && is_among(padded.before(at), U",、，") &&
                       (cp::is_digit(text[at - 2]) || cp::is_digit(text[at - 3])) &&
                       !cp::is_letter(text[at - 2]);
  return !cp::is_upper(left) && !cp::is_lower(left) && !is_year && !is_label && !is_item;
}

std::size_t count_quantities(std::u32string_view text) {
  std::size_t count = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t length = cp::number_length(text.substr(at));
    count += length > 0 && is_quantity(text, at, length) ? 1 : 0;
    at += std::max<std::size_t>(length, 1);
  }
  return count;
}

/// Returns whether a text has an operator between two numbers. Some need spaces or an equals sign,
/// to differ from "1914-1918", "9/11" and "4x4".
bool has_operation(std::u32string_view text) {
  const Padded padded(text);
  const bool has_equals = text.find_first_of(U"=＝") != std::string::npos;
  const bool has_words = std::ranges::count_if(text, cp::is_letter) > 1;
  for (std::size_t at = 1; at < text.size(); ++at) {
    const bool is_clear =
        has_equals || !has_words || (text[at - 1] == U' ' && padded[at + 1] == U' ');
    const bool is_operator =
        is_among(text[at], U"+*^×÷·−=＋＊＝") || (is_clear && is_among(text[at], U"-/x－／"));
    if (!is_operator) { continue; }
    const char32_t left = padded.before(at);
    const char32_t right = padded.after(at);
    if ((cp::is_digit(left) || left == U')') && (cp::is_digit(right) || right == U'(')) {
      return true;
    }
  }
  return false;
}

bool shows_code(std::u32string_view text) {
  const Padded padded(text);
  std::size_t lines = 0;
  for (std::size_t at = 1; at < text.size(); ++at) {
    const bool ends_statement = text[at] == U';' && !cp::is_greek(text[at - 1]);
    lines += (ends_statement || is_among(text[at], U"{}")) && padded.after(at) == U'\n' ? 1 : 0;
  }
  return lines > 1 || text.find(U"```") != std::string::npos;
}

}  // namespace

std::string without_tagged_parts(std::string_view prompt) {
  constexpr int kPartsMax = 32;
  constexpr std::size_t kNameBytesMax = 32;
  std::string text(prompt);
  for (int part = 0; part < kPartsMax; ++part) {
    const std::size_t close = text.rfind("</");
    const std::size_t end = text.find('>', close);
    if (end == std::string::npos || end - close > kNameBytesMax) { break; }
    const std::size_t open = text.rfind("<" + text.substr(close + 2, end - close - 2), close);
    if (open == std::string::npos) { break; }
    text.replace(open, end + 1 - open, " ");
  }
  return trimmed(text).empty() ? std::string(prompt) : text;
}

Signs signs_of(std::string_view prompt) {
  constexpr std::size_t kPageBytesMax = 8192;  // a longer text need not be decoded
  Signs signs;
  const std::u32string whole = cp::decoded(trimmed(prompt).substr(0, kPageBytesMax));
  signs.is_document = is_longer_than_page(whole);
  if (signs.is_document) { return signs; }
  const std::u32string text = with_placeholders(whole, signs.has_formula);
  signs.sentences = split_into_sentences(text);
  signs.numbers = count_quantities(text);
  signs.has_formula = signs.has_formula || has_operation(text);
  signs.has_code = shows_code(text);
  return signs;
}

std::u32string as_one_sentence(std::string_view prompt) {
  std::u32string sentence;
  for (const PromptSentence& part : signs_of(prompt).sentences) { sentence += part.text + U' '; }
  return sentence;
}

}  // namespace murmur::moa
