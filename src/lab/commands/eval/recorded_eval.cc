#include "lab/commands/eval/recorded_eval.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/printable_json.h"
#include "lab/commands/all_cores.h"
#include "lab/commands/eval/eval_table.h"
#include "lab/commands/eval/result_files.h"
#include "lab/eval/recording.h"
#include "lab/eval/records.h"
#include "lab/eval/replay_summary.h"
#include "lab/eval/report.h"

namespace murmur::study {
namespace {

/// Returns one layer with up to three others.
std::string shapes_for(std::size_t models) {
  if (models == 1) { return "M=0,k=0"; }
  std::string shapes;
  for (std::size_t others = 1; others < std::min<std::size_t>(models, 4); ++others) {
    shapes += "M=1,k=" + std::to_string(others) + ";";
  }
  return shapes;
}

/// Returns nothing if no exam was named.
Result<std::optional<eval::RecordedExam>> load_exam(const EvalOptions& options,
                                                    const eval::Recording& recording) {
  if (options.exams.empty()) { return std::optional<eval::RecordedExam>(); }
  auto loaded = eval::load_recordings(options.exams);
  if (!loaded) { return Error{"--exam: " + loaded.error().message}; }
  const auto warn = [](std::size_t count, const std::string& news) {
    if (count == 0) { return; }
    (void)cli::report("eval", "--exam: " + std::to_string(count) + " " + news, cli::kDone);
  };
  warn(loaded->left_out.size(),
       "of its questions are left out: a right answer or a model's is missing");
  auto exam = eval::RecordedExam::of(recording.models,
                                     eval::shuffled(*std::move(loaded), options.sampling.seed));
  if (!exam) { return Error{"--exam: " + exam.error().message}; }
  const auto seen = std::ranges::count_if(
      recording.questions, [&](const auto& it) { return exam->contains(it.question.prompt); });
  warn(static_cast<std::size_t>(seen),
       "of its questions are also in --recorded, so the result is too good");
  return std::optional(*std::move(exam));
}

/// Returns each setting through each node.
std::vector<eval::ReplayedSetting> replay_all(const eval::Recording& recording,
                                              const std::vector<eval::Setting>& settings,
                                              const eval::RecordedExam* exam) {
  std::vector<eval::ReplayedSetting> replays;
  for (const eval::Setting& setting : settings) {
    for (std::size_t asked = 0; asked < recording.models.size(); ++asked) {
      replays.push_back({setting, asked});
    }
  }
  on_all_cores(
      replays.size(),
      [&](std::size_t i) {
        replays[i].answers = eval::replay(recording, replays[i].asked, replays[i].setting, exam);
      },
      [](std::size_t /*done*/) {});
  return replays;
}

}  // namespace

Result<void> evaluate_recordings(const EvalOptions& options, cli::Output& output) {
  auto loaded = eval::load_recordings(options.recordings);
  if (!loaded) { return loaded.error(); }
  for (const eval::RecordedModel& model : loaded->models) {
    if (!model.aggregates) { continue; }
    return Error{"--recorded: " + model.name +
                 " was trained to write one answer from several; what it would write is not "
                 "recorded, so only --dataset can evaluate it"};
  }
  for (const std::string& model : loaded->other_models) {
    (void)cli::report("eval", "the answers of " + model + " are not used: the first line lacks it",
                      cli::kDone);
  }
  const std::size_t questions = loaded->questions.size();
  if (options.learn >= questions) {
    return Error{"--learn: there are only " + std::to_string(questions) +
                 " questions, and the first " + std::to_string(options.learn) +
                 " are for learning; --learn 0 counts them all"};
  }
  const auto others = static_cast<std::uint32_t>(loaded->models.size() - 1);
  const auto settings =
      options.sweep.settings(shapes_for(loaded->models.size()), {.layers = 1, .fan_out = others});
  if (!settings) { return settings.error(); }

  const auto exam = load_exam(options, *loaded);
  if (!exam) { return exam.error(); }

  eval::Recording recording = eval::shuffled(*std::move(loaded), options.sampling.seed);
  std::vector<eval::ReplayedSetting> replays =
      replay_all(recording, *settings, *exam ? &**exam : nullptr);
  eval::drop_first(options.learn, recording, replays);
  eval::Summary summary = eval::summarise(recording, replays);
  summary.seed = options.sampling.seed;

  if (options.writes_files) {
    std::error_code error;
    std::filesystem::create_directories(options.folder, error);  // an error shows when writing
    auto written =
        write_result_files(options.folder, summary, eval::records_of(recording, replays));
    if (!written) { return written; }
  }
  output.write(options.json ? cli::printable_json(to_json(summary)) + "\n"
                            : replay_table(summary, output.table_columns()));
  return {};
}

}  // namespace murmur::study
