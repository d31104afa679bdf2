#include "lab/eval/recorded_exam.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

namespace murmur::eval {

Result<RecordedExam> RecordedExam::of(const std::vector<RecordedModel>& models,
                                      const Recording& exam) {
  std::vector<std::size_t> columns;
  for (const RecordedModel& model : models) {
    const auto found = std::ranges::find(exam.models, model.name, &RecordedModel::name);
    if (found == exam.models.end()) {
      return Error{"it has no answers of " + model.name + "; record it with the same models"};
    }
    if (!found->hash.empty() && !model.hash.empty() && found->hash != model.hash) {
      return Error{"its " + model.name + " has another hash; record it with the same model file"};
    }
    columns.push_back(static_cast<std::size_t>(found - exam.models.begin()));
  }
  RecordedExam made;
  for (const RecordedQuestion& all : exam.questions) {
    RecordedQuestion question{all.question};
    for (const std::size_t column : columns) { question.answers.push_back(all.answers[column]); }
    const std::string& prompt = all.question.prompt;
    if (!made.by_prompt_.emplace(prompt, std::move(question)).second) { continue; }
    const moa::Asked asked = moa::asked_by(prompt);
    made.prompts_[{asked.wanted, asked.script}].push_back(prompt);
  }
  return made;
}

moa::ExamQuestions RecordedExam::questions() const {
  return [this](moa::Topic topic, std::uint32_t number) -> std::optional<moa::ExamQuestion> {
    const auto prompts = prompts_.find(topic);
    if (prompts == prompts_.end() || number >= prompts->second.size()) { return std::nullopt; }
    const RecordedQuestion& question = by_prompt_.at(prompts->second[number]);
    return moa::ExamQuestion{
        .prompt = question.question.prompt,
        .is_right = [&question](std::string_view text) { return is_right(text, question); }};
  };
}

const std::string& RecordedExam::answer(std::string_view prompt, std::size_t model) const {
  return by_prompt_.find(prompt)->second.answers[model].front().text;
}

}  // namespace murmur::eval
