#include "lab/eval/summary.h"

#include <set>
#include <utility>

#include "lab/eval/journal_recording.h"
#include "lab/eval/rater.h"
#include "lab/intervals/interval.h"

namespace murmur::eval {
namespace {

const Setting kAlone{};

/// Finds trials and judges them.
class Reader {
 public:
  Reader(const Design& design, const std::vector<Question>& questions, const Journal& journal)
      : repeats_(design.repeats),
        questions_(questions),
        journal_(journal) {}

  [[nodiscard]] const Trial& trial(const Setting& setting, std::uint32_t node, std::size_t question,
                                   std::uint32_t repeat) const {
    return journal_.trials().at({setting.canonical(), node, repeat, questions_[question].id});
  }

  /// Returns the share of right answers among the repeats. Requires an expected answer.
  template <class NodeOf>
  [[nodiscard]] double score(const Setting& setting, NodeOf node_of, std::size_t question) const {
    double right = 0;
    for (std::uint32_t repeat = 0; repeat < repeats_; ++repeat) {
      const Trial& tried = trial(setting, node_of(question, repeat), question, repeat);
      if (is_right(tried, questions_[question])) { ++right; }
    }
    return right / repeats_;
  }

  /// Returns the scores of all questions that can be judged; `node_of(question, repeat)` is the
  /// origin.
  template <class NodeOf>
  [[nodiscard]] std::vector<double> scores(const Setting& setting, NodeOf node_of) const {
    std::vector<double> all;
    for (std::size_t i = 0; i < questions_.size(); ++i) {
      if (questions_[i].is_graded()) { all.push_back(score(setting, node_of, i)); }
    }
    return all;
  }

 private:
  std::uint32_t repeats_;
  const std::vector<Question>& questions_;
  const Journal& journal_;
};

struct Costs {
  double latency_s = 0;
  double queue_wait_s = 0;
  std::uint64_t trials = 0;
};

void add_trial(const Trial& trial, SettingSummary& summary, Costs& costs) {
  ++costs.trials;
  if (!trial.error.empty()) {
    ++summary.failed;
    return;
  }
  ++summary.paths[trial.path];
  summary.texts += trial.texts;
  summary.tokens += trial.tokens;
  summary.bytes += trial.bytes;
  summary.missing_proposals += trial.missing_proposals;
  costs.latency_s += trial.latency_s;
  costs.queue_wait_s += trial.queue_wait_s;
}

void add_costs(const Reader& reader, const Design& design, const std::vector<Question>& questions,
               SettingSummary& summary) {
  const Origins origins(questions, design.models.size());
  Costs costs;
  for (std::size_t i = 0; i < questions.size(); ++i) {
    for (std::uint32_t repeat = 0; repeat < design.repeats; ++repeat) {
      const auto node = origins.of(i, repeat);
      add_trial(reader.trial(summary.setting, node, i, repeat), summary, costs);
    }
  }
  const std::uint64_t answered = costs.trials - summary.failed;
  if (answered > 0) { summary.latency_mean_s = costs.latency_s / static_cast<double>(answered); }
  if (costs.latency_s > 0) { summary.queue_mean = costs.queue_wait_s / costs.latency_s; }
}

/// Returns how many texts were written for each judged question, as the mean of its repeats,
/// rounded up.
std::vector<std::uint32_t> texts_written(const Reader& reader, const Design& design,
                                         const std::vector<Question>& questions,
                                         const Setting& setting) {
  const Origins origins(questions, design.models.size());
  std::vector<std::uint32_t> times;
  for (std::size_t i = 0; i < questions.size(); ++i) {
    if (!questions[i].is_graded()) { continue; }
    std::uint64_t texts = 0;
    for (std::uint32_t repeat = 0; repeat < design.repeats; ++repeat) {
      texts += reader.trial(setting, origins.of(i, repeat), i, repeat).texts;
    }
    times.push_back(static_cast<std::uint32_t>((texts + design.repeats - 1) / design.repeats));
  }
  return times;
}

/// Returns the settings of the journal's trials that the design does not have.
std::vector<Setting> other_settings(const Design& design, const Journal& journal) {
  std::set<Setting> others;
  for (const auto& [key, trial] : journal.trials()) {
    if (key.setting.layers > 0) { others.insert(key.setting); }
  }
  for (const Setting& setting : design.settings) { others.erase(setting); }
  return {others.begin(), others.end()};
}

}  // namespace

Origins::Origins(const std::vector<Question>& questions, std::size_t nodes) : nodes_(nodes) {
  std::map<std::string, std::size_t> next;
  for (const Question& question : questions) {
    const std::size_t first = next.size();
    places_.push_back(next.try_emplace(question.skill, first).first->second++);
  }
}

Summary summarise(const Design& design, const std::vector<Question>& questions,
                  const Journal& journal) {
  const Reader reader(design, questions, journal);
  Summary summary{.questions = questions.size(),
                  .repeats = design.repeats,
                  .also_recorded = other_settings(design, journal),
                  .seed = design.seed,
                  .hardware = design.hardware,
                  .ungraded = ungraded_among(questions)};
  summary.graded = questions.size() - summary.ungraded.size();
  std::vector<Scores> alone;
  for (std::uint32_t node = 0; node < design.models.size(); ++node) {
    alone.push_back(reader.scores(kAlone, [node](std::size_t, std::uint32_t) { return node; }));
    summary.members.push_back({node_name(node), design.models[node], design.hash_of(node)});
  }
  const Origins origins(questions, design.models.size());
  for (const Setting& setting : design.settings) {
    summary.settings.push_back({setting});
    add_costs(reader, design, questions, summary.settings.back());
  }
  if (alone.front().empty()) { return summary; }

  const Recording recording = recording_of(design, questions, journal);
  const Rater rater(recording, design.repeats, std::move(alone));
  rater.rate_members(summary);
  Scores first;
  for (SettingSummary& of : summary.settings) {
    const Scores scores =
        reader.scores(of.setting, [&origins](std::size_t question, std::uint32_t repeat) {
          return origins.of(question, repeat);
        });
    if (first.empty()) { first = scores; }
    rater.rate(scores, texts_written(reader, design, questions, of.setting), of);
    of.over_first = paired_difference(scores, first);
  }
  return summary;
}

}  // namespace murmur::eval
