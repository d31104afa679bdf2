#include "lab/eval/ruler/ruler_summary.h"

#include "lab/intervals/interval.h"

namespace murmur::eval {
namespace {

RulerRow ruler_row(const RulerDesign& design, const RulerTrials& trials, const std::string& system,
                   std::uint32_t length) {
  RulerRow row{length};
  std::vector<double> all;
  for (const RulerTask* task : design.tasks) {
    std::vector<double> scores;
    for (std::uint32_t sample = 0; sample < design.samples; ++sample) {
      const RulerTrial& trial = trials.at({system, std::string(task->name), length, sample});
      scores.push_back(trial.score);
      if (trial.refused) {
        ++row.refused;
      } else if (!trial.error.empty()) {
        ++row.failed;
      } else {
        row.seconds += trial.seconds;
      }
    }
    row.by_task.push_back(share_interval(scores));
    all.insert(all.end(), scores.begin(), scores.end());
  }
  row.score = share_interval(all);  // all tasks have equally many samples
  const std::size_t answered = all.size() - row.refused - row.failed;
  if (answered > 0) { row.seconds /= static_cast<double>(answered); }
  return row;
}

}  // namespace

std::vector<RulerSystem> summarise_ruler(const RulerDesign& design, const RulerTrials& trials) {
  std::vector<RulerSystem> systems;
  for (const std::string& name : design.systems) {
    RulerSystem& system = systems.emplace_back(RulerSystem{name});
    for (const std::uint32_t length : design.lengths) {
      system.rows.push_back(ruler_row(design, trials, name, length));
      if (system.rows.back().score.mean > kRulerThreshold) { system.effective_length = length; }
    }
  }
  return systems;
}

std::string ruler_label(const std::string& system) {
  return system == "local" ? "one model" : "cluster (" + system + ")";
}

Plot ruler_plot(const std::vector<RulerSystem>& systems) {
  Plot plot{"RULER: mean score at each length, with 95% intervals"};
  for (const RulerSystem& system : systems) {
    for (const RulerRow& row : system.rows) {
      std::string label = ruler_label(system.name) + ", " + std::to_string(row.length) + " tokens";
      if (row.length == system.effective_length) { label += ": effective"; }
      if (row.refused > 0) { label += ": " + std::to_string(row.refused) + " refused"; }
      plot.rows.push_back({label, row.score, system.name == "local"});
    }
  }
  plot.lines = {{"threshold", kRulerThreshold}};
  return plot;
}

}  // namespace murmur::eval
