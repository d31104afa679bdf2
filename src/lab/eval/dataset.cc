#include "lab/eval/dataset.h"

#include <boost/json/object.hpp>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/key_spelling.h"
#include "base/text.h"
#include "base/text_encoding.h"
#include "lab/eval/composed.h"
#include "lab/eval/json_lines.h"
#include "lab/eval/question_table.h"
#include "platform/files.h"
#include "platform/text_files.h"

namespace murmur::eval {
namespace {

constexpr std::size_t kBytesMax = 1U << 30U;

Result<std::vector<Question>> parse_question_lines(std::string_view text) {
  std::vector<Question> questions;
  const auto read = read_json_lines(
      text, [&](const boost::json::object& object, std::size_t line) -> Result<void> {
        auto question = question_from(object, line);
        if (!question) { return question.error(); }
        questions.push_back(*std::move(question));
        return {};
      });
  if (!read) { return read.error(); }
  return questions;
}

/// Returns the first question with the id of an earlier one, or null.
const Question* first_repeat(const std::vector<Question>& questions) {
  std::set<std::string_view> ids;
  for (const Question& question : questions) {
    if (!ids.insert(question.id).second) { return &question; }
  }
  return nullptr;
}

}  // namespace

std::vector<Ungraded> ungraded_among(const std::vector<Question>& questions) {
  std::vector<Ungraded> ungraded;
  for (const Question& question : questions) {
    if (question.is_graded()) { continue; }
    ungraded.push_back({question.id, question.line, question.why_ungraded});
  }
  return ungraded;
}

Result<std::vector<Question>> parse_dataset(std::string_view text) {
  const std::string_view content = trimmed(text);
  if (content.starts_with('[')) {
    return Error{"it is one JSON array, but each line must be a separate JSON object"};
  }
  if (content.starts_with("```")) {
    return Error{"it begins with ```, a code fence of Markdown; remove those lines"};
  }
  const bool is_json = content.empty() || content.starts_with('{');
  auto questions = is_json ? parse_question_lines(text) : parse_question_table(text);
  if (!questions) { return questions; }
  if (questions->empty()) { return Error{"it contains no questions"}; }
  if (first_repeat(*questions) != nullptr) {
    // A key such as "ID" that repeats its values is not meant to identify the questions.
    for (Question& question : *questions) { question.id = question.exact_id; }
  }
  if (const Question* const repeat = first_repeat(*questions)) {
    return Error{"line " + std::to_string(repeat->line) + " repeats the id " + repeat->id +
                 " of an earlier line"};
  }
  return questions;
}

std::string guessed_encoding(const std::string& path) {
  std::error_code error;  // a pipe can be read only once
  if (!std::filesystem::is_regular_file(path, error)) { return {}; }
  const Result<std::string> bytes = read_file(path, kBytesMax);
  if (!bytes || wide_encoding_of(*bytes)) { return {}; }
  return guess_encoding(*bytes);
}

Result<std::vector<Question>> load_dataset(const std::string& path) {
  const auto text = read_text_file(path, kBytesMax, Alphabet::Unicode, guessed_encoding(path));
  if (!text) { return text.error(); }
  auto questions = parse_dataset(*text);
  if (!questions) { return Error{path + ": " + questions.error().message}; }
  return questions;
}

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
