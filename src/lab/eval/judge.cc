#include "lab/eval/judge.h"

#include <algorithm>
#include <vector>

#include "answers/votes/final_answer.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/vocabulary.h"
#include "answers/votes/wording.h"
#include "base/text.h"
#include "lab/eval/composed.h"

namespace murmur::eval {
namespace {

/// Returns the words of a text as they are compared. Lists of accepted answers often have a space
/// for each sign, even within a numeral.
std::vector<std::string> compared_words(std::string text) {
  constexpr std::string_view kSigns = ".,$\\{}\"`*";
  std::ranges::replace_if(
      text, [&](char c) { return kSigns.find(c) != kSigns.npos; }, ' ');
  return moa::word_keys(moa::plain(text));
}

/// Returns the first accepted answer whose words are in the text; empty if there is none.
std::string accepted_in(const std::string& text, const Question& question) {
  const std::vector<std::string> words = compared_words(text);
  for (const std::string& accepted : question.accepted) {
    if (moa::has_phrase(words, compared_words(accepted))) { return accepted; }
  }
  return {};
}

}  // namespace

std::string read_answer(std::string_view written, const Question& question) {
  const std::string text = composed(written);
  if (!question.answer) { return accepted_in(text, question); }
  auto right = moa::final_answer(*question.answer);
  if (!right) { return folded(text); }
  moa::Asked asked = moa::asked_by(composed(question.prompt));
  asked.wanted = moa::wanted_for(*right);
  if (asked.wanted == moa::Wanted::Number) {  // the question shows its decimal sign
    right = moa::final_answer(*question.answer, asked).value_or(*right);
  }
  // A sentence may contain "no" without saying it.
  const bool is_yes_or_no = asked.yes_or_no && moa::as_yes_or_no(*right);
  if (asked.wanted == moa::Wanted::Fact && !is_yes_or_no &&
      moa::first_sentence_gives(text, *right, asked)) {
    return *right;
  }
  if (std::ranges::count(moa::possible_numbers(text, asked), *right) > 0) { return *right; }
  return moa::final_answer(text, asked).value_or("");
}

bool is_right(std::string_view text, const Question& question) {
  if (!question.answer) { return !read_answer(text, question).empty(); }
  return read_answer(text, question) == read_answer(*question.answer, question);
}

}  // namespace murmur::eval
