#include "lab/eval/question_json.h"

#include <boost/json/object.hpp>
#include <optional>
#include <string>
#include <utility>

#include "base/trim.h"
#include "lab/eval/composed.h"
#include "lab/eval/json_words.h"
#include "platform/key_spelling.h"

namespace murmur::eval {
namespace {

/// Returns the part of an answer that counts.
std::string after_mark(std::string answer) {
  constexpr std::string_view kMark = "#### ";
  const std::size_t at = answer.rfind(kMark);
  return at == std::string::npos ? answer : answer.substr(at + kMark.size());
}

/// Returns the text of a key in exactly this spelling.
std::optional<std::string> exact_text_at(const boost::json::object& object, std::string_view key) {
  return object.contains(key) ? text_at(object, key) : std::nullopt;
}

std::string prompt_in(const boost::json::object& object) {
  for (const auto find : {exact_text_at, text_at}) {
    for (const char* const key : {"prompt", "instruction", "question"}) {
      if (auto text = find(object, key); text && !text->empty()) { return *std::move(text); }
    }
  }
  return {};
}

void take_answer(const boost::json::value& answer, Question& question) {
  if (answer.is_null()) { return; }
  if (answer.is_object()) {
    question.why_ungraded = "its answer is a JSON object, not a text, a number or a list";
    return;
  }
  question.why_ungraded = "its answer is empty";
  if (const boost::json::array* const list = answer.if_array()) {
    for (const boost::json::value& each : *list) {
      std::string text = each.is_null() ? "" : in_words(each);
      if (!trimmed(text).empty()) { question.accepted.push_back(std::move(text)); }
    }
    if (question.answer_bytes == 0 && question.is_graded()) {
      question.answer_bytes = question.accepted.front().size();
    }
    return;
  }
  const std::string whole = in_words(answer);
  question.answer_bytes = whole.size();
  if (std::string text = after_mark(whole); !trimmed(text).empty()) {
    question.answer = std::move(text);
  }
}

}  // namespace

Result<Question> question_from(const boost::json::object& object, std::size_t line) {
  Question question;
  question.prompt = prompt_in(object);
  if (question.prompt.empty()) { return Error{"has no prompt, instruction or question"}; }
  question.id = text_at(object, "id").value_or(std::to_string(line));
  question.skill = composed(trimmed(text_at(object, "skill").value_or("")));
  question.exact_id = exact_text_at(object, "id").value_or(std::to_string(line));
  question.exact_skill = exact_text_at(object, "skill").value_or("");
  question.answer_bytes = text_at(object, "output").value_or("").size();
  if (const auto* const answer = value_of_key(object, "answer")) { take_answer(*answer, question); }
  question.line = line;
  return question;
}

}  // namespace murmur::eval
