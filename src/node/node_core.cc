#include "node/node_core.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "answers/exam/calls.h"
#include "base/overloaded.h"
#include "base/result.h"
#include "base/say.h"

namespace murmur::node {
namespace {

/// Completes the engine's figures with those that were measured here.
prompt::GenerationEnd completed(prompt::GenerationEnd end, const prompt::Timings& measured) {
  const Duration decode_time = end.timings.decode_time;
  end.timings = measured;
  if (decode_time <= Duration::zero()) { return end; }
  end.timings.decode_time = decode_time;
  // An engine may hold tokens back, as for a tool call. That time is not spent on the prompt.
  if (decode_time < measured.service_time) {
    const Duration first_token = measured.queue_wait + measured.service_time - decode_time;
    end.timings.ttft = std::min(measured.ttft, first_token);
  }
  return end;
}

/// Gives the exam's verdict on the current model to the jobs that start, whoever asked for them.
void settle_help_with_calls(const KnownMembers& members, Effects& out) {
  for (Action& action : out.actions) {
    auto* const start = std::get_if<StartJob>(&action);
    if (start == nullptr) { continue; }
    const auto* const chat = std::get_if<prompt::ChatGeneration>(start->generation.get());
    if (chat == nullptr || !chat->form || chat->sampling.decides_calls.has_value()) { continue; }
    prompt::ChatGeneration settled = *chat;
    settled.sampling.decides_calls = moa::call_result(members.call_marks()).verdict;
    start->generation = std::make_shared<const prompt::Generation>(std::move(settled));
  }
}

}  // namespace

NodeCore::NodeCore(Setup setup)
    : self_(setup.self),
      sharing_(std::move(setup.sharing)),
      asks_for_exam_(setup.asks_for_exam),
      peers_(setup.self.id, sharing_.among(std::move(setup.peers))),
      dispatcher_(setup.queue_limits, setup.slots),
      rng_(setup.seed),
      records_(setup.records),
      signatures_(setup.signatures),
      members_(self_, engine_, peers_, dispatcher_, cluster_, std::move(setup.reliability)),
      runs_(parts(), setup.reports_tasks),
      examiner_(parts(), exam_answers_, std::move(setup.exam)),
      takes_exams_(setup.takes_exams),
      own_work_only_(setup.own_work_only) {
  MURMUR_ASSERT((records_ == nullptr) == (signatures_ == nullptr));
}

NodeParts NodeCore::parts() {
  return {self_,     engine_,         peers_,    members_,  dispatcher_, rng_,
          reranker_, reading_memory_, disputes_, call_ids_, sharing_,    asks_for_exam_};
}

void NodeCore::step(Instant now, const Input& input, Effects& out) {
  MURMUR_ASSERT(now >= last_step_);
  last_step_ = now;
  std::visit([&](const auto& fact) { on(now, fact, out); }, input);
  do {
    if (cluster_) { handle(now, cluster_->wake(now, out), out); }
    runs_.settle(now, out);
    use_spare_time(now, out);
    // The node's new state may be due for an announcement at once.
    if (cluster_) { cluster_->report(now, self_report(now), out); }
  } while (cluster_ && cluster_->next_deadline() <= now);
  settle_help_with_calls(members_, out);
}

void NodeCore::use_spare_time(Instant now, Effects& out) {
  const bool had_work = has_work_;
  const bool is_needed = !dispatcher_.idle() || draining_ || jobs_beside_ > 0;
  has_work_ = runs_.size() > 0 || is_needed || dispatcher_.has_background();
  if (!had_work && !has_work_ && !on_battery_) { return examiner_.settle(now, out); }
  examiner_.give_way(now, out);
  const bool needs_engine = is_needed || !dispatcher_.takes_jobs();
  bool has_stopped = false;
  while (const std::optional<JobOwner> owner = dispatcher_.stop_spare(needs_engine, out)) {
    deliver_end(now, {*owner}, no_spare_time(), out);
    has_stopped = true;
  }
  if (has_stopped) { runs_.settle(now, out); }
}

Deadline NodeCore::next_deadline() const {
  Deadline next = runs_.next_deadline();
  if (!has_work_ && !on_battery_ && examiner_.next_deadline() < next.at) {
    next = {examiner_.next_deadline(), "exam"};
  }
  if (cluster_ && cluster_->next_deadline() < next.at) {
    return {cluster_->next_deadline(), "gossip"};
  }
  return next;
}

bool NodeCore::idle() const {
  return requests_.empty() && runs_.size() == 0 && dispatcher_.idle() && jobs_beside_ == 0;
}

void NodeCore::check_invariants() const {
  dispatcher_.queue().check_invariants();
  if (cluster_) { cluster_->check_invariants(); }
  for (const auto& [peer, record] : found_) { MURMUR_ASSERT(!peers_.name(peer).empty()); }
  runs_.check_invariants();
}

void NodeCore::on(Instant now, const ProposalText& input, Effects& out) {
  const std::optional<NodeId> examinee = examiner_.peer_of(input.call);
  if (!examinee) { return runs_.on(now, input, out); }
  examiner_.add_text(*examinee, input.delta);
}

void NodeCore::on(Instant now, const ProposalEnded& input, Effects& out) {
  const std::optional<NodeId> examinee = examiner_.peer_of(input.call);
  if (!examinee) { return runs_.on(now, input, out); }
  examiner_.end(now, *examinee, input.end);
}

void NodeCore::on(Instant now, const ProposalRefused& input, Effects& out) {
  const std::optional<NodeId> examinee = examiner_.peer_of(input.call);
  if (!examinee) { return runs_.on(now, input, out); }
  examiner_.fail(now, *examinee, input.failure, out);
}

void NodeCore::on(Instant now, const PeerFailed& input, Effects& out) {
  const std::optional<NodeId> examinee = examiner_.peer_of(input.call);
  if (!examinee) { return runs_.on(now, input, out); }
  examiner_.fail(now, *examinee, {FailureKind::EngineUnavailable, input.reason}, out);
}

void NodeCore::on(Instant now, const Generated& input, Effects& out) {
  exam_answers_.add(input.job, input.delta);
  const auto owner = dispatcher_.generated(now, input.job, input.delta);
  if (std::string begun = exam_answers_.take_beginning(input.job); owner && !begun.empty()) {
    deliver_text(now, *owner, {.text = std::move(begun)}, out);
  }
  if (owner) { deliver_text(now, *owner, input.delta, out); }
  if (dispatcher_.rambles(input.job)) { cut_off(now, input.job, out); }
}

/// Ends a job that loops as if it had reached its token limit.
void NodeCore::cut_off(Instant now, JobId job, Effects& out) {
  JobDispatcher::Ended so_far = dispatcher_.so_far(now, job);
  dispatcher_.cancel(job, out);
  so_far.end.finish = prompt::FinishReason::Length;
  exam_answers_.keep(job, so_far.end, engine_.model);
  deliver_end(now, std::move(so_far), std::nullopt, out);
}

void NodeCore::deliver_text(Instant now, const JobOwner& owner, const prompt::Delta& delta,
                            Effects& out) {
  std::visit(Overloaded{
                 [&](const AnswerOfRequest& answer) {
                   if (delta.has_output() || delta.truncated.any() || answer.is_watched) {
                     out.actions.emplace_back(ReplyPiece{answer.request, delta});
                   }
                 },
                 [&](AnswerInExam) { examiner_.add_text(self_.id, delta); },
                 [&](const AttemptOfRun& of_run) { runs_.add_text(now, of_run, delta, out); },
             },
             owner);
}

void NodeCore::on(Instant now, const JobEnded& input, Effects& out) {
  const auto* const done = std::get_if<prompt::GenerationEnd>(&input.end);
  auto job = dispatcher_.ended(now, input.job, done != nullptr, out);
  if (!job || done == nullptr) { exam_answers_.drop(input.job, !job); }
  if (!job) { return; }
  if (std::string begun = exam_answers_.take_beginning(input.job); !begun.empty()) {
    deliver_text(now, job->owner, {.text = std::move(begun)}, out);
  }
  std::optional<Failure> failure;
  if (done != nullptr) {
    job->end = completed(*done, job->end.timings);
    dispatcher_.record_speeds(*job);
    exam_answers_.keep(input.job, job->end, engine_.model);
  } else {
    failure = std::get<Failure>(input.end);
  }
  deliver_end(now, *std::move(job), std::move(failure), out);
}

void NodeCore::deliver_end(Instant now, JobDispatcher::Ended&& job,
                           std::optional<Failure>&& failure, Effects& out) {
  job.end.model = engine_.model;
  std::visit(Overloaded{
                 [&](const AnswerOfRequest& answer) {
                   if (failure) { return fail(answer.request, *std::move(failure), out); }
                   requests_.erase(answer.request);
                   out.actions.emplace_back(ReplyEnd{answer.request, std::move(job.end)});
                 },
                 [&](AnswerInExam) {
                   if (failure) { return examiner_.fail(now, self_.id, *failure, out); }
                   examiner_.end(now, self_.id, job.end);
                 },
                 [&](const AttemptOfRun& of_run) {
                   moa::GenerationResult result{.failure = std::move(failure),
                                                .end = std::move(job.end)};
                   runs_.end_attempt(now, of_run, std::move(result), {}, out);
                 },
             },
             job.owner);
}

void NodeCore::on(Instant /*now*/, const EngineReady& input, Effects& /*out*/) {
  if (engine_.model != input.model) { dispatcher_.forget_model(); }
  if (engine_.model != input.model || engine_.model_hash != input.model_hash) {
    exam_answers_.forget();
  }
  engine_ = input;
  if (engine_.parameters == 0) { engine_.parameters = moa::parameters_in(engine_.model); }
  dispatcher_.engine_ready();
}

void NodeCore::on(Instant now, const EngineLost& input, Effects& out) {
  if (input.is_set_aside) {
    dispatcher_.pause();
    while (const std::optional<JobOwner> owner = dispatcher_.stop_spare(false, out)) {
      deliver_end(now, {*owner}, no_spare_time(), out);
    }
    return;
  }
  const std::vector<JobOwner> waiting =
      dispatcher_.engine_lost(input.reason, out, input.is_lasting);
  if (!dispatcher_.engine_is_gone()) { return; }
  const Failure failure =
      dispatcher_.lasting_loss() != nullptr
          ? dispatcher_.engine_gone()
          : Failure{FailureKind::EngineUnavailable, say("engine_not_restarted", input.reason)};
  for (const JobOwner& owner : waiting) { deliver_end(now, {owner}, failure, out); }
  while (const std::optional<JobOwner> owner = dispatcher_.stop_spare(true, out)) {
    deliver_end(now, {*owner}, no_spare_time(), out);
  }
  // An engine may keep a job that has no output yet for its next start, which is far off. And as
  // the job ends here, its prompt is not suspected of having ended the engine.
  while (const std::optional<JobOwner> owner = dispatcher_.stop_any(out)) {
    deliver_end(now, {*owner}, failure, out);
  }
}

void NodeCore::on(Instant now, const DrainStarted& /*input*/, Effects& out) {
  draining_ = true;
  runs_.stop_background(now, {FailureKind::Draining, say("node_stopping")}, out);
}

void NodeCore::on(Instant /*now*/, const DeadlineReached& /*input*/, Effects& /*out*/) {}

}  // namespace murmur::node
