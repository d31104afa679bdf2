#pragma once

#include <string>
#include <utility>
#include <vector>

#include "lab/eval/recording.h"

namespace murmur::eval::test {

/// Returns a question about a number, and each model's answer to it.
inline RecordedQuestion a_question(const std::string& right,
                                   const std::vector<std::string>& answers) {
  RecordedQuestion question{{.id = "q", .prompt = "How many are there?", .answer = right}};
  for (const std::string& answer : answers) { question.answers.push_back({{answer}}); }
  return question;
}

/// Returns a recording of models "a-1b", "b-1b", ...
inline Recording a_recording(std::vector<RecordedQuestion> questions) {
  Recording recording;
  for (std::size_t model = 0; model < questions.front().answers.size(); ++model) {
    recording.models.push_back({std::string(1, static_cast<char>('a' + model)) + "-1b"});
  }
  // A repeated question would count only once.
  for (std::size_t i = 0; i < questions.size(); ++i) {
    questions[i].question.prompt = "How many are in box x" + std::to_string(i) + "?";
  }
  recording.questions = std::move(questions);
  return recording;
}

}  // namespace murmur::eval::test
