#include "answers/helpers/layer.h"

#include <algorithm>

#include "answers/helpers/layer_wait.h"
#include "answers/helpers/proposals.h"
#include "base/assert.h"

namespace murmur::moa {

Duration share_of_time(const RunView& run, std::int64_t parts, std::int64_t of) {
  if (run.deadline == Instant::never()) { return run.plan.layer_deadline; }
  return std::min(run.plan.layer_deadline, (run.deadline - run.now) / of * parts);
}

Layer::Layer(const RunView& run, Orders& orders, std::vector<Task> tasks, Rules rules)
    : rules_(rules),
      opened_at_(run.now),
      share_ends_at_(run.now + share_of_time(run, rules.parts, rules.of)) {
  MURMUR_ASSERT(!tasks.empty());
  tasks_.reserve(tasks.size());
  for (Task& task : tasks) {
    task.due = share_ends_at_;
    tasks_.push_back(orders.start(std::move(task)));
  }
  closes_at_ = closes_at(run);
  orders.wake_at(closes_at_);
}

bool Layer::waits(const RunView& run, const Event& event, Orders& orders) {
  if (!is_open_) { return false; }
  if (event.kind == Event::Kind::Ended) {
    closes_at_ = closes_at(run);
    if (rules_.decides_early && is_decided(run.asked)) { close(orders, CancelReason::Needless); }
  }
  const bool is_complete = std::ranges::none_of(tasks_, &TaskState::is_open);
  if (is_complete || run.now >= closes_at_) { close(orders); }
  if (is_open_) { orders.wake_at(closes_at_); }
  return is_open_;
}

void Layer::close(Orders& orders, CancelReason reason) {
  for (const TaskPtr& task : tasks_) { orders.cancel(task, reason); }
  is_open_ = false;
}

Instant Layer::closes_at(const RunView& run) const {
  std::optional<Instant> last_usable;
  bool own_is_open = false;
  for (const TaskPtr& task : tasks_) {
    if (is_usable(*task)) {
      last_usable = std::max(last_usable.value_or(Instant()), task->ended_at);
    }
    // The scheduler has its own limits for the tasks that it places.
    own_is_open = own_is_open || (task->is_open() && (task->own || !task->task.member));
  }
  if (!last_usable && !rules_.has_fallback) {
    return own_is_open ? run.deadline
                       : std::min(run.deadline, opened_at_ + run.plan.layer_deadline);
  }
  if (!last_usable || run.plan.strategy.as_in_paper || run.plan.wait_for_all) {
    return share_ends_at_;
  }
  std::vector<const ProposalTrace*> proposals;
  for (const TaskPtr& task : tasks_) { proposals.push_back(task.get()); }
  return std::min(share_ends_at_, opened_at_ + layer_wait(proposals, *last_usable - opened_at_));
}

bool Layer::is_decided(const Asked& asked) const {
  double missing = 0;
  for (const TaskPtr& task : tasks_) {
    if (task->is_open()) { missing += vote_weight(task->proven, asked.wanted); }
  }
  const auto verdict = verdict_of(usable_of(tasks_), asked);
  return verdict && verdict->lead > missing;
}

}  // namespace murmur::moa
