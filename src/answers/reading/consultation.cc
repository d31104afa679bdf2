#include "answers/reading/consultation.h"

#include <algorithm>
#include <utility>

#include "answers/reading/prompts.h"
#include "base/say.h"

namespace murmur::moa {

void Consultation::start(Inquiry& inquiry, Task task, Orders& orders) {
  task_ = std::move(task);
  task_.member = inquiry.leader();
  task_.live = true;  // so that a peer shows that it reads
  attempt_ = orders.start(task_);
}

bool Consultation::has_reply() const { return has_replied(*attempt_); }

bool Consultation::waits(Inquiry& inquiry, const RunView& run, Orders& orders) {
  if (!attempt_) { return false; }
  const Instant limit = attempt_->own
                            ? run.deadline
                            : std::min(run.deadline, attempt_->asked_at + time_believed(run.plan));
  if (attempt_->is_open() && run.now < limit) {
    orders.wake_at(limit);
    return true;
  }
  orders.cancel(attempt_);
  if (has_reply() || was_too_long(*attempt_) || run.obstacle()) { return false; }
  const bool asks_again = attempt_->failure == FailureKind::BadRequest && make_plain(task_);
  if (!asks_again && (run.failed_engines.is_suspect() || !inquiry.replace_leader())) {
    return false;
  }
  start(inquiry, std::move(task_), orders);
  orders.wake_at(run.now + time_believed(run.plan));
  return true;
}

Failure Consultation::failure() const {
  if (attempt_->outcome == ProposalOutcome::Late) {
    return {FailureKind::DeadlineExceeded, say("reading_late")};
  }
  if (attempt_->error && (attempt_->own || was_too_long(*attempt_))) { return *attempt_->error; }
  return {FailureKind::EngineFailed, say("could_not_read", attempt_->node, attempt_->detail)};
}

}  // namespace murmur::moa
