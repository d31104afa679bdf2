#include "answers/run.h"

#include <algorithm>
#include <utility>

#include "answers/helpers/synthesis.h"
#include "answers/reading/choice.h"
#include "answers/reading/request.h"
#include "answers/run/reading_limit.h"
#include "answers/tuning.h"
#include "base/result.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

std::unique_ptr<Machine> first_machine(const Plan& plan) {
  if (plan.documents) { return read_documents(); }
  if (plan.layers == 0) { return answer_alone(say("no_layers")); }
  return (plan.strategy.reads_documents ? Strategy::kAuto : plan.strategy).make();
}

/// Returns what the last question asks for. "And of Peru?" asks for the same as the one before.
Asked asked_in(const prompt::Conversation& conversation, const Plan& plan) {
  Asked asked = asked_by(prompt::question_of(conversation), plan.kind);
  if (plan.kind || plan.documents || asked.wanted != Wanted::Anything) { return asked; }
  const std::string_view first = question_repeated_in(conversation);
  const Wanted before = first.empty() ? Wanted::Anything : asked_by(first).wanted;
  if (before != Wanted::Option) { asked.wanted = before; }
  return asked;
}

/// Returns whether the user wants a number, and not a text with numbers in it, such as a quiz.
bool asks_for_number(const prompt::Conversation& conversation, Wanted wanted, const Plan& plan) {
  if (plan.kind) { return wanted == Wanted::Number; }
  const Request request = wish_of(conversation, false).request;
  return request == Request::Calculation || (request == Request::Fact && wanted == Wanted::Number);
}

/// `local`, a client's form and the paper's plan get the model's own text.
bool checks_sums(const Plan& plan, const Task& task) {
  const bool is_prose = task.gate || task.purpose == Purpose::Propose;
  return is_prose && plan.layers > 0 && !plan.formed && !plan.strategy.as_in_paper;
}

}  // namespace

Run::Run(RunId id, const Plan& plan, prompt::ConversationPtr conversation,
         prompt::Sampling sampling, Needs needs, Instant now)
    : id_(id),
      plan_(plan),
      conversation_(std::move(conversation)),
      asked_(asked_in(*conversation_, plan)),
      sampling_(std::move(sampling)),
      machine_(first_machine(plan)),
      events_{Event{}},
      scheduler_(!plan.wait_for_all),
      own_jobs_max_(needs.own_jobs),
      record_(id, needs.texts, plan.trace != TraceLevel::Off) {
  MURMUR_ASSERT(needs.own_jobs >= 1);
  if (plan.deadline) { deadline_ = now + *plan.deadline; }
  sampling_.is_default_temperature = !sampling_.temperature && !plan.strategy.as_in_paper;
  if (!sampling_.temperature) { sampling_.temperature = kTuning.texts.temperature; }
  if (plan.documents) { ledger_ = std::make_unique<ReadingLedger>(plan.documents); }
}

// --- Facts

void Run::started(AttemptId attempt, Instant now, Commands& out) {
  const Attempt& begun = attempts_.at(attempt);
  begun.state->note_work(now);
  if (begun.tokens_before == 0) { tell(begun, prompt::Prefill{}, out); }
  if (begun.state->is_shown()) { events_.push_back({Event::Kind::Worked, begun.state}); }
}

/// Returns a piece with its sums checked, and without what only this node has asked for.
prompt::Delta Run::checked(Attempt& attempt, prompt::Delta delta, Instant now) const {
  constexpr std::size_t kOpeningPiecesMax = 1000;
  TaskState& state = *attempt.state;
  if (plan_.formed && state.is_shown()) { return delta; }
  // Code reads the replies about documents, so it must not take thoughts for them.
  if (plan_.documents) { state.thought_tags.apply(delta.text, delta.reasoning); }
  if (state.is_shown() && state.task.form) {
    if (state.opening.size() < kOpeningPiecesMax && !delta.text.empty()) {
      state.opening.push_back({delta.text, delta.odds.empty() ? 1 : delta.odds[0].probability});
    }
    delta.event = nullptr;
    delta.odds.clear();
    if (!delta.has_output()) { delta.tokens = 0; }
  }
  if (attempt.tokens_before > 0) { delta.prefill.reset(); }
  attempt.tokens += delta.tokens;
  if (delta.tokens > 0 && !attempt.first_token_at) { attempt.first_token_at = now; }
  if (attempt.sums) {
    delta.text = attempt.sums->push(delta.text);
    const std::vector<sums::Equation>& all = attempt.sums->equations();
    state.equations.insert(state.equations.end(), all.begin() + std::ssize(state.equations),
                           all.end());
  }
  return delta;
}

