#include "lab/eval/replay_summary.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/rng.h"
#include "lab/eval/rater.h"

namespace murmur::eval {
namespace {

/// Returns whether it is known how long the models took.
bool is_timed(const Recording& recording) {
  return std::ranges::all_of(recording.questions, [](const RecordedQuestion& question) {
    return std::ranges::all_of(
        question.answers, [](const auto& answers) { return answers.front().seconds.has_value(); });
  });
}

SettingSummary costs_of(const ReplayedSetting& replay, bool timed) {
  SettingSummary summary{.setting = replay.setting,
                         .asked = node_name(static_cast<std::uint32_t>(replay.asked))};
  for (const Replayed& answer : replay.answers) {
    ++summary.paths[answer.path];
    summary.texts += answer.texts;
    summary.tokens += answer.tokens;
    if (timed) {
      summary.latency_mean_s += answer.seconds / static_cast<double>(replay.answers.size());
    }
  }
  return summary;
}

}  // namespace

Recording shuffled(Recording recording, std::uint64_t seed) {
  const std::size_t count = recording.questions.size();
  recording.questions = Rng(seed).sample(std::move(recording.questions), count);
  return recording;
}

void drop_first(std::size_t count, Recording& recording, std::vector<ReplayedSetting>& replays) {
  MURMUR_ASSERT(count < recording.questions.size());
  const auto drop = [count](auto& all) {
    all.erase(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(count));
  };
  drop(recording.questions);
  for (ReplayedSetting& replay : replays) { drop(replay.answers); }
}

Summary summarise(const Recording& recording, const std::vector<ReplayedSetting>& replays) {
  Summary summary{.questions = recording.questions.size(),
                  .hardware = recording.hardware,
                  .graded = recording.questions.size(),
                  .ungraded = recording.left_out};
  std::vector<Scores> alone;
  for (std::size_t model = 0; model < recording.models.size(); ++model) {
    alone.push_back(scores_alone(recording, model));
    summary.members.push_back({node_name(static_cast<std::uint32_t>(model)),
                               recording.models[model].name, recording.models[model].hash});
  }
  const Rater rater(recording, 1, std::move(alone));
  rater.rate_members(summary);
  const bool timed = is_timed(recording);
  for (const ReplayedSetting& replay : replays) {
    Scores scores;
    std::vector<std::uint32_t> texts;
    for (const Replayed& answer : replay.answers) {
      scores.push_back(answer.right ? 1 : 0);
      texts.push_back(answer.texts);
    }
    rater.rate(scores, texts, summary.settings.emplace_back(costs_of(replay, timed)));
  }
  return summary;
}

}  // namespace murmur::eval
