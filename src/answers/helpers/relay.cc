#include "answers/helpers/relay.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "answers/run/reading_limit.h"
#include "answers/trust/repetition.h"
#include "base/result.h"
#include "base/say.h"

namespace murmur::moa {
namespace {

/// Nothing is gained by giving up on the last member. If it dies, its connection shows that.
constexpr Duration kLastWriterPause = 1h;

/// By size alone, this is a model of about half the size.
constexpr double kOddsShareMin = 0.6;

/// Makes the task go on from the end of `text`, with the tokens that are left.
void continue_text(Task& task, const std::string& text) {
  auto continued = std::make_shared<prompt::Conversation>(*task.prompt.conversation);
  if (continued->back().role != prompt::Role::Assistant) {
    continued->push_back({prompt::Role::Assistant, ""});
  }
  continued->back().content += text;
  task.prompt.conversation = std::move(continued);
  const auto written = static_cast<std::uint32_t>(prompt::tokens_in(text.size()));
  if (auto& most = task.sampling.max_tokens) { most = *most > written ? *most - written : 1; }
}

}  // namespace

bool waits_until(Instant limit, const TaskPtr& task, CancelReason reason, const RunView& run,
                 Orders& orders) {
  if (run.now >= limit) { orders.cancel(task, reason); }
  if (task->is_open()) { orders.wake_at(limit); }
  return task->is_open();
}

TaskPtr Relay::start(const RunView& run, Orders& orders, Task task, Duration starts_within) {
  MURMUR_ASSERT(task.member.has_value());
  const std::vector<Member> members = run.cluster.members();
  const auto rated = std::ranges::find(members, task.member->node, &Member::node);
  const double odds = rated == members.end() ? 0 : rated->odds();
  const bool is_weak = is_begun(run) && odds > 0 && odds < kOddsShareMin * odds_;
  if (is_weak && writer_->task.gate->anything_sent()) {
    orders.end(Failure{FailureKind::EngineFailed, say("no_equal_writer", writer_->node)});
    return writer_;
  }
  if (is_weak) { writer_ = nullptr; }
  if (!is_begun(run)) { odds_ = odds; }
  if (is_begun(run)) {
    task.gate = writer_->task.gate;
    task.gate->guard();
    continue_text(task, task.gate->text());
  } else if (run.plan.formed || (task.member->own && task.purpose != Purpose::Propose)) {
    task.gate = AnswerGate();
  } else {
    // One byte: the text may be replaced while the client has seen nothing, and no loop is passed
    // on.
    task.gate = AnswerGate(run.plan.streams ? 1 : SIZE_MAX, false);
  }
  task.gate->hold_while(doubt_);
  starts_within_ = starts_within;
  pause_max_ = run.plan.layer_deadline;
  const bool is_patient = pause_max_ >= Plan().layer_deadline;  // a shorter one means a hurry
  reading_max_ = reading_limit(run.plan, task);
  if (++writers_ >= members.size() && is_patient && pause_max_ < kLastWriterPause) {
    pause_max_ = kLastWriterPause;
    task.due = run.now + pause_max_;  // so its queue takes the task, too
  }
  writer_ = orders.start(std::move(task));
  orders.wake_at(gives_up_at(run));
  return writer_;
}

Instant Relay::gives_up_at(const RunView& run) const {
  if (writer_->own) { return run.deadline; }
  if (!writer_->worked_at) {
    return std::min(run.deadline, writer_->asked_at + std::min(pause_max_, starts_within_));
  }
  const Duration pause = writer_->wrote_at ? pause_max_ : std::max(pause_max_, reading_max_);
  const Instant limit = std::min(run.deadline, *writer_->worked_at + pause);
  if (writer_->output_at == writer_->worked_at) { return limit; }
  return std::min(limit, writer_->asked_at + std::max(time_believed(run.plan), pause));
}

/// Late peers may just be slow, and a dead one shows by its connection. But a peer that kept a
/// client waiting for its answer is avoided, unless the client was in a hurry or the peer was known
/// to be busy.
bool Relay::waits(const RunView& run, Orders& orders) const {
  if (!writer_ || !writer_->is_open()) { return false; }
  const bool is_in_a_hurry = run.plan.deadline || run.plan.strategy.effort == Effort::Fast;
  const auto reason = is_in_a_hurry || writer_->busy ? CancelReason::Late : CancelReason::Silent;
  return waits_until(gives_up_at(run), writer_, reason, run, orders);
}

bool Relay::is_begun(const RunView& run) const {
  return writer_ && !run.plan.formed && !writer_->task.gate->text().empty();
}

std::vector<Member> Relay::fit_among(std::vector<Member> members, const RunView& run) const {
  const auto is_weak = [&](const Member& it) { return it.odds() < kOddsShareMin * odds_; };
  if (is_begun(run) && !std::ranges::all_of(members, is_weak)) { std::erase_if(members, is_weak); }
  return members;
}

bool Relay::can_continue(const RunView& run) const {
  if (!writer_ || !run.plan.formed || !writer_->has_begun()) { return true; }
  return run.plan.can_restart() && !is_usable(*writer_);
}

bool is_useless(const TaskState& writer) {
  if (writer.outcome == ProposalOutcome::Done) { return writer.task.gate->text().empty(); }
  return !is_usable(writer);
}

bool was_lost(const TaskState& writer) {
  return writer.outcome == ProposalOutcome::PeerFailed ||
         writer.failure == FailureKind::EngineFailed ||
         writer.failure == FailureKind::EngineUnavailable;
}

Ending ending_of(const TaskState& writer, AnswerPath path, Sentence reason) {
  if (writer.outcome == ProposalOutcome::Late) {
    return Failure{FailureKind::DeadlineExceeded, say("answer_late")};
  }
  if (writer.own && writer.error) { return *writer.error; }
  if (!is_usable(writer)) {
    return Failure{FailureKind::EngineFailed, say("could_not_finish", writer.node, writer.detail)};
  }
  const AnswerGate& gate = *writer.task.gate;
  Answer answer = as_answer(writer, path, std::move(reason));
  answer.text.resize(gate.looping() && gate.anything_sent() ? 0 : without_loop(answer.text).size());
  // Another member may have written the beginning.
  answer.written.usage.completion_tokens +=
      static_cast<std::uint32_t>(prompt::tokens_in(writer.continued_bytes));
  return answer;
}

bool waits_unless_stalled(const TaskPtr& task, const RunView& run, Orders& orders) {
  const bool can_stall = task->worked_at && !task->task.gate->anything_sent();
  const Instant limit = can_stall ? *task->worked_at + run.plan.layer_deadline : Instant::never();
  return waits_until(std::min(limit, run.deadline), task, CancelReason::Late, run, orders);
}

}  // namespace murmur::moa