void Run::pass_on(const Attempt& attempt, prompt::Delta delta, Instant now, Commands& out) const {
  TaskState& state = *attempt.state;
  if (delta.prefill) { tell(attempt, delta.prefill, out); }
  delta.text = state.append(delta, plan_.formed, now);
  if (state.is_shown()) {
    if (delta.has_output() || delta.truncated.any()) {
      out.emplace_back(AnswerPiece{std::move(delta)});
    }
  } else if (is_watched() && attempt.seat && !delta.text.empty()) {
    out.emplace_back(
        ProposalPiece{state.task.layer, *attempt.seat, state.node, std::move(delta.text)});
  }
}

/// Lets the model go on from a corrected result. Where that would lose its thoughts or its place in
/// a queue, the checker alone carries the result on.
void Run::restart(AttemptId id, Attempt& attempt, Instant now, Commands& out) const {
  Task& task = attempt.state->task;
  const std::uint32_t used = attempt.tokens - attempt.tokens_before;
  const bool is_contested =
      !is_only_run_ || plan_.background || !task.member || task.member->jobs > 0;
  const bool is_live = attempt.state->own || task.gate || task.live;  // or it may be done already
  if (is_contested || !task.member->runs_own_engine || !is_live ||
      attempt.state->thought_bytes > 0 || task.sampling.siblings > 1 ||
      task.sampling.max_tokens.value_or(UINT32_MAX) <= used) {
    return;
  }
  task.prompt.conversation = attempt.sums->restart();
  if (task.sampling.max_tokens) { *task.sampling.max_tokens -= used; }
  attempt.tokens_before = attempt.tokens;
  const Instant due = std::min(deadline_, now + plan_.layer_deadline);
  out.emplace_back(StopAttempt{id});
  out.emplace_back(StartAttempt{id, attempt.state, std::max<Duration>(due - now, 1ms)});
}

void Run::wrote(AttemptId attempt, const prompt::Delta& written, Instant now, Commands& out) {
  const auto found = attempts_.find(attempt);
  MURMUR_ASSERT(found != attempts_.end());
  const TaskState& state = *found->second.state;
  pass_on(found->second, checked(found->second, written, now), now, out);
  if (!state.is_open()) {
    out.emplace_back(StopAttempt{attempt});
    return finish(found, now, out);
  }
  if (found->second.sums && found->second.sums->wants_restart()) {
    restart(attempt, found->second, now, out);
  }
  if (!found->second.is_scheduled) {
    events_.push_back({Event::Kind::Worked, found->second.state});
  }
}

void Run::ended(AttemptId attempt, GenerationResult&& result, ByteCount traffic, Instant now,
                Commands& out) {
  const auto found = attempts_.find(attempt);
  MURMUR_ASSERT(found != attempts_.end());
  TaskState& state = *found->second.state;
  const Attempt& last = found->second;
  std::string rest = state.thought_tags.rest();
  if (trimmed(rest).empty()) { rest.clear(); }
  if (last.sums && result.outcome == ProposalOutcome::Done && !result.failure) {
    rest = last.sums->push(rest);
    rest += last.sums->finish(result.end.finish == prompt::FinishReason::Stop);
    state.equations = last.sums->equations();
  }
  if (!rest.empty()) {
    pass_on(last, {.text = std::move(rest)}, now, out);
    if (!state.is_open()) { return finish(found, now, out); }
  }
  if (last.tokens_before > 0) {  // the engine has measured only the last part
    prompt::Usage& usage = result.end.usage;
    usage.completion_tokens += last.tokens_before;
    usage.prompt_tokens -= std::min(usage.prompt_tokens, last.tokens_before);
    usage.cached_tokens = std::min(usage.cached_tokens, usage.prompt_tokens);
    const Instant first = last.first_token_at.value_or(now);
    result.end.timings = {.ttft = first - state.asked_at,
                          .service_time = now - state.asked_at,
                          .decode_time = now - first};
  }
  state.bytes_sent = traffic.sent;
  state.bytes_received = traffic.received;
  state.end(std::move(result), plan_.formed, now);
  finish(found, now, out);
}

