#include "node/active_runs.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/overloaded.h"
#include "node/peer_choice.h"

namespace murmur::node {
namespace {

constexpr std::string_view kTooOld =
    "its Murmur is too old for tools, formats and further sampler settings; upgrade it";

RunEnded news_of_end(const moa::RunTrace& trace, Duration latency,
                     std::optional<FailureKind> failure) {
  RunEnded ended{trace.run, latency, !failure, trace.path};
  ended.failure = failure.value_or(ended.failure);
  for (const moa::LayerTrace& layer : trace.layers) {
    for (const moa::ProposalTrace& proposal : layer.proposals) {
      if (!moa::is_usable(proposal)) {  // without its detail, which may quote the prompt
        ended.mishaps.append("; ")
            .append(proposal.node)
            .append(" ")
            .append(to_string(proposal.outcome));
      }
      if (proposal.own) { continue; }
      ++ended.asked[static_cast<std::size_t>(proposal.outcome)];
      ended.bytes_sent += proposal.bytes_sent;
      ended.bytes_received += proposal.bytes_received;
    }
  }
  return ended;
}

/// Returns the most bytes that a run can hold: its conversation, and every proposal at its longest.
std::size_t bytes_of_run(const PromptSubmitted& input, std::size_t peers) {
  const std::size_t per_layer = std::min<std::size_t>(input.plan.fan_out, peers) + 1;
  const bool may_ask_again = input.plan.strategy.chooses_members && per_layer > 1;
  const std::size_t proposals =
      input.plan.layers * per_layer + (may_ask_again ? moa::kAskedAgainMax : 0);
  const std::size_t form = input.chat.form ? input.chat.form->fields.size() : 0;
  return prompt::text_bytes(input.chat.prompt) + form + proposals * moa::kProposalBytesMax;
}

/// The owner's runs go before the work of others, except as in the paper.
queueing::Line line_of(const moa::Run& run) {
  return run.plan().strategy.as_in_paper ? queueing::Line::Common : queueing::Line::Owner;
}

}  // namespace

void ActiveRuns::start(Instant now, const PromptSubmitted& input, Effects& out) {
  const prompt::ChatGeneration& chat = input.chat;
  const std::size_t bytes = bytes_of_run(input, peers_.size());
  if (auto failure = dispatcher_.reserve(bytes, prompt::generations_in(chat.form))) {
    out.actions.push_back(ReplyEnd{input.request, *std::move(failure)});
    return;
  }
  RunId id{rng_.next()};
  while (runs_.contains(id)) { id = RunId{rng_.next()}; }
  moa::Plan plan = input.plan;
  plan.formed = chat.form != nullptr;
  ActiveRun active{RunClient(input.request, plan),
                   now,
                   bytes,
                   moa::Run(id, plan, chat.prompt.conversation, chat.sampling, now),
                   {},
                   std::nullopt};
  active.form = chat.form;
  active.aggregates = engine_.aggregates && !members_.has_far_larger_model(now);
  runs_.emplace(id, std::move(active));
  requests_.emplace(input.request, id);
  touched_.push_back(id);
}

bool ActiveRuns::abandon(Instant now, RequestId request, Effects& out) {
  const auto found = requests_.find(request);
  if (found == requests_.end()) { return false; }
  ActiveRun& active = runs_.at(found->second);
  drop_pending(active, out);
  forget_run(now, active, FailureKind::Cancelled, out);
  return true;
}

void ActiveRuns::add_text(Instant now, const ProposalOfRun& to, const prompt::Delta& delta,
                          Effects& out) {
  add_proposal_text(now, runs_.at(to.run), to.seat, delta, out);
  touched_.push_back(to.run);
}

void ActiveRuns::add_text(Instant now, const TextOfRun& to, const prompt::Delta& delta,
                          Effects& out) {
  ActiveRun& active = runs_.at(to.run);
  touched_.push_back(to.run);
  if (delta.truncated.any() && !delta.has_output()) { return active.client.send(delta, out); }
  if (delta.prefill) {
    active.run.text_started(now);
    return active.client.tell({.layer = 0, .node = self_.name, .prefill = delta.prefill}, out);
  }
  prompt::Delta sent = delta;
  sent.text = active.run.push_text(delta.text, now);
  active.client.send(std::move(sent), out);
}

void ActiveRuns::end_job(Instant now, const ProposalOfRun& of, moa::GenerationResult result) {
  ActiveRun& active = runs_.at(of.run);
  active.job.reset();
  active.run.end(of.seat, std::move(result), now);
  touched_.push_back(of.run);
}

void ActiveRuns::end_job(Instant /*now*/, const TextOfRun& of, moa::GenerationResult result) {
  ActiveRun& active = runs_.at(of.run);
  active.job.reset();
  active.run.end_text(std::move(result));
  touched_.push_back(of.run);
}

ActiveRuns::ActiveRun* ActiveRuns::take_call(CallId call, const ByteCount& traffic, Call& ended) {
  const auto found = calls_.find(call);
  if (found == calls_.end()) { return nullptr; }
  ended = found->second;
  calls_.erase(found);
  ActiveRun& active = runs_.at(ended.run);
  active.calls.erase(ended.seat);
  active.run.add_traffic(ended.seat, traffic.sent, traffic.received);
  touched_.push_back(ended.run);
  return &active;
}

void ActiveRuns::on(Instant now, const ProposalText& input, Effects& out) {
  const auto found = calls_.find(input.call);
  if (found == calls_.end()) { return; }
  const Call call = found->second;
  peers_.heard(call.peer);
  add_proposal_text(now, runs_.at(call.run), call.seat, input.delta, out);
  touched_.push_back(call.run);
}

void ActiveRuns::on(Instant now, const ProposalEnded& input) {
  Call call{};
  ActiveRun* active = take_call(input.call, input.traffic, call);
  if (active == nullptr) { return; }
  peers_.heard(call.peer, input.end);
  active->run.end(call.seat, {.end = input.end}, now);
}

void ActiveRuns::on(Instant now, const ProposalRefused& input, Effects& out) {
  Call call{};
  ActiveRun* active = take_call(input.call, input.traffic, call);
  if (active == nullptr) { return; }
  Failure failure = input.failure;
  if (failure.kind == FailureKind::BadRequest &&
      failure.message.find(wire::kAbilityProbe) != std::string::npos) {
    peers_.lacks_abilities(call.peer);
    return active->run.end(call.seat, {moa::ProposalOutcome::Refused, std::string(kTooOld)}, now);
  }
  const bool is_engines =
      failure.kind == FailureKind::EngineFailed || failure.kind == FailureKind::EngineUnavailable;
  if (is_engines) {  // others are better asked for a while
    const Duration backoff = peers_.failed(call.peer, now);
    out.notices.push_back(PeerMarkedDown{peers_.name(call.peer), backoff, failure.message});
  } else {
    peers_.heard(call.peer);
  }
  const auto outcome = failure.kind == FailureKind::EngineFailed
                           ? moa::ProposalOutcome::EngineFailed
                           : moa::ProposalOutcome::Refused;
  failure.message = std::string(to_string(failure.kind)) + ": " + failure.message;
  active->run.end(call.seat, {.outcome = outcome, .failure = std::move(failure)}, now);
}

void ActiveRuns::on(Instant now, const PeerFailed& input, Effects& out) {
  Call call{};
  ActiveRun* active = take_call(input.call, input.traffic, call);
  if (active == nullptr) { return; }
  const Duration backoff = peers_.failed(call.peer, now);
  out.notices.push_back(PeerMarkedDown{peers_.name(call.peer), backoff, input.reason});
  active->run.end(call.seat, {moa::ProposalOutcome::PeerFailed, input.reason}, now);
}

std::optional<NodeId> ActiveRuns::peer_of(CallId call) const {
  const auto found = calls_.find(call);
  return found == calls_.end() ? std::nullopt : std::optional(found->second.peer);
}

void ActiveRuns::cancel_calls(Instant now, NodeId peer, const std::string& reason, Effects& out) {
  for (auto call = calls_.begin(); call != calls_.end();) {
    if (call->second.peer != peer) {
      ++call;
      continue;
    }
    const auto [run, seat, asked] = call->second;
    out.actions.push_back(CancelCall{call->first});
    call = calls_.erase(call);
    ActiveRun& active = runs_.at(run);
    active.calls.erase(seat);
    active.run.end(seat, {moa::ProposalOutcome::PeerFailed, reason}, now);
    touched_.push_back(run);
  }
}

void ActiveRuns::settle(Instant now, Effects& out) {
  // Each of these may change further runs, because it starts and ends what they wait for.
  while (!touched_.empty()) {
    for (const RunId run : std::exchange(touched_, {})) { advance(now, run, out); }
  }
  advance_due(now, out);
  for (const JobOwner& owner : dispatcher_.start_waiting(now, out)) { note_start(now, owner, out); }
}

/// Tells whoever waits for a job that it has left the queue. Some engines say nothing for minutes.
void ActiveRuns::note_start(Instant now, const JobOwner& owner, Effects& out) {
  const prompt::Prefill begun;
  std::visit(Overloaded{
                 [&](const TextOfRun& text) {
                   ActiveRun& active = runs_.at(text.run);
                   active.run.text_started(now);
                   note_deadline(active);
                   active.client.tell({.layer = 0, .node = self_.name, .prefill = begun}, out);
                 },
                 [&](const ProposalOfRun& proposal) {
                   ActiveRun& active = runs_.at(proposal.run);
                   active.client.tell_prefill(active.run, proposal.seat, begun, out);
                 },
                 [&](const AnswerOfRequest& answer) {
                   if (!answer.is_watched) { return; }
                   out.actions.push_back(ReplyPiece{answer.request, {.prefill = begun}});
                 },
             },
             owner);
}

Deadline ActiveRuns::next_deadline() const {
  if (deadlines_.empty()) { return {}; }
  const auto& [at, id] = *deadlines_.begin();
  return {at, runs_.at(id).run.writing() ? "synthesis" : "layer"};
}

void ActiveRuns::check_invariants() const {
  for (const auto& [id, call] : calls_) {
    const ActiveRun& active = runs_.at(call.run);
    MURMUR_ASSERT(active.calls.at(call.seat) == id);
    MURMUR_ASSERT(active.run.pending(call.seat));
  }
  for (const auto& [id, active] : runs_) {
    MURMUR_ASSERT(requests_.at(active.client.request()) == id);
    MURMUR_ASSERT(active.job || !active.calls.empty());  // else nothing would ever end it
    MURMUR_ASSERT(active.due == active.run.deadline());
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
  const Instant due = active.run.deadline();
  if (due == active.due) { return; }
  const RunId id = active.run.trace().run;
  deadlines_.erase({active.due, id});
  active.due = due;
  if (due != Instant::never()) { deadlines_.emplace(due, id); }
}

void ActiveRuns::advance(Instant now, RunId id, Effects& out) {
  for (auto found = runs_.find(id); found != runs_.end(); found = runs_.find(id)) {
    ActiveRun& active = found->second;
    active.client.tell_states(active.run, out);
    if (!active.run.due(now)) { return note_deadline(active); }
    stop_waiting(now, active, out);
    moa::Step step = active.run.next(now, resources(now, active));
    std::visit(Overloaded{
                   [&](const moa::Ask& ask) { open_layer(now, active, ask, out); },
                   [&](const moa::Generate& task) { generate(now, active, task, out); },
                   [&](moa::Answer& last) { answer(now, active, std::move(last), out); },
                   [&](Failure& failure) { give_up(now, active, std::move(failure), out); },
               },
               step);
  }
}

/// Cancels the calls and the job that the run still waits for.
void ActiveRuns::drop_pending(ActiveRun& active, Effects& out) {
  for (const auto& [seat, call] : active.calls) {
    out.actions.push_back(CancelCall{call});
    calls_.erase(call);
  }
  active.calls.clear();
  if (active.job) { dispatcher_.cancel(*active.job, out); }
  active.job.reset();
}

/// Ends what is still under way although the next step is due: late proposals, or a text of the
/// node's own model that is late or loops. Late peers are not marked as down: they may just be
/// slow, and a dead one shows by its connection. A peer that kept a client waiting for its answer
/// is, unless the client was in a hurry or the peer was known to be busy.
void ActiveRuns::stop_waiting(Instant now, ActiveRun& active, Effects& out) {
  if (!active.run.writing()) {
    const moa::Plan& plan = active.run.plan();
    const bool is_in_a_hurry = plan.deadline || plan.strategy.effort == moa::Effort::Fast;
    if (active.run.shows_layer() && !is_in_a_hurry &&
        !active.run.trace().layers.back().proposals.front().busy) {
      for (const auto& [seat, call] : active.calls) { peers_.failed(calls_.at(call).peer, now); }
    }
    drop_pending(active, out);
    active.run.close_layer();
    return active.client.tell_states(active.run, out);
  }
  prompt::GenerationEnd so_far = dispatcher_.so_far(now, *active.job).end;
  so_far.model = engine_.model;
  drop_pending(active, out);
  const auto outcome =
      active.run.looping() ? moa::ProposalOutcome::Done : moa::ProposalOutcome::Late;
  active.run.end_text({.outcome = outcome, .end = std::move(so_far)});
}

std::vector<NodeId> ActiveRuns::draw_peers(Instant now, const moa::Run& run) {
  const auto draw = [&](Rng& rng) {
    const moa::Plan& plan = run.plan();
    const wire::Abilities needed = wire::needed_for(run.sampling(), nullptr);
    if (plan.choice == moa::PeerChoice::Uniform && !needed.any()) {
      return peers_.sample_up(now, plan.fan_out, rng);
    }
    std::vector<Candidate> able = peers_.up(now);
    std::erase_if(able, [&](const Candidate& peer) { return !peers_.may_get(peer.id, needed); });
    return choose_peers(plan.choice, able, members_.own_traits(now), plan.fan_out, rng);
  };
  const auto seed = run.draw_seed();
  if (!seed) { return draw(rng_); }
  Rng seeded(*seed);
  return draw(seeded);
}

/// Returns what the run's strategy may know.
moa::Resources ActiveRuns::resources(Instant now, const ActiveRun& active) {
  moa::Resources resources{engine_.selection_mode, active.aggregates};
  const bool chooses = active.run.plan().strategy.chooses_members && !active.aggregates;
  if (chooses) {
    std::map<NodeId, std::size_t> open_calls;
    for (const auto& [id, call] : calls_) { ++open_calls[call.peer]; }
    resources.members = members_.available(now, std::move(open_calls), rng_);
  }
  // Only the own engine writes several answers to one request.
  resources.needs_own_model = prompt::generations_in(active.form) > 1;
  const wire::Abilities needed = wire::needed_for(active.run.sampling(), active.form);
  std::erase_if(resources.members, [&](const moa::Member& it) {
    return !it.own && (resources.needs_own_model || !peers_.may_get(it.node, needed));
  });
  return resources;
}

/// Returns this node and the peers that the plan draws.
std::vector<moa::Member> ActiveRuns::drawn_members(Instant now, const moa::Run& run) {
  std::vector<moa::Member> seats{{self_.id, self_.name, true}};
  for (const NodeId peer : draw_peers(now, run)) { seats.push_back({peer, peers_.name(peer)}); }
  return seats;
}

void ActiveRuns::open_layer(Instant now, ActiveRun& active, const moa::Ask& ask, Effects& out) {
  const moa::Plan& plan = active.run.plan();
  const std::vector<moa::Member> seats =
      ask.members.empty() ? drawn_members(now, active.run) : ask.members;
  const bool lonely = seats.size() == 1 && seats.front().own && plan.fan_out > 0;
  if (lonely && !plan.strategy.as_in_paper && active.run.layer() == 0) {
    return active.run.go_alone("no other node is known to be up");
  }
  active.run.open_layer(seats, now, ask);
  if (ask.shown) {
    active.client.begin_answer(active.run, seats.front().name, seats.front().busy, out);
  }
  for (std::size_t seat = 0; seat < seats.size(); ++seat) {
    if (seats[seat].own) {
      ask_own_model(now, active, seat, out);
    } else {
      ask_peer(now, active, seat, seats[seat].node, out);
    }
  }
}

void ActiveRuns::ask_own_model(Instant now, ActiveRun& active, std::size_t seat, Effects& out) {
  const moa::Run& run = active.run;
  const auto job_class = run.depth() > 1 ? queueing::JobClass::Refine : queueing::JobClass::Propose;
  auto offered = dispatcher_.offer_reserved(
      now, ProposalOfRun{run.trace().run, seat}, job_class,
      prompt::ChatGeneration{run.prompt(), run.sampling_for(seat)}, line_of(run), out);
  if (const auto* job = std::get_if<JobId>(&offered)) {
    active.job = *job;
    return;
  }
  active.run.end(seat, {.failure = std::get<Failure>(std::move(offered))}, now);
}

void ActiveRuns::ask_peer(Instant now, ActiveRun& active, std::size_t seat, NodeId peer,
                          Effects& out) {
  const moa::Run& run = active.run;
  const CallId call = call_ids_.next();
  calls_.emplace(call, Call{run.trace().run, seat, peer});
  active.calls.emplace(seat, call);
  out.actions.push_back(
      AskPeer{call,
              peer,
              {.run = run.trace().run,
               .layer = run.depth(),
               .prompt = run.prompt(),
               .sampling = run.sampling_for(seat),
               .time_left = run.time_left(now),
               .live = run.shows_layer() || run.plan().trace == moa::TraceLevel::Stream,
               .is_answer = run.shows_layer(),
               .form = run.shows_layer() ? active.form : nullptr}});
}

void ActiveRuns::add_proposal_text(Instant now, ActiveRun& active, std::size_t seat,
                                   const prompt::Delta& delta, Effects& out) {
  moa::Run& run = active.run;
  if (delta.prefill) { active.client.tell_prefill(run, seat, *delta.prefill, out); }
  if (run.shows_layer()) { run.count_thoughts(delta.reasoning.size(), now); }
  if (!run.pending(seat)) { return stop_proposal(active, seat, out); }
  if (run.shows_layer() && delta.text.empty() && !delta.event) {
    run.note_work(now, !delta.reasoning.empty());
    return active.client.send(delta, out);
  }
  const std::string_view taken =
      run.append(seat, delta.text, now, delta.event ? delta.event->size() : 0);
  if (run.shows_layer()) {
    prompt::Delta shown = delta;
    shown.text = run.show(taken, now);
    active.client.send(std::move(shown), out);
  } else {
    active.client.send_proposal(run, seat, taken, out);
  }
  if (!run.pending(seat)) { stop_proposal(active, seat, out); }
}

/// Cancels the call or the job of a proposal that has become too long.
void ActiveRuns::stop_proposal(ActiveRun& active, std::size_t seat, Effects& out) {
  const auto call = active.calls.find(seat);
  if (call == active.calls.end()) {
    dispatcher_.cancel(*active.job, out);
    active.job.reset();
    return;
  }
  out.actions.push_back(CancelCall{call->second});
  calls_.erase(call->second);
  active.calls.erase(call);
}

void ActiveRuns::generate(Instant now, ActiveRun& active, const moa::Generate& task, Effects& out) {
  moa::Run& run = active.run;
  run.begin_text(task, self_.name);
  active.client.begin_answer(run, self_.name, dispatcher_.queue().is_busy(), out);
  const auto job_class = task.path == moa::AnswerPath::Alone ? queueing::JobClass::Local
                                                             : queueing::JobClass::Aggregate;
  auto offered = dispatcher_.offer_reserved(
      now, TextOfRun{run.trace().run}, job_class,
      prompt::ChatGeneration{task.prompt, task.sampling, active.form}, line_of(run), out);
  if (const auto* job = std::get_if<JobId>(&offered)) {
    active.job = *job;
    return;
  }
  run.end_text({.failure = std::get<Failure>(std::move(offered))});
}

void ActiveRuns::answer(Instant now, ActiveRun& active, moa::Answer answer, Effects& out) {
  active.run.record_answer(answer);
  active.client.finish(active.run, std::move(answer), out);
  forget_run(now, active, std::nullopt, out);
}

void ActiveRuns::give_up(Instant now, ActiveRun& active, Failure failure, Effects& out) {
  const FailureKind kind = failure.kind;
  out.actions.push_back(ReplyEnd{active.client.request(), std::move(failure)});
  forget_run(now, active, kind, out);
}

/// Removes a run. `active` is invalid afterwards.
void ActiveRuns::forget_run(Instant now, ActiveRun& active, std::optional<FailureKind> failure,
                            Effects& out) {
  MURMUR_ASSERT(active.calls.empty());
  MURMUR_ASSERT(!active.job);
  members_.learn(active.run);
  const RunId id = active.run.trace().run;
  out.notices.push_back(news_of_end(active.run.trace(), now - active.submitted_at, failure));
  dispatcher_.release(active.reserved_bytes, prompt::generations_in(active.form));
  deadlines_.erase({active.due, id});
  requests_.erase(active.client.request());
  runs_.erase(id);
}

}  // namespace murmur::node
