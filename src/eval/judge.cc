#include "eval/judge.h"

#include "base/trim.h"
#include "eval/composed.h"
#include "moa/answers/final_answer.h"

namespace murmur::eval {
namespace {

/// Returns the words of a text in lower case, each between spaces.
std::string words_of(std::string_view text) {
  std::string words = " ";
  for (const char c : text) {
    const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c & 0x80) != 0;
    if (is_letter || (c >= '0' && c <= '9')) {
      words += (c >= 'A' && c <= 'Z') ? static_cast<char>(c - 'A' + 'a') : c;
    } else if (words.back() != ' ') {
      words += ' ';
    }
  }
  if (words.back() != ' ') { words += ' '; }
  return words;
}

/// Returns the first accepted answer whose words are in the text; empty if there is none.
std::string accepted_in(std::string_view text, const Question& question) {
  const std::string words = words_of(text);
  for (const std::string& accepted : question.accepted) {
    const std::string wanted = words_of(composed(accepted));
    if (wanted != " " && words.find(wanted) != std::string::npos) { return accepted; }
  }
  return {};
}

}  // namespace

std::string read_answer(std::string_view written, const Question& question) {
  const std::string text = composed(written);
  if (!question.answer) { return accepted_in(text, question); }
  const auto right = moa::final_answer(composed(*question.answer));
  if (!right) { return folded(text); }
  moa::Asked asked = moa::asked_by(composed(question.prompt));
  asked.wanted = moa::wanted_for(*right);
  if (asked.wanted == moa::Wanted::Fact && moa::first_sentence_gives(text, *right)) {
    return *right;
  }
  return moa::final_answer(text, asked).value_or("");
}

bool is_right(std::string_view text, const Question& question) {
  if (!question.answer) { return !read_answer(text, question).empty(); }
  return read_answer(text, question) == read_answer(*question.answer, question);
}

}  // namespace murmur::eval
