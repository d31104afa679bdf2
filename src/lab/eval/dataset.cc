#include "lab/eval/dataset.h"

#include <boost/json/object.hpp>
#include <set>
#include <utility>

#include "base/trim.h"
#include "lab/eval/json_lines.h"
#include "lab/eval/question_json.h"
#include "lab/eval/question_table.h"
#include "platform/read_text.h"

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

Result<std::vector<Question>> load_dataset(const std::string& path) {
  const auto text = read_text_file(path, kBytesMax);
  if (!text) { return text.error(); }
  auto questions = parse_dataset(*text);
  if (!questions) { return Error{path + ": " + questions.error().message}; }
  return questions;
}

}  // namespace murmur::eval
