#include "node/active_runs.h"

#include <algorithm>
#include <utility>

#include "answers/tuning.h"
#include "base/overloaded.h"
#include "base/result.h"
#include "base/say.h"
#include "node/demands.h"

namespace murmur::node {
namespace {

/// Returns what a run may hold. More own jobs than slots would only wait in the queue.
moa::Needs needs_of(const moa::Plan& plan, std::size_t peers, const queueing::JobQueue& queue) {
  constexpr std::size_t kWindow = moa::kTuning.scheduling.window;
  const bool is_known = plan.strategy.needs != nullptr && !plan.documents;
  moa::Needs needs = is_known ? plan.strategy.needs(plan, peers) : moa::Needs{kWindow, kWindow};
  needs.own_jobs =
      std::max<std::size_t>(1, std::min({needs.own_jobs, queue.slots(), queue.limits().jobs}));
  return needs;
}

queueing::JobClass class_of(const moa::Task& task) {
  switch (task.purpose) {
    case moa::Purpose::Probe:
    case moa::Purpose::Read:
    case moa::Purpose::Propose: break;
    case moa::Purpose::Join: return queueing::JobClass::Aggregate;
    case moa::Purpose::Alone: return queueing::JobClass::Local;
    case moa::Purpose::ReadAhead: return queueing::JobClass::Read;
  }
  return task.depth > 1 ? queueing::JobClass::Refine : queueing::JobClass::Propose;
}

/// The owner's runs go before the work of others, except as in the paper.
queueing::Line line_of(const moa::Run& run) {
  return run.plan().strategy.as_in_paper ? queueing::Line::Common : queueing::Line::Owner;
}

/// Reserves a run's places, or returns why the node does not take it.
std::optional<Failure> admit_run(Instant now, const NodeParts& node, const PromptSubmitted& input,
                                 const queueing::Demand& demand) {
  if (node.dispatcher.engine_is_gone()) {
    const bool needs_own = input.plan.layers == 0 || prompt::generations_in(input.chat.form) > 1;
    if (needs_own || node.peers.up(now).empty()) { return node.dispatcher.engine_gone(); }
  }
  return node.dispatcher.reserve(now, demand);
}

}  // namespace

void ActiveRuns::start(Instant now, const PromptSubmitted& input, Effects& out) {
  const prompt::ChatGeneration& chat = input.chat;
  moa::Plan plan = input.plan;
  plan.formed = chat.form != nullptr;
  if (plan.strategy.reads_documents && !plan.documents) { plan.strategy = moa::Strategy::kAuto; }
  const moa::Needs needs = needs_of(plan, node_.peers.size(), node_.dispatcher.queue());
  const queueing::Demand demand = demand_of(chat, plan, needs);
  if (auto failure = plan.background ? prepare_background(now, node_, plan)
                                     : admit_run(now, node_, input, demand)) {
    out.actions.push_back(ReplyEnd{input.request, *std::move(failure)});
    return;
  }
  RunId id{node_.rng.next()};
  while (runs_.contains(id)) { id = RunId{node_.rng.next()}; }
  const bool aggregates =
      node_.engine.aggregates && !plan.background && !node_.members.has_far_better_model(now);
  runs_.emplace(id,
                ActiveRun{id, RunClient(input.request, plan), now, demand,
                          moa::Run(id, plan, chat.prompt.conversation, chat.sampling, needs, now),
                          chat.form, aggregates});
  runs_.at(id).overload = plan_load_.begin(now, plan, node_, out);
  requests_.emplace(input.request, id);
  touched_.push_back(id);
}

bool ActiveRuns::abandon(Instant now, RequestId request, Effects& out) {
  const auto found = requests_.find(request);
  if (found == requests_.end()) { return false; }
  ActiveRun& active = runs_.at(found->second);
  active.run.abandon(commands_);
  carry_out(now, active, out);
  forget_run(now, active, {.answered = false, .failure = FailureKind::Cancelled}, out);
  return true;
}

void ActiveRuns::stop_background(Instant now, const Failure& failure, Effects& out) {
  for (auto next = runs_.begin(); next != runs_.end();) {
    ActiveRun& active = (next++)->second;
    if (active.run.plan().background) { break_off(now, active, failure, out); }
  }
}

void ActiveRuns::break_off(Instant now, ActiveRun& active, Failure failure, Effects& out) {
  active.run.abandon(commands_);
  carry_out(now, active, out);
  end_run(now, active, std::move(failure), out);
}

// --- Facts for the runs

void ActiveRuns::add_text(Instant now, const AttemptOfRun& to, const prompt::Delta& delta,
                          Effects& out) {
  ActiveRun& active = runs_.at(to.run);
  active.run.wrote(to.attempt, delta, now, commands_);
  carry_out(now, active, out);
  touched_.push_back(to.run);
}

void ActiveRuns::end_call(Instant now, CallId call, moa::GenerationResult&& result,
                          ByteCount traffic, Effects& out) {
  end_attempt(now, forget_call(call).of, std::move(result), traffic, out);
}

ActiveRuns::Call ActiveRuns::forget_call(CallId call) {
  const Call ended = calls_.extract(call).mapped();
  if (!ended.is_background) { node_.members.forget_call(ended.peer, ended.begun_at); }
  return ended;
}

void ActiveRuns::end_attempt(Instant now, const AttemptOfRun& of, moa::GenerationResult&& result,
                             ByteCount traffic, Effects& out) {
  ActiveRun& active = runs_.at(of.run);
  std::optional<Failure> failure = background_failure(active.run.plan(), result, traffic);
  active.attempts.erase(of.attempt);
  active.run.ended(of.attempt, std::move(result), traffic, now, commands_);
  carry_out(now, active, out);
  if (failure) { return break_off(now, active, *std::move(failure), out); }
  touched_.push_back(of.run);
}

void ActiveRuns::on(const TextsRanked& input) {
  for (auto& [id, active] : runs_) {
    if (active.ranking != input.ranking) { continue; }
    active.ranking = {};
    active.run.ranked(input.scores, input.failure);
    touched_.push_back(id);
  }
}

void ActiveRuns::on(const WorkDone& input) {
  const auto found = runs_.find(input.run);
  if (found == runs_.end()) { return; }
  found->second.run.worked();
  touched_.push_back(input.run);
}

void ActiveRuns::on(Instant now, const ProposalText& input, Effects& out) {
  const auto found = calls_.find(input.call);
  if (found == calls_.end()) { return; }
  const Call call = found->second;
  node_.peers.heard(call.peer);
  add_text(now, call.of, input.delta, out);
}

void ActiveRuns::on(Instant now, const ProposalEnded& input, Effects& out) {
  const std::optional<NodeId> peer = peer_of(input.call);
  if (!peer) { return; }
  node_.peers.heard(*peer, input.end);
  end_call(now, input.call, {.end = input.end}, input.traffic, out);
}

void ActiveRuns::on(Instant now, const ProposalRefused& input, Effects& out) {
  const std::optional<NodeId> peer = peer_of(input.call);
  if (!peer) { return; }
  Failure failure = input.failure;
  const bool is_engines =
      failure.kind == FailureKind::EngineFailed || failure.kind == FailureKind::EngineUnavailable;
  if (is_engines) {  // others are better asked for a while
    const Duration backoff = node_.peers.failed(*peer, now);
    out.notices.push_back(PeerMarkedDown{node_.peers.name(*peer), backoff, failure.message});
  } else {
    node_.peers.heard(*peer);
  }
  const auto outcome = failure.kind == FailureKind::EngineFailed
                           ? moa::ProposalOutcome::EngineFailed
                           : moa::ProposalOutcome::Refused;
  failure.message = say("peer_refused", to_string(failure.kind), failure.message);
  end_call(now, input.call, {.outcome = outcome, .failure = std::move(failure)}, input.traffic,
           out);
}

void ActiveRuns::on(Instant now, const PeerFailed& input, Effects& out) {
  const std::optional<NodeId> peer = peer_of(input.call);
  if (!peer) { return; }
  const Duration backoff = node_.peers.failed(*peer, now);
  out.notices.push_back(PeerMarkedDown{node_.peers.name(*peer), backoff, input.reason});
  end_call(now, input.call, {moa::ProposalOutcome::PeerFailed, input.reason}, input.traffic, out);
}

std::optional<NodeId> ActiveRuns::peer_of(CallId call) const {
  const auto found = calls_.find(call);
  return found == calls_.end() ? std::nullopt : std::optional(found->second.peer);
}

void ActiveRuns::part_with(Instant now, NodeId peer, const Sentence& reason, Effects& out) {
  absences_.note(now, node_.peers.name(peer), node_.peers.traits(peer));
  std::vector<CallId> open;
  for (const auto& [id, call] : calls_) {
    if (call.peer == peer) { open.push_back(id); }
  }
  for (const CallId call : open) {
    if (!calls_.contains(call)) { continue; }
    out.actions.push_back(CancelCall{call});
    end_call(now, call, {moa::ProposalOutcome::PeerFailed, reason}, {}, out);
  }
}

/// Tells whoever waits for a job that it has left the queue. Some engines say nothing for minutes.
void ActiveRuns::note_start(Instant now, const JobOwner& owner, Effects& out) {
  std::visit(
      Overloaded{
          [&](const AttemptOfRun& of) {
            ActiveRun& active = runs_.at(of.run);
            active.run.started(of.attempt, now, commands_);
            carry_out(now, active, out);
            touched_.push_back(of.run);
          },
          [](AnswerInExam) {},
          [&](const AnswerOfRequest& answer) {
            if (!answer.is_watched) { return; }
            out.actions.push_back(ReplyPiece{answer.request, {.prefill = prompt::Prefill{}}});
          },
      },
      owner);
}

// --- Steps

void ActiveRuns::settle(Instant now, Effects& out) {
  // Each of these may change further runs, because it starts and ends what they wait for.
  do {
    for (std::size_t i = 0; i < touched_.size(); ++i) { advance(now, touched_[i], out); }
    touched_.clear();
    advance_due(now, out);
    for (const JobOwner& owner : node_.dispatcher.start_waiting(now, out)) {
      note_start(now, owner, out);
    }
  } while (!touched_.empty());
}

Deadline ActiveRuns::next_deadline() const {
  if (deadlines_.empty()) { return {}; }
  const auto& [at, id] = *deadlines_.begin();
  return {at, runs_.at(id).run.is_joining() ? "synthesis" : "layer"};
}

void ActiveRuns::check_invariants() const {
  MURMUR_ASSERT(commands_.empty());
  for (const auto& [id, call] : calls_) {
    MURMUR_ASSERT(std::get<CallId>(runs_.at(call.of.run).attempts.at(call.of.attempt)) == id);
  }
  for (const auto& [id, active] : runs_) {
    MURMUR_ASSERT(requests_.at(active.client.request()) == id);
    // Otherwise nothing would ever end it.
    MURMUR_ASSERT(!active.attempts.empty() || active.due != Instant::never());
    MURMUR_ASSERT(active.due == active.run.due());
    MURMUR_ASSERT(deadlines_.contains({active.due, id}) == (active.due != Instant::never()));
  }
}

void ActiveRuns::advance_due(Instant now, Effects& out) {
  std::vector<RunId> due;
  for (const auto& [at, id] : deadlines_) {
    if (at > now) { break; }
    due.push_back(id);
  }
  for (const RunId id : due) { advance(now, id, out); }
}

/// Updates deadlines_ if the run's deadline has changed.
void ActiveRuns::note_deadline(ActiveRun& active) {
  const Instant due = active.run.due();
  if (due == active.due) { return; }
  deadlines_.erase({active.due, active.id});
  active.due = due;
  if (due != Instant::never()) { deadlines_.emplace(due, active.id); }
}

JobCounts ActiveRuns::jobs_beside(const ActiveRun& active) const {
  const queueing::JobQueue& queue = node_.dispatcher.queue();
  JobCounts jobs{{node_.self.id, queue.running() + queue.waiting()}};
  for (const auto& [id, work] : active.attempts) {
    if (std::holds_alternative<JobId>(work) && !active.run.plan().background) {
      --jobs[node_.self.id];
    }
  }
  for (const auto& [id, call] : calls_) {
    if (call.of.run != active.id && !call.is_background) { ++jobs[call.peer]; }
  }
  return jobs;
}

void ActiveRuns::advance(Instant now, RunId id, Effects& out) {
  const auto found = runs_.find(id);
  if (found == runs_.end()) { return; }
  ActiveRun& active = found->second;
  RunCluster cluster(
      node_, {active.run, active.form, active.aggregates, plan_load_.runs_at_once(now)},
      [&] { return jobs_beside(active); }, now);
  while (active.run.due() <= now) {
    active.run.advance(now, cluster, commands_);
    if (!carry_out(now, active, out)) { return; }
    if (active.refusal) { return break_off(now, active, *active.refusal, out); }
  }
  note_deadline(active);
}

// --- Commands of the runs

bool ActiveRuns::carry_out(Instant now, ActiveRun& active, Effects& out) {
  if (commands_.empty()) { return true; }
  bool goes_on = true;
  // A job that is refused at once adds commands.
  for (std::size_t i = 0; i < commands_.size(); ++i) {
    moa::Command command = std::move(commands_[i]);
    std::visit(
        Overloaded{
            [&](const moa::StartAttempt& start) {
              if (start.state->own) { return ask_own_model(now, active, start, out); }
              ask_peer(now, active, start, out);
            },
            [&](const moa::StopAttempt& attempt) { stop(now, active, attempt, out); },
            [&](moa::WriterChosen) { active.client.begin_answer(); },
            [&](moa::AnswerPiece& piece) { active.client.send(std::move(piece.delta), out); },
            [&](moa::Progress& progress) { active.client.tell(std::move(progress), out); },
            [&](moa::ProposalPiece& piece) {
              out.actions.push_back(ReplyProposalPiece{active.client.request(), std::move(piece)});
            },
            [&](moa::ReadingProgress& news) {
              out.actions.emplace_back(ReplyReading{active.client.request(), std::move(news)});
            },
            [&](const moa::StartRanking& start) {
              active.ranking = ranking_ids_.next();
              out.actions.emplace_back(
                  RankTexts{active.ranking, start.ranking->query, start.ranking->texts});
            },
            [&](moa::StartWork& start) {
              out.actions.emplace_back(DoWork{active.id, std::move(start.work)});
            },
            [&](const moa::TaskNews& news) {
              if (!reports_tasks_) { return; }
              out.notices.push_back(news.outcome
                                        ? Notice(TaskEnded{active.id, news.task, *news.outcome})
                                        : Notice(TaskBegun{active.id, news.task}));
            },
            [&](moa::Ending& ending) {
              end_run(now, active, std::move(ending), out);
              goes_on = false;
            },
        },
        command);
  }
  commands_.clear();
  return goes_on;
}

void ActiveRuns::ask_own_model(Instant now, ActiveRun& active, const moa::StartAttempt& start,
                               Effects& out) {
  if (auto barred = own_model_barred(node_, active.run.plan())) {
    moa::GenerationResult refused{.outcome = moa::ProposalOutcome::Refused,
                                  .failure = std::move(barred)};
    return active.run.ended(start.attempt, std::move(refused), {}, now, commands_);
  }
  const moa::Task& task = start.state->task;
  const AttemptOfRun owner{active.id, start.attempt};
  prompt::ChatGeneration chat{task.prompt, task.sampling,
                              task.gate && active.form ? active.form : task.form};
  chat.custody = active.run.plan().custody;
  queueing::Demand demand = active.reserved;
  demand.client = client_for_turns(active.run.plan());
  auto offered =
      active.run.plan().background
          ? node_.dispatcher.offer_background(now, owner, class_of(task), std::move(chat))
          : node_.dispatcher.offer_reserved(now, owner, class_of(task), std::move(chat), demand,
                                            line_of(active.run), out);
  if (const auto* job = std::get_if<JobId>(&offered)) {
    active.attempts.emplace(start.attempt, *job);
    const moa::Plan& plan = active.run.plan();
    if (!plan.background) { note_reader(node_, node_.self.id, task, plan.custody); }
    return;
  }
  end_at_once(now, active, start.attempt, {.failure = std::get<Failure>(std::move(offered))});
}

/// Ends an attempt that has got neither a job nor a call.
void ActiveRuns::end_at_once(Instant now, ActiveRun& active, moa::AttemptId attempt,
                             moa::GenerationResult&& result) {
  if (auto failure = background_failure(active.run.plan(), result)) {
    active.refusal = std::move(failure);
  }
  active.run.ended(attempt, std::move(result), {}, now, commands_);
}

void ActiveRuns::ask_peer(Instant now, ActiveRun& active, const moa::StartAttempt& start,
                          Effects& out) {
  // A run keeps its list of writers for a while, and one of them may have gone since.
  const std::string& member = start.state->node;
  const bool is_trusted = node_.peers.find(member) == start.state->proposer;
  prompt::Custody custody = active.run.plan().custody;
  if (!may_get(custody, {prompt::Recipient::Role::Member, member, is_trusted})) {
    return end_at_once(now, active, start.attempt,
                       {moa::ProposalOutcome::PeerFailed, say("peer_takes_no_proposals")});
  }
  const moa::Task& task = start.state->task;
  const bool is_shown = start.state->is_shown();
  const CallId call = node_.call_ids.next();
  const bool is_background = active.run.plan().background.has_value();
  const bool gives_way = task.is_opinion && node_.peers.traits(start.state->proposer).is_member;
  calls_.emplace(
      call,
      Call{{active.id, start.attempt}, start.state->proposer, now, is_background || gives_way});
  active.attempts.emplace(start.attempt, call);
  if (!is_background && !gives_way) { note_reader(node_, start.state->proposer, task, custody); }
  // A peer that was named by hand, whose engine is not known, may belong to another cluster.
  if (!task.member || !task.member->runs_own_engine) {
    custody.audience = prompt::Audience::Members;
  }
  out.actions.emplace_back(
      AskPeer{call,
              start.state->proposer,
              {.run = active.id,
               .layer = task.depth,
               .prompt = task.prompt,
               .sampling = task.sampling,
               .time_left = start.time_left,
               .live = is_shown || task.live || active.run.plan().trace == moa::TraceLevel::Stream,
               .is_answer = is_shown,
               .form = is_shown && active.form ? active.form : task.form,
               .is_background = is_background || gives_way,
               .client = client_for_turns(active.run.plan()),
               .custody = node_.sharing.hand_over(custody, node_.self.name, member)}});
}

void ActiveRuns::stop(Instant now, ActiveRun& active, const moa::StopAttempt& stop, Effects& out) {
  const auto work = active.attempts.extract(stop.attempt).mapped();
  if (const auto* job = std::get_if<JobId>(&work)) { return node_.dispatcher.cancel(*job, out); }
  const CallId call = std::get<CallId>(work);
  const NodeId peer = forget_call(call).peer;
  if (stop.is_silent) { node_.peers.failed(peer, now); }
  out.actions.push_back(CancelCall{call});
}

void ActiveRuns::end_run(Instant now, ActiveRun& active, moa::Ending ending, Effects& out) {
  if (auto* answer = std::get_if<moa::Answer>(&ending)) {
    RunEnded ended{.answered = true, .path = answer->path, .writer = answer->written.node};
    const bool is_traced = active.run.plan().trace != moa::TraceLevel::Off;
    const bool had_choice = prompt::generations_in(active.form) == 1;  // no peer writes several
    std::vector<Sentence> remarks;
    if (is_traced && had_choice && !active.run.plan().background) {
      if (auto absence = absences_.remark(now, node_, active.run, answer->written.node)) {
        remarks.push_back(*std::move(absence));
      }
    }
    if (active.overload) { remarks.push_back(*active.overload); }
    active.client.finish(active.run, std::move(*answer), remarks, out);
    return forget_run(now, active, std::move(ended), out);
  }
  const FailureKind kind = std::get<Failure>(ending).kind;
  out.actions.push_back(ReplyEnd{active.client.request(), std::get<Failure>(std::move(ending))});
  forget_run(now, active, {.answered = false, .failure = kind}, out);
}

/// Completes the news of a run's end, and removes the run. `active` is invalid afterwards.
void ActiveRuns::forget_run(Instant now, ActiveRun& active, RunEnded ended, Effects& out) {
  MURMUR_ASSERT(active.attempts.empty());
  plan_load_.end(now, active.run.plan());
  ended.is_background = active.run.plan().background.has_value();
  // One batch would replace all that the node remembers of its users' questions.
  if (!ended.is_background) {
    node_.members.learn(now, active.run, ended.writer);
    node_.dispatcher.release(active.reserved);
  }
  const moa::Tally& tally = active.run.record().tally();
  const RunId id = active.id;
  ended.run = id;
  ended.latency = now - active.submitted_at;
  ended.asked = tally.asked;
  ended.bytes_sent = tally.bytes_sent;
  ended.bytes_received = tally.bytes_received;
  ended.mishaps = tally.mishaps;
  out.notices.emplace_back(std::move(ended));
  deadlines_.erase({active.due, id});
  requests_.erase(active.client.request());
  runs_.erase(id);
}

}  // namespace murmur::node
