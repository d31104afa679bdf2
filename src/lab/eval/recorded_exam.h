#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "answers/exam/generated.h"
#include "base/result.h"
#include "lab/eval/recording.h"

namespace murmur::eval {

/// A recording that takes the place of the generated exam in a replay.
class RecordedExam {
 public:
  /// Takes the answers of `models` from `exam`, by their names. The error names a model that the
  /// exam lacks, or that is another file there.
  [[nodiscard]] static Result<RecordedExam> of(const std::vector<RecordedModel>& models,
                                               const Recording& exam);

  /// Returns its questions of each topic, in their order. They refer to this object.
  [[nodiscard]] moa::ExamQuestions questions() const;
  /// Returns the first answer of a model. Requires the prompt of one of its questions.
  [[nodiscard]] const std::string& answer(std::string_view prompt, std::size_t model) const;
  [[nodiscard]] bool contains(std::string_view prompt) const { return by_prompt_.contains(prompt); }

 private:
  std::map<std::string, RecordedQuestion, std::less<>> by_prompt_;
  std::map<moa::Topic, std::vector<std::string>> prompts_;
};

}  // namespace murmur::eval