void Run::ranked(std::vector<double> scores, Sentence failure) {
  const std::shared_ptr<Ranking> ranking = std::exchange(ranking_, nullptr);
  MURMUR_ASSERT(ranking != nullptr);
  ranking->is_open = false;
  ranking->failure = std::move(failure);
  if (scores.size() == ranking->texts.size()) { ranking->scores = std::move(scores); }
  events_.push_back({Event::Kind::Ranked});
}

void Run::note_reading(const TaskState& attempt, Instant now, Commands& out) {
  if (attempt.task.reads.empty()) { return; }
  ReadingProgress news = ledger_->note(attempt, now);
  if (is_watched()) { out.emplace_back(std::move(news)); }
}

/// Takes an attempt that has ended out of the ledger, and its task too if that ends with it.
void Run::finish(Attempts::iterator attempt, Instant now, Commands& out) {
  const StatePtr state = attempt->second.state;
  const bool is_scheduled = attempt->second.is_scheduled;
  note_reading(*state, now, out);
  forget(attempt, out);
  const StatePtr task = tasks_.at(state->id);
  if (is_scheduled) {
    // The last result stays with the task, in case that no member is left for it.
    static_cast<ProposalTrace&>(*task) = static_cast<const ProposalTrace&>(*state);
    task->error = state->error;
    task->odds = state->odds;
    task->equations = state->equations;
    task->thought_bytes = state->thought_bytes;
    task->ended_at = now;
    if (!scheduler_.attempt_ended(*state, now)) {
      task->last_outcome = std::exchange(task->outcome, ProposalOutcome::Pending);
      task->text.clear();
      return;
    }
  }
  end_task(task->id, out);
  events_.push_back({Event::Kind::Ended, task});
  if (is_scheduled) { stop_cancelled(now, out); }
}

Run::Attempts::iterator Run::forget(Attempts::iterator attempt, Commands& out) {
  const TaskState& state = *attempt->second.state;
  if (state.own) { --own_jobs_; }
  record_.ended(state);
  if (!state.is_open()) { tell(attempt->second, std::nullopt, out); }
  return attempts_.erase(attempt);
}

void Run::end_task(TaskId id, Commands& out) {
  const auto task = tasks_.find(id);
  MURMUR_ASSERT(task != tasks_.end());
  out.emplace_back(TaskNews{id, task->second->outcome});
  scheduler_.remove(id);
  tasks_.erase(task);
}

/// Tells a client that watches how far an attempt has read, or else the state of a proposal.
void Run::tell(const Attempt& attempt, std::optional<prompt::Prefill> prefill,
               Commands& out) const {
  if (!is_watched()) { return; }
  const TaskState& state = *attempt.state;
  if (state.is_shown()) {
    if (prefill) { out.emplace_back(Progress{.layer = 0, .node = state.node, .prefill = prefill}); }
  } else if (attempt.seat) {
    const bool waits = state.busy && state.is_open() && !prefill;
    out.emplace_back(
        Progress{state.task.layer, *attempt.seat, state.node, state.outcome, waits, prefill});
  }
}

// --- Steps

/// A peer that the scheduler chose may read or think for minutes without a text, but not forever.
Instant Run::silence_limit(const Attempt& attempt) const {
  const TaskState& state = *attempt.state;
  if (!attempt.is_scheduled || state.own) { return Instant::never(); }
  if (state.output_at) { return *state.output_at + time_believed(plan_); }
  return state.asked_at + std::max(time_believed(plan_), reading_limit(plan_, state.task));
}

Instant Run::due() const {
  const bool can_start = !waiting_for_own_.empty() && own_jobs_ < own_jobs_max_;
  if (!events_.empty() || can_start) { return {}; }
  Instant due = std::min({wake_, deadline_, scheduler_.next_decision()});
  if (scheduler_.size() == 0) { return due; }
  for (const auto& [id, attempt] : attempts_) { due = std::min(due, silence_limit(attempt)); }
  return due;
}

void Run::advance(Instant now, Cluster& cluster, Commands& out) {
  MURMUR_ASSERT(machine_ != nullptr);
  const std::size_t first = out.size();
  take_step(now, cluster, out);
  // The client hears of new proposals after all of their members have been asked.
  for (std::size_t i = first, last = out.size(); is_watched() && i < last; ++i) {
    const auto* start = std::get_if<StartAttempt>(&out[i]);
    if (start != nullptr) { tell(attempts_.at(start->attempt), std::nullopt, out); }
  }
}

