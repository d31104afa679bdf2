#include "answers/kind/kind.h"

#include <algorithm>
#include <limits>
#include <vector>

#include "answers/kind/code_points.h"
#include "answers/kind/features.h"
#include "answers/kind/signs.h"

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

}  // namespace murmur::moa
