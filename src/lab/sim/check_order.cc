#include "lab/sim/check_order.h"

#include <algorithm>
#include <variant>

#include "base/overloaded.h"

namespace murmur::sim {

void CheckOrder::start(const Step& step, JobId job) {
  auto& waiting = waiting_[step.host];
  const auto started = std::ranges::find(waiting, job, &node::JobQueued::job);
  if (started == waiting.end()) {
    return object(step.at, step.host, numbered("never waited, and yet started job", job));
  }
  const auto first = std::ranges::find_if(waiting, [&](const node::JobQueued& other) {
    return other.line == started->line && other.client == started->client;
  });
  if (first != started) {
    object(step.at, step.host, numbered("before job", first->job) + numbered(" started job", job));
  }
  waiting.erase(started);
}

void CheckOrder::on_step(const Step& step) {
  auto& waiting = waiting_[step.host];
  for (const node::Notice& notice : step.effects.notices) {
    std::visit(Overloaded{
                   [&](const node::JobQueued& queued) { waiting.push_back(queued); },
                   [&](const node::JobStarted& started) { start(step, started.job); },
                   [&](const node::JobFinished& finished) {
                     // Most have started; one that has not was withdrawn.
                     std::erase_if(waiting, [&](const auto& it) { return it.job == finished.job; });
                   },
                   [](const auto&) {},
               },
               notice);
  }
}

void CheckOrder::on_crash(Instant /*at*/, std::size_t host) { waiting_.at(host) = {}; }

}  // namespace murmur::sim