void Run::take_step(Instant now, Cluster& cluster, Commands& out) {
  if (!events_.empty()) {
    const Event event = std::move(events_.front());
    events_.erase(events_.begin());
    return step(event, now, cluster, out);
  }
  if (now >= std::min(wake_, deadline_)) { return step({Event::Kind::Woken}, now, cluster, out); }
  start_waiting(now, out);
  if (scheduler_.size() > 0) { schedule(now, cluster, out); }
}

void Run::step(const Event& event, Instant now, Cluster& cluster, Commands& out) {
  const std::size_t room = kTuning.scheduling.window - scheduler_.size();
  const RunView view{id_,
                     now,
                     deadline_,
                     plan_,
                     conversation_,
                     asked_,
                     sampling_,
                     cluster,
                     room,
                     record_.failed_engines(),
                     client_set_temperature_};
  is_only_run_ = cluster.runs_at_once() <= 1;
  Orders orders(task_ids_, asked_.wanted, now);
  machine_->step(view, event, orders);
  const bool is_overdue = event.kind == Event::Kind::Woken && view.is_out_of_time();
  if (is_overdue && !orders.ending_ && !orders.successor_) {
    orders.end(Failure{FailureKind::DeadlineExceeded, say("answer_late")});
  }
  carry_out(orders, now, out);
  // Otherwise nothing would ever end the run.
  MURMUR_ASSERT(!machine_ || !tasks_.empty() || !events_.empty() || wake_ != Instant::never());
}

void Run::carry_out(Orders& orders, Instant now, Commands& out) {
  for (const StatePtr& task : orders.started_) {
    tasks_.emplace(task->id, task);
    out.emplace_back(TaskNews{task->id, std::nullopt});
  }
  if (orders.ending_) {
    for (const auto& [id, task] : tasks_) { orders.cancel(task, CancelReason::Needless); }
  }
  for (const TaskPtr& task : orders.cancelled_) { end_task(task->id, out); }
  if (!orders.cancelled_.empty()) { stop_cancelled(now, out); }
  wake_ = orders.wake_;
  if (!orders.shown_.empty()) {
    out.emplace_back(AnswerPiece{{.text = std::move(orders.shown_), .is_disarmed = true}});
  }
  if (orders.ending_) {
    machine_.reset();
    if (auto* answer = std::get_if<Answer>(&*orders.ending_);
        answer != nullptr && answer->reading) {
      answer->reading = std::make_shared<ReadingReport>(ledger_->complete(*answer->reading));
    }
    out.emplace_back(*std::move(orders.ending_));
    return;
  }
  if (orders.expected_) { ledger_->expect(orders.expected_->first, orders.expected_->second, now); }
  if (orders.ranking_) {
    ranking_ = std::move(orders.ranking_);
    out.emplace_back(StartRanking{ranking_});
  }
  if (orders.work_) { out.emplace_back(StartWork{std::move(orders.work_)}); }
  if (orders.successor_) {
    machine_ = std::move(orders.successor_);
    events_.insert(events_.begin(), Event{});
  }
  for (const StatePtr& task : orders.started_) {
    if (!task->is_open()) { continue; }
    if (task->task.member) {
      start(task, false, now, out);
    } else {
      scheduler_.add(task->id, task->task);
    }
  }
}

/// Stops the attempts of tasks that have ended. Peers go first: the news takes longer to reach
/// them.
void Run::stop_cancelled(Instant now, Commands& out) {
  const auto is_over = [&](const Attempt& attempt) { return !tasks_.contains(attempt.state->id); };
  std::erase_if(waiting_for_own_, is_over);
  for (const bool own : {false, true}) {
    for (const auto& [id, attempt] : attempts_) {
      if (attempt.state->own != own || !is_over(attempt)) { continue; }
      out.emplace_back(StopAttempt{id, attempt.state->cancelled == CancelReason::Silent});
    }
  }
  for (auto attempt = attempts_.begin(); attempt != attempts_.end();) {
    if (!is_over(attempt->second)) {
      ++attempt;
      continue;
    }
    TaskState& state = *attempt->second.state;
    if (state.is_open()) {
      state.cancel(CancelReason::Needless, now);
      state.detail = say("text_not_needed");
    }
    note_reading(state, now, out);
    attempt = forget(attempt, out);
  }
}

