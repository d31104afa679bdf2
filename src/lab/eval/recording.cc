#include "lab/eval/recording.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <utility>

#include "base/key_spelling.h"
#include "base/numbers.h"
#include "lab/eval/dataset.h"
#include "lab/eval/json_lines.h"
#include "lab/eval/judge.h"
#include "platform/text_files.h"

namespace murmur::eval {
namespace {

namespace json = boost::json;

constexpr std::size_t kRecordingBytesMax = 1U << 30U;
constexpr double kSecondsMax = 86'400;
constexpr std::uint32_t kSlotsMax = 64;

Result<RecordedAnswer> answer_from(const json::value& value) {
  const json::object* const details = value.if_object();
  if (details == nullptr) { return RecordedAnswer{in_words(value)}; }
  RecordedAnswer answer{text_at(*details, "text").value_or("")};
  boost::system::error_code error;
  double seconds_taken = 0;
  if (const json::value* const seconds = value_of_key(*details, "seconds");
      seconds && !seconds->is_null()) {
    answer.seconds = seconds_taken = seconds->to_number<double>(error);
  }
  if (const json::value* const tokens = value_of_key(*details, "tokens"); tokens && !error) {
    answer.tokens = tokens->to_number<std::uint32_t>(error);
  }
  answer.is_likeliest = text_at(*details, "temperature") == "0";
  const bool possible = !error && seconds_taken >= 0 && seconds_taken <= kSecondsMax;
  if (!possible) { return Error{"has impossible seconds or tokens"}; }
  return answer;
}

/// Returns a model's answers: one, or a list.
Result<std::vector<RecordedAnswer>> answers_from(const json::value& value) {
  std::vector<RecordedAnswer> answers;
  const json::array one{value};
  for (const json::value& each : value.is_array() ? value.get_array() : one) {
    auto answer = answer_from(each);
    if (!answer) { return answer.error(); }
    answers.push_back(*std::move(answer));
  }
  return answers;
}

/// Takes the lines of one or several files.
class RecordingReader {
 public:
  Result<void> take(const json::object& object, std::size_t line) {
    const json::value* const answers = value_of_key(object, "answers");
    if (answers == nullptr && value_of_key(object, "models") != nullptr) {
      return take_description(object);
    }
    if (answers == nullptr || !answers->is_object()) { return Error{"has no answers of models"}; }
    return take_question(object, answers->get_object(), line);
  }

  void begin_file(const std::string& path) { file_ = path; }
  [[nodiscard]] const Recording& recording() const { return recording_; }

 private:
  Result<void> take_description(const json::object& object) {
    if (recording_.hardware.empty()) {
      recording_.hardware = text_at(object, "hardware").value_or("");
    }
    const json::object* const models = value_of_key(object, "models")->if_object();
    if (models == nullptr) { return Error{"does not describe its models"}; }
    const bool is_first = recording_.models.empty();
    for (const auto& member : *models) {
      const json::object* const details = member.value().if_object();
      if (details == nullptr) { return Error{"does not describe its models"}; }
      RecordedModel model{std::string(member.key()), text_at(*details, "hash").value_or("")};
      model.aggregates = text_at(*details, "aggregates") == "true";
      if (const json::value* const parameters = value_of_key(*details, "parameters")) {
        boost::system::error_code error;
        model.parameters = parameters->to_number<std::uint64_t>(error);
        if (error) { return Error{"has an impossible number of parameters for " + model.name}; }
      }
      model.slots = number_or(text_at(*details, "slots").value_or("1"), 0U);
      if (model.slots == 0 || model.slots > kSlotsMax) {
        return Error{"has an impossible number of slots for " + model.name};
      }
      const auto known = std::ranges::find(recording_.models, model.name, &RecordedModel::name);
      if (is_first) {
        recording_.models.push_back(std::move(model));
      } else if (known != recording_.models.end() && known->hash != model.hash) {
        return Error{"has another model with the name " + model.name};
      }
    }
    return {};
  }

  Result<void> take_question(const json::object& object, const json::object& answers,
                             std::size_t line) {
    auto question = question_from(object, line);
    if (!question) { return question.error(); }
    RecordedQuestion recorded{*std::move(question)};
    if (recording_.models.empty()) {
      for (const auto& member : answers) {
        recording_.models.push_back({std::string(member.key())});
      }
    }
    note_other_models(answers);
    for (const RecordedModel& model : recording_.models) {
      const json::value* const given = answers_of(model, answers);
      auto texts = given == nullptr || given->is_null() ? std::vector<RecordedAnswer>()
                                                        : answers_from(*given);
      if (!texts) { return texts.error(); }
      if (texts->empty()) {
        return leave_out(recorded.question, "it has no text of " + model.name);
      }
      recorded.answers.push_back(*std::move(texts));
    }
    if (!recorded.question.is_graded()) {
      return leave_out(recorded.question, recorded.question.why_ungraded);
    }
    if (recorded.answers.empty()) { return leave_out(recorded.question, "it has no model's text"); }
    recording_.questions.push_back(std::move(recorded));
    return {};
  }

