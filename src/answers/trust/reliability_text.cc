// Reliability: its text in the data folder. Fields are separated by tabs. A line is one of these:
//
//   2        TOPIC  then for each member: NODE  MODEL  PARAMETERS  NUMBER OF ITS ANSWER
//   exam     TOPIC  NODE  MODEL  PARAMETERS  RIGHT  ANSWERS
//   verdict  TOPIC  NODE  MODEL  PARAMETERS  RIGHT  ANSWERS
//   since    TOPIC  NODE  MODEL  PARAMETERS  0      ANSWERS THAT MAKE UP FOR WRONG ONES
//   calls    open   NODE  MODEL  PARAMETERS  ITS MARKS IN THE EXAM'S PART ON CALLS
//
// A TOPIC is "number", or "number/chinese" in another script than Latin.
#include <string>
#include <utility>

#include "answers/trust/reliability.h"
#include "base/mime.h"
#include "base/numbers.h"

namespace murmur::moa {
namespace {

constexpr std::string_view kComparisonLine = "2";
constexpr std::string_view kExamLine = "exam";
constexpr std::string_view kVerdictLine = "verdict";
constexpr std::string_view kSinceLine = "since";
constexpr std::string_view kCallsLine = "calls";

std::string stored_name_of(Topic topic) {
  constexpr std::array<std::string_view, kWantedCount> kNames{"open", "fact", "number", "option"};
  std::string name(kNames[static_cast<std::size_t>(topic.kind)]);
  if (topic.script != document::Script::Latin) { name.append("/").append(to_string(topic.script)); }
  return name;
}

std::optional<Topic> stored_topic(std::string_view name) {
  for (const document::Script script : document::kScripts) {
    for (const Wanted kind : kKinds) {
      if (stored_name_of({kind, script}) == name) { return Topic{kind, script}; }
    }
  }
  return std::nullopt;
}

template <class Number>
bool read_field(std::string_view& line, Number& number) {
  std::string_view field = take_before(line, "\t");
  const auto read = take_leading<Number>(field);
  number = read.value_or(number);
  return read.has_value();
}

bool read_field(std::string_view& line, Source& source) {
  source.node = take_before(line, "\t");
  source.model = take_before(line, "\t");
  return read_field(line, source.parameters);
}

/// Returns whether a peer's texts can be fields.
bool can_be_stored(const Source& source) {
  return (source.node + source.model).find_first_of("\t\n") == std::string::npos;
}

std::string fields_of(const Source& source) {
  return '\t' + source.node + '\t' + source.model + '\t' + std::to_string(source.parameters);
}

void append_scores(std::string_view name, const Source& source,
                   const std::map<Topic, Score>& scores, std::string& text) {
  for (const auto& [topic, score] : scores) {
    text.append(name).append("\t").append(stored_name_of(topic)).append(fields_of(source));
    text += '\t' + std::to_string(score.right) + '\t' + std::to_string(score.answers) + '\n';
  }
}

}  // namespace

std::string Reliability::to_text() const {
  std::string text;
  for (const auto& [topic, questions] : questions_) {
    for (const Question& question : questions) {
      text.append(kComparisonLine).append("\t").append(stored_name_of(topic));
      for (const auto& [source, answer] : question) {
        if (can_be_stored(source)) { text.append(fields_of(source)).append("\t").append(answer); }
      }
      text += '\n';
    }
  }
  for (const auto& [source, results] : results_) {
    if (!can_be_stored(source)) { continue; }
    append_scores(kExamLine, source, results.exam, text);
    append_scores(kVerdictLine, source, results.verdicts, text);
    append_scores(kSinceLine, source, results.since_wrong, text);
    if (results.call_marks.empty()) { continue; }
    text.append(kCallsLine).append("\t").append(stored_name_of({})).append(fields_of(source));
    text += '\t' + results.call_marks + '\n';
  }
  return text;
}

Reliability Reliability::from_text(std::string_view text) {
  Reliability reliability;
  while (!text.empty()) {
    std::string_view line = take_before(text, "\n");
    const std::string_view name = take_before(line, "\t");
    const std::optional<Topic> topic = stored_topic(take_before(line, "\t"));
    if (!topic) { continue; }
    if (name == kComparisonLine) { reliability.read_comparison(*topic, line); }
    if (name == kExamLine) { reliability.read_score(&Results::exam, *topic, line); }
    if (name == kVerdictLine) { reliability.read_score(&Results::verdicts, *topic, line); }
    if (name == kSinceLine) { reliability.read_score(&Results::since_wrong, *topic, line); }
    if (Source source; name == kCallsLine && read_field(line, source)) {
      reliability.results_of(source).call_marks = take_before(line, "\t");
    }
  }
  reliability.learn();
  return reliability;
}

void Reliability::read_comparison(Topic topic, std::string_view fields) {
  Question question;
  while (!fields.empty()) {
    Opinion& opinion = question.emplace_back();
    if (!read_field(fields, opinion.source)) { return; }
    opinion.answer = take_before(fields, "\t");
  }
  add(topic, std::move(question));
}

void Reliability::read_score(std::map<Topic, Score> Results::*scores, Topic topic,
                             std::string_view fields) {
  constexpr std::uint32_t kAnswersMax = 1'000'000;  // so that no sum overflows
  Source source;
  Score score;
  const bool is_whole = read_field(fields, source) && read_field(fields, score.right) &&
                        read_field(fields, score.answers);
  if (is_whole && score.right <= score.answers && score.answers <= kAnswersMax) {
    (results_of(source).*scores)[topic] = score;
  }
}

}  // namespace murmur::moa