void Run::abandon(Commands& out) {
  for (const bool own : {false, true}) {
    for (const auto& [id, attempt] : attempts_) {
      if (attempt.state->own == own) { out.emplace_back(StopAttempt{id}); }
    }
  }
  while (!attempts_.empty()) { forget(attempts_.begin(), out); }
  while (!tasks_.empty()) { end_task(tasks_.begin()->first, out); }
  machine_.reset();
}

// --- Starting attempts

void Run::schedule(Instant now, Cluster& cluster, Commands& out) {
  const auto silent = std::ranges::find_if(
      attempts_, [&](const auto& attempt) { return now >= silence_limit(attempt.second); });
  if (silent != attempts_.end()) {
    out.emplace_back(StopAttempt{silent->first, true});
    silent->second.state->cancel(CancelReason::Late, now);
    silent->second.state->detail = say("silent_too_long");
    return finish(silent, now, out);
  }
  if (now < scheduler_.next_decision()) { return; }
  std::vector<Member> members = cluster.members();
  for (Member& member : members) {
    if (member.own) {
      member.slots = std::min(member.slots, static_cast<std::uint32_t>(own_jobs_max_));
    }
  }
  const Scheduler::Decision decision = scheduler_.decide(members, now);
  for (const Scheduler::Placement& placed : decision.placed) {
    auto state = std::make_shared<TaskState>();
    state->id = placed.task;
    state->task = tasks_.at(placed.task)->task;
    state->task.sampling.siblings = placed.siblings;
    state->begin(members[placed.member], asked_.wanted, now);
    start(state, true, now, out);
  }
  for (const TaskId id : decision.unplaceable) {
    const StatePtr task = tasks_.at(id);
    task->outcome = task->last_outcome;
    if (task->node.empty()) { task->detail = say("nobody_could_write"); }
    task->ended_at = now;
    end_task(id, out);
    events_.push_back({Event::Kind::Ended, task});
  }
}

void Run::start_waiting(Instant now, Commands& out) {
  for (const Attempt& attempt : std::exchange(waiting_for_own_, {})) {
    attempt.state->busy = false;  // it waited for this run alone
    start(attempt.state, attempt.is_scheduled, now, out);
  }
}

void Run::start(const StatePtr& state, bool is_scheduled, Instant now, Commands& out) {
  if (state->own && own_jobs_ == own_jobs_max_) {
    waiting_for_own_.push_back({state, std::nullopt, is_scheduled});
    return;
  }
  if (state->own) { ++own_jobs_; }
  const AttemptId id = attempt_ids_.next();
  std::shared_ptr<sums::Checker> checker;
  if (checks_sums(plan_, state->task)) {
    if (!may_correct_) { may_correct_ = asks_for_number(*conversation_, asked_.wanted, plan_); }
    const bool continues = shown_sums_ && state->continued_bytes > 0;
    checker = std::make_shared<sums::Checker>(
        state->task.prompt.conversation, *may_correct_,
        continues ? shown_sums_->equations() : std::vector<sums::Equation>());
    if (state->is_shown()) { shown_sums_ = checker; }
  }
  attempts_.emplace(id, Attempt{state, record_.began(state), is_scheduled, std::move(checker)});
  if (state->is_shown()) {
    out.emplace_back(WriterChosen{});
    // The first event names a writer among several; a node that answers alone sends only the
    // second.
    if (is_watched() && (record_.has_layers() || plan_.documents)) {
      out.emplace_back(Progress{.layer = 0, .node = state->node});
    }
    if (is_watched() && state->busy) {
      out.emplace_back(Progress{.layer = 0, .node = state->node, .busy = true});
    }
  }
  note_reading(*state, now, out);
  Instant due = std::min(state->task.due, deadline_);
  const bool names_its_time = state->is_shown() && state->task.due != Instant::never();
  if (!names_its_time) { due = std::min(due, now + plan_.layer_deadline); }
  out.emplace_back(StartAttempt{id, state, std::max<Duration>(due - now, 1ms)});
}

// --- Questions

std::vector<Opinion> Run::opinions() const {
  const std::uint32_t usual = kTuning.texts.proposal_tokens;
  return record_.opinions(asked_, sampling_.max_tokens.value_or(usual) >= usual);
}

bool Run::is_joining() const {
  return std::ranges::any_of(tasks_, [](const auto& task) {
    const Purpose purpose = task.second->task.purpose;
    return purpose == Purpose::Join || purpose == Purpose::Alone;
  });
}

}  // namespace murmur::moa
