#include "lab/sim/check_tasks.h"

#include <variant>

#include "base/overloaded.h"

namespace murmur::sim {

void CheckTasks::on_step(const Step& step) {
  for (const node::Notice& notice : step.effects.notices) {
    std::visit(Overloaded{
                   [&](const node::TaskBegun& begun) { begin(step, begun); },
                   [&](const node::TaskEnded& ended) { end(step, ended); },
                   [&](const node::RunEnded& ended) { end(step, ended); },
                   [](const auto&) {},
               },
               notice);
  }
}

void CheckTasks::on_crash(Instant /*at*/, std::size_t host) { hosts_.at(host).clear(); }

void CheckTasks::begin(const Step& step, const node::TaskBegun& begun) {
  Run& run = hosts_.at(step.host)[begun.run];
  if (run.ended.contains(begun.task) || !run.open.insert(begun.task).second) {
    object(step.at, step.host, numbered("began twice: task", begun.task));
  }
}

void CheckTasks::end(const Step& step, const node::TaskEnded& ended) {
  Run& run = hosts_.at(step.host)[ended.run];
  if (!run.ended.insert(ended.task).second) {
    object(step.at, step.host, numbered("ended twice: task", ended.task));
  }
  if (run.open.erase(ended.task) == 0) {
    object(step.at, step.host, numbered("was not open, and yet ended: task", ended.task));
  }
}

void CheckTasks::end(const Step& step, const node::RunEnded& ended) {
  const auto run = hosts_.at(step.host).extract(ended.run);
  if (run.empty() || run.mapped().open.empty()) { return; }
  object(step.at, step.host, numbered("its run ended without task", *run.mapped().open.begin()));
}

void CheckTasks::judge_end(Instant at) {
  for (std::size_t host = 0; host < hosts_.size(); ++host) {
    if (hosts_[host].empty()) { continue; }
    object(at, host, numbered("a task began after the end of run", hosts_[host].begin()->first));
  }
}

}  // namespace murmur::sim
