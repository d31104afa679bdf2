#include <algorithm>
#include <optional>
#include <utility>

#include "api/json/json_reader.h"
#include "base/trim.h"
#include "batches/sheet/results.h"
#include "platform/key_spelling.h"

namespace murmur::sheet {
namespace {

constexpr openai::JsonReader::Limits kAnswerLimits{.depth = 80, .values = 1U << 20U};

std::string text_if_any(const openai::Field& field) {
  return field.is_text() ? std::string(*field.text()) : std::string();
}

Answer answer_in(const openai::Field& body) {
  const openai::Field choice = body.child("choices").child("0");
  if (!choice.exists()) {
    const std::string message = text_if_any(body.child("error").child("message"));
    return {Answer::State::Failed, message.empty() ? "the response has no answer" : message};
  }
  const bool is_cut = text_if_any(choice.child("finish_reason")) == "length";
  return {is_cut ? Answer::State::CutOff : Answer::State::Done,
          text_if_any(choice.child("message").child("content")), text_if_any(body.child("model"))};
}

/// Returns the one JSON value that `text` is, without white space; the text of a string if `bare`.
std::optional<std::string> json_value(const std::string& text, bool bare) {
  openai::JsonReader json("{\"\":[" + text + "]}", kAnswerLimits);
  const openai::Field list = json.root().child("");
  if (json.root().size() != 1 || !list.is_list() || list.size() != 1) { return std::nullopt; }
  const openai::Field value = list.child("0");
  return bare && value.is_text() ? std::string(*value.text()) : value.json();
}

/// Also accepts a label without quotes or in other capitals, from an engine that enforces nothing.
std::optional<std::string> label_of(const Task& task, const std::string& text) {
  const std::string bare = json_value(text, true).value_or(text);
  auto found = std::ranges::find(task.labels, bare);
  if (found == task.labels.end()) {
    found = std::ranges::find_if(
        task.labels, [&](const std::string& label) { return is_same_key(label, bare); });
  }
  if (found == task.labels.end()) { return std::nullopt; }
  return *found;
}

}  // namespace

Answer answer_of_body(std::string_view body) {
  openai::JsonReader json(body, kAnswerLimits);
  return answer_in(json.root());
}

Answer answer_of_result_line(std::string_view line) {
  openai::JsonReader json(line, kAnswerLimits);
  const openai::Field body = json.root().child("response").child("body");
  return answer_in(body.exists() ? body : json.root());
}

Answer checked_answer(const Task& task, Answer answer) {
  answer.text = std::string(trimmed(answer.text));
  if (answer.state != Answer::State::Done && answer.state != Answer::State::CutOff) {
    return answer;
  }
  const bool has_form = !task.labels.empty() || !task.schema.empty();
  if (has_form) {
    auto valid = task.labels.empty() ? json_value(answer.text, false) : label_of(task, answer.text);
    if (valid) {
      answer.text = *std::move(valid);
      return answer;
    }
  }
  if (answer.state == Answer::State::CutOff || (!has_form && !answer.text.empty())) {
    return answer;
  }
  const char* const fault = task.labels.empty() ? "is not JSON: " : "is none of the labels: ";
  answer.text = answer.text.empty() ? "the answer is empty" : "the answer " + (fault + answer.text);
  answer.state = Answer::State::Failed;
  return answer;
}

}  // namespace murmur::sheet