  [[nodiscard]] std::ptrdiff_t models_spelled_like(std::string_view name) const {
    return std::ranges::count_if(recording_.models, [name](const RecordedModel& model) {
      return is_same_key(model.name, name);
    });
  }

  /// Accepts other capitals in the model's name, unless they tell two models apart.
  [[nodiscard]] const json::value* answers_of(const RecordedModel& model,
                                              const json::object& answers) const {
    return models_spelled_like(model.name) == 1 ? value_of_key(answers, model.name)
                                                : answers.if_contains(model.name);
  }

  void note_other_models(const json::object& answers) {
    for (const auto& member : answers) {
      if (models_spelled_like(member.key()) == 0) { recording_.other_models.emplace(member.key()); }
    }
  }

  Result<void> leave_out(const Question& question, std::string reason) {
    recording_.left_out.push_back({question.id, question.line, std::move(reason), file_});
    return {};
  }

  Recording recording_;
  std::string file_;
};

json::value answers_value(const std::vector<RecordedAnswer>& answers) {
  json::array list;
  for (const RecordedAnswer& answer : answers) {
    json::object& one = list.emplace_back(json::object{{"text", answer.text}}).get_object();
    if (answer.seconds) { one["seconds"] = *answer.seconds; }
    if (answer.tokens > 0) { one["tokens"] = answer.tokens; }
    if (answer.is_likeliest) { one["temperature"] = 0; }
  }
  return list.size() == 1 ? list.front() : json::value(std::move(list));
}

json::object to_object(const RecordedQuestion& recorded, const std::vector<RecordedModel>& models) {
  const Question& question = recorded.question;
  json::object object{
      {"id", question.id}, {"skill", question.skill}, {"question", question.prompt}};
  if (question.answer) {
    object["answer"] = *question.answer;
  } else {
    object["answer"] = json::array(question.accepted.begin(), question.accepted.end());
  }
  json::object& answers = object["answers"].emplace_object();
  for (std::size_t model = 0; model < models.size(); ++model) {
    answers[models[model].name] = answers_value(recorded.answers[model]);
  }
  return object;
}

}  // namespace

bool is_right(std::string_view text, const RecordedQuestion& question) {
  return is_right(text, question.question);
}

Result<Recording> parse_recording(std::string_view text) {
  RecordingReader reader;
  const auto read = read_json_lines(text, [&](const json::object& object, std::size_t line) {
    return reader.take(object, line);
  });
  if (!read) { return read.error(); }
  return reader.recording();
}

std::string to_json_lines(const Recording& recording) {
  json::object models;
  for (const RecordedModel& model : recording.models) {
    models[model.name] = json::object{
        {"hash", model.hash}, {"parameters", model.parameters}, {"aggregates", model.aggregates}};
    if (model.slots > 1) { models[model.name].get_object()["slots"] = model.slots; }
  }
  std::string text =
      json::serialize(json::object{{"models", models}, {"hardware", recording.hardware}}) + "\n";
  for (const RecordedQuestion& question : recording.questions) {
    text += json::serialize(to_object(question, recording.models)) + "\n";
  }
  return text;
}

Result<Recording> load_recordings(const std::vector<std::string>& paths) {
  RecordingReader reader;
  for (const std::string& path : paths) {
    const auto text = read_text_file(path, kRecordingBytesMax);
    if (!text) { return text.error(); }
    reader.begin_file(path);
    const std::size_t before = reader.recording().questions.size();
    const auto read = read_json_lines(*text, [&](const json::object& object, std::size_t line) {
      return reader.take(object, line);
    });
    if (!read) { return Error{path + ": " + read.error().message}; }
    if (reader.recording().questions.size() == before) {
      std::string names;
      for (const auto& model : reader.recording().models) {
        names += (names.empty() ? "" : ", ") + model.name;
      }
      return Error{path + ": no question has a right answer and answers of " +
                   (names.empty() ? "models" : "all of " + names)};
    }
  }
  return reader.recording();
}

}  // namespace murmur::eval
