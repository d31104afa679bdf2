#include "lab/eval/journal_recording.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace murmur::eval {
namespace {

RecordedAnswer recorded(const Trial& trial) {
  return {trial.answer, trial.latency_s, static_cast<std::uint32_t>(trial.tokens)};
}

}  // namespace

Recording recording_of(const Design& design, const std::vector<Question>& questions,
                       const Journal& journal) {
  Recording recording{.hardware = design.hardware};
  std::vector<std::uint32_t> nodes;  // the first one with each model
  for (std::uint32_t node = 0; node < design.models.size(); ++node) {
    RecordedModel model{design.models[node], design.hash_of(node)};
    model.aggregates = design.aggregators.contains(model.hash);
    if (design.parameters.contains(model.hash)) {
      model.parameters = design.parameters.at(model.hash);
    }
    const auto is_same = [&](std::uint32_t other) {
      return design.models[other] == model.name && design.hash_of(other) == model.hash;
    };
    if (std::ranges::any_of(nodes, is_same)) { continue; }
    if (std::ranges::find(recording.models, model.name, &RecordedModel::name) !=
        recording.models.end()) {
      model.name += " (" + node_name(node) + ")";
    }
    recording.models.push_back(std::move(model));
    nodes.push_back(node);
  }
  for (const Question& question : questions) {
    if (!question.is_graded()) { continue; }
    RecordedQuestion& all = recording.questions.emplace_back(RecordedQuestion{question});
    for (const std::uint32_t node : nodes) {
      std::vector<RecordedAnswer>& answers = all.answers.emplace_back();
      for (std::uint32_t repeat = 0; repeat < design.repeats; ++repeat) {
        answers.push_back(recorded(journal.trials().at({{}, node, repeat, question.id})));
      }
    }
  }
  return recording;
}

}  // namespace murmur::eval
