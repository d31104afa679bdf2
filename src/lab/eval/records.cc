#include "lab/eval/records.h"

#include <boost/json/value.hpp>

#include "base/csv.h"
#include "lab/eval/json_lines.h"

namespace murmur::eval {
namespace {

Record record_of(const Trial& trial, const Question& question, const Design& design) {
  Record record{question.id,
                question.skill,
                trial.key.setting,
                node_name(trial.key.node),
                design.models[trial.key.node],
                trial.key.repeat};
  if (question.is_graded()) { record.right = is_right(trial, question); }
  record.path = trial.error.empty() ? trial.path : "failed";
  record.latency_s = trial.latency_s;
  record.texts = trial.texts;
  record.tokens = trial.tokens;
  return record;
}

/// Begins a record of a question to the node with this model.
Record record_for(const Recording& recording, std::size_t question, std::size_t model) {
  const Question& asked = recording.questions[question].question;
  return {.question = asked.id,
          .skill = asked.skill,
          .node = node_name(static_cast<std::uint32_t>(model)),
          .model = recording.models[model].name};
}

}  // namespace

std::vector<Record> records_of(const Design& design, const std::vector<Question>& questions,
                               const Journal& journal) {
  std::vector<Record> records;
  const auto add = [&](const Setting& setting, std::uint32_t node, const Question& question,
                       std::uint32_t repeat) {
    const Trial& trial = journal.trials().at({setting.canonical(), node, repeat, question.id});
    records.push_back(record_of(trial, question, design));
  };
  const Origins origins(questions, design.models.size());
  for (std::size_t i = 0; i < questions.size(); ++i) {
    for (std::uint32_t repeat = 0; repeat < design.repeats; ++repeat) {
      for (std::uint32_t node = 0; node < design.models.size(); ++node) {
        add({}, node, questions[i], repeat);
      }
      for (const Setting& setting : design.settings) {
        if (setting.layers > 0) { add(setting, origins.of(i, repeat), questions[i], repeat); }
      }
    }
  }
  return records;
}

std::vector<Record> records_of(const Recording& recording,
                               const std::vector<ReplayedSetting>& replays) {
  std::vector<Record> records;
  for (std::size_t i = 0; i < recording.questions.size(); ++i) {
    for (std::size_t model = 0; model < recording.models.size(); ++model) {
      const RecordedAnswer& answer = recording.questions[i].answers[model].front();
      Record& record = records.emplace_back(record_for(recording, i, model));
      record.right = is_right(answer.text, recording.questions[i]);
      record.path = "alone";
      record.latency_s = answer.seconds;
      record.texts = 1;
      record.tokens = answer.tokens;
    }
    for (const ReplayedSetting& replay : replays) {
      const Replayed& answer = replay.answers[i];
      Record& record = records.emplace_back(record_for(recording, i, replay.asked));
      record.setting = replay.setting;
      record.right = answer.right;
      record.path = answer.path;
      if (recording.questions[i].answers.front().front().seconds) {
        record.latency_s = answer.seconds;
      }
      record.texts = answer.texts;
      record.tokens = answer.tokens;
    }
  }
  return records;
}

std::string to_csv(const std::vector<Record>& records) {
  std::string csv =
      "question,skill,plan,layers,fan_out,node,model,repeat,right,path,latency_s,texts,"
      "tokens,samples,aggregator\n";
  for (const Record& record : records) {
    const Setting& setting = record.setting;
    csv += csv_text_cell(record.question) + "," + csv_text_cell(record.skill) + ",";
    csv += std::string(setting.strategy.name) + "," + std::to_string(setting.layers) + "," +
           std::to_string(setting.fan_out) + ",";
    csv += csv_text_cell(record.node) + "," + csv_text_cell(record.model) + "," +
           std::to_string(record.repeat);
    csv += !record.right ? "," : *record.right ? ",true" : ",false";
    csv += "," + csv_text_cell(record.path) + "," +
           (record.latency_s ? in_words(*record.latency_s) : "") + "," +
           std::to_string(record.texts) + "," + std::to_string(record.tokens) + ",";
    csv +=
        std::to_string(setting.samples) + "," + std::string(to_string(setting.aggregator)) + "\n";
  }
  return csv;
}

}  // namespace murmur::eval
