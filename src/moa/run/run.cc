#include "moa/run/run.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/hash.h"
#include "base/rng.h"
#include "base/trim.h"
#include "base/utf8.h"
#include "moa/answers/repetition.h"
#include "moa/run/layer_wait.h"
#include "moa/run/run_failure.h"
#include "moa/trust/opinions.h"

namespace murmur::moa {
namespace {

/// The temperature if the client sets none, as in the paper's same-model experiment.
constexpr double kTemperature = 0.7;

/// A member that says that it works, but shows nothing, gets this many layer deadlines.
constexpr int kWorkBelieved = 5;

bool is_blank(std::string_view text) { return trimmed(text).empty(); }

bool is_complete(const ProposalTrace& proposal) {
  return proposal.outcome == ProposalOutcome::Done;
}

/// Returns the usable proposals in their recorded order.
std::vector<const ProposalTrace*> usable_of(const LayerTrace& layer) {
  std::vector<const ProposalTrace*> usable;
  for (const ProposalTrace& proposal : layer.proposals) {
    if (is_usable(proposal)) { usable.push_back(&proposal); }
  }
  return usable;
}

ProposalOutcome outcome_of(const GenerationResult& result) {
  if (result.outcome != ProposalOutcome::Done) { return result.outcome; }
  if (result.failure) { return ProposalOutcome::EngineFailed; }
  const bool is_cut = result.end.finish == prompt::FinishReason::Length;
  return is_cut ? ProposalOutcome::Cut : ProposalOutcome::Done;
}

std::string_view why_late(const ProposalTrace& proposal) {
  if (!proposal.text.empty()) { return "still being written when its layer closed"; }
  return proposal.busy ? "it was busy with other questions"
                       : "no text had arrived when its layer closed";
}

std::uint32_t mixed_seed(std::uint32_t seed, std::uint32_t layer, std::size_t seat) {
  return static_cast<std::uint32_t>(
      Rng((std::uint64_t{seed} << 32U) ^ (layer * 1000U + seat)).next());
}

}  // namespace

Run::Run(RunId id, const Plan& plan, prompt::ConversationPtr conversation,
         prompt::Sampling sampling, Instant now)
    : plan_(plan),
      conversation_(std::move(conversation)),
      asked_(asked_by(prompt::question_of(*conversation_))),
      sampling_(std::move(sampling)) {
  trace_.run = id;
  if (plan.deadline) { run_deadline_ = now + *plan.deadline; }
  if (!sampling_.temperature) { sampling_.temperature = kTemperature; }
}

bool Run::due(Instant now) const {
  if (writing()) { return looping() || now >= deadline(); }
  return trace_.layers.empty() || layer_complete() || decided_ || own_refusal() ||
         now >= deadline();
}

Instant Run::deadline() const {
  if (writing() || trace_.layers.empty()) { return step_deadline_; }
  if (best_layer() != nullptr) { return std::min(step_deadline_, patience_end()); }
  return own_pending() ? run_deadline_ : layer_limit_;
}

bool Run::own_pending() const {
  return std::ranges::any_of(trace_.layers.back().proposals, [](const ProposalTrace& proposal) {
    return proposal.own && proposal.outcome == ProposalOutcome::Pending;
  });
}

Instant Run::patience_end() const {
  const LayerTrace& layer = trace_.layers.back();
  const bool waits_for_all = plan_.strategy.as_in_paper || plan_.wait_for_all;
  if (waits_for_all || usable_count(layer) == 0) { return Instant::never(); }
  return layer_opened_ + layer_wait(layer, last_usable_ - layer_opened_);
}

Duration Run::time_left(Instant now) const { return std::max<Duration>(step_deadline_ - now, 1ms); }

bool Run::layer_complete() const { return pending_count(trace_.layers.back()) == 0; }

bool Run::layer_decided() const {
  double missing = 0;
  for (const ProposalTrace& proposal : trace_.layers.back().proposals) {
    if (proposal.outcome != ProposalOutcome::Pending) { continue; }
    missing += vote_weight(proposal.accuracy, asked_.wanted);
  }
  const auto verdict = verdict_of(usable_of(trace_.layers.back()), asked_);
  return verdict && verdict->lead > missing;
}

/// Returns an equal share of the time that is left, for each layer still to come and for the
/// answer.
Duration Run::layer_share(Instant now) const {
  if (run_deadline_ == Instant::never()) { return plan_.layer_deadline; }
  // Chosen members write the answer themselves. A little time stays to deliver it.
  if (!ask_.members.empty()) {
    return std::min(plan_.layer_deadline, (run_deadline_ - now) / 20 * 19);
  }
  const auto steps = static_cast<std::int64_t>(plan_.layers - layers_used() + 1);
  return std::min(plan_.layer_deadline, (run_deadline_ - now) / steps);
}

void Run::open_layer(const std::vector<Member>& seats, Instant now, const Ask& ask) {
  MURMUR_ASSERT(!seats.empty());
  MURMUR_ASSERT(ask.again || layers_used() < plan_.layers);
  MURMUR_ASSERT(!ask.shown || seats.size() == 1);
  const std::uint32_t depth = ask.again ? 1 : layers_used() + 1;
  if (depth > 1) { references_ = texts_of(best_proposals()); }
  // One byte: the text may be replaced while the client has seen nothing, and no loop is passed on.
  if (ask.shown && shown_.text().empty() && !plan_.formed) {
    shown_ = AnswerGate(plan_.streams ? 1 : SIZE_MAX, false);
  }
  if (ask.shown && !shown_.text().empty() && trace_.begun_by.empty()) {
    const bool is_own = !texts_.empty() && texts_.back().gate.anything_sent();
    trace_.begun_by = is_own ? texts_.back().trace.node : trace_.layers.back().proposals[0].node;
  }
  ask_ = ask;
  decided_ = false;
  thought_bytes_ = 0;
  step_deadline_ = now + layer_share(now);
  layer_limit_ = std::min(run_deadline_, now + std::min(plan_.layer_deadline, ask.starts_within));
  layer_opened_ = now;
  LayerTrace& opened = trace_.layers.emplace_back();
  opened.again = ask.again;
  opened.depth = depth;
  for (const Member& seat : seats) {
    ProposalTrace& proposal = opened.proposals.emplace_back();
    proposal.node = seat.name;
    proposal.proposer = seat.node;
    proposal.own = seat.own;
    proposal.model = seat.model_name;
    proposal.model_key = seat.model;
    proposal.parameters = seat.parameters;
    proposal.votes = std::ranges::count(ask.learners, seat.node) == 0;
    proposal.accuracy = seat.skills[asked_.wanted].accuracy;
    proposal.expected_seconds = seat.seconds;
    proposal.busy = seat.busy;
    proposal.is_stranger = seat.is_stranger;
    proposal.confirmed = seat.credibility == Credibility::Confirmed;
  }
}

prompt::Prompt Run::prompt() const {
  if (!ask_.shown || shown_.text().empty()) { return {conversation_, references_}; }
  auto continued = std::make_shared<prompt::Conversation>(*conversation_);
  if (continued->back().role != prompt::Role::Assistant) {
    continued->push_back({prompt::Role::Assistant, ""});
  }
  continued->back().content += shown_.text();
  return {std::move(continued), references_};
}

void Run::go_alone(std::string reason) {
  MURMUR_ASSERT(trace_.layers.empty());
  plan_.layers = 0;
  trace_.reason = std::move(reason);
}

std::optional<std::uint64_t> Run::draw_seed() const {
  if (!sampling_.seed) { return std::nullopt; }
  // The conversation counts too, so that a client that always sends the same seed reaches all
  // peers.
  TraceHash hash;
  for (const prompt::Message& message : *conversation_) { hash.add(message.content); }
  hash.add((std::uint64_t{layer() + 1} << 32U) | *sampling_.seed);
  return Rng(hash.value()).next();
}

prompt::Sampling Run::sampling_for(std::size_t seat) const {
  prompt::Sampling sampling = sampling_;
  if (ask_.shown) {
    const auto written = static_cast<std::uint32_t>(prompt::tokens_in(shown_.text().size()));
    if (sampling.max_tokens && written > 0) {
      sampling.max_tokens = *sampling.max_tokens > written ? *sampling.max_tokens - written : 1;
    }
    return sampling;
  }
  sampling.max_tokens = sampling.max_tokens.value_or(kProposalTokensDefault);
  if (sampling.seed) { sampling.seed = mixed_seed(*sampling.seed, layer(), seat); }
  return sampling;
}

bool Run::pending(std::size_t seat) const {
  const auto& proposals = trace_.layers.back().proposals;
  return seat < proposals.size() && proposals[seat].outcome == ProposalOutcome::Pending;
}

std::string_view Run::append(std::size_t seat, std::string_view text, Instant now,
                             std::size_t event_bytes) {
  MURMUR_ASSERT(pending(seat));
  ProposalTrace& proposal = trace_.layers.back().proposals[seat];
  const std::string_view taken = utf8_prefix(text, kProposalBytesMax - proposal.text.size());
  proposal.text += taken;
  if (ask_.shown) { note_work(now, true); }
  form_begun_ = form_begun_ || (plan_.formed && ask_.shown);
  event_bytes_ += event_bytes;
  if (taken.size() < text.size() || event_bytes_ > kEventBytesMax) {
    end(seat, {.outcome = ProposalOutcome::TooLong}, now);
  }
  return taken;
}

void Run::note_work(Instant now, bool is_read) {
  trace_.layers.back().proposals.front().busy = false;
  const Instant most =
      is_read ? run_deadline_ : layer_opened_ + kWorkBelieved * plan_.layer_deadline;
  layer_limit_ = std::min({run_deadline_, most, now + plan_.layer_deadline});
}

void Run::count_thoughts(std::size_t bytes, Instant now) {
  thought_bytes_ += bytes;
  if (thought_bytes_ <= kThoughtBytesMax) { return; }
  end(0, {.outcome = ProposalOutcome::TooLong, .detail = "its thoughts did not end"}, now);
}

std::string Run::show(std::string_view taken, Instant now) {
  std::string passed = shown_.push(taken);
  if (shown_.looping() && pending(0)) { end(0, {.outcome = ProposalOutcome::Cut}, now); }
  return passed;
}

void Run::end(std::size_t seat, GenerationResult result, Instant now) {
  MURMUR_ASSERT(pending(seat));
  ProposalTrace& proposal = trace_.layers.back().proposals[seat];
  proposal.outcome = outcome_of(result);
  if (!is_complete(proposal)) { proposal.text.resize(without_loop(proposal.text).size()); }
  // A tool call has no text.
  const std::string& text = ask_.shown ? shown_.text() : proposal.text;  // it may continue another
  const bool is_empty = is_blank(text) && !form_begun_;
  if (is_usable(proposal) && is_empty) { proposal.outcome = ProposalOutcome::Empty; }
  if (is_usable(proposal)) { last_usable_ = now; }
  proposal.detail = result.failure ? result.failure->message : std::move(result.detail);
  if (result.failure) { proposal.failure = result.failure->kind; }
  if (result.end.model.empty()) { result.end.model = proposal.model; }
  // Version 0.1.0 says that it dropped turns, but not how many.
  if (result.end.prompt_cut && depth() == 1) { result.end.truncated.add({.messages = 1}); }
  static_cast<prompt::GenerationEnd&>(proposal) = std::move(result.end);
  decided_ = ask_.decides_early && layer_decided();
}

void Run::add_traffic(std::size_t seat, std::uint64_t bytes_sent, std::uint64_t bytes_received) {
  ProposalTrace& proposal = trace_.layers.back().proposals.at(seat);
  proposal.bytes_sent += bytes_sent;
  proposal.bytes_received += bytes_received;
}

void Run::close_layer() {
  if (trace_.layers.empty()) { return; }
  for (ProposalTrace& proposal : trace_.layers.back().proposals) {
    if (proposal.outcome == ProposalOutcome::Pending) {
      proposal.outcome = ProposalOutcome::Late;
      proposal.detail = why_late(proposal);
    }
  }
  if (plan_.can_restart() && best_layer() == nullptr) {
    shown_ = AnswerGate();
    form_begun_ = false;
    event_bytes_ = 0;
  }
}

std::vector<Opinion> Run::opinions() const {
  if (trace_.layers.empty()) { return {}; }
  std::vector<const ProposalTrace*> ended;
  for (const ProposalTrace& proposal : trace_.layers.front().proposals) {
    // Nobody waited for a member that is still writing when the vote is decided.
    const bool has_ended = proposal.outcome != ProposalOutcome::Pending &&
                           !(decided_ && proposal.outcome == ProposalOutcome::Late);
    if (has_ended && !proposal.model_key.empty()) { ended.push_back(&proposal); }
  }
  const bool had_room =
      sampling_.max_tokens.value_or(kProposalTokensDefault) >= kProposalTokensDefault;
  return opinions_of(ended, asked_, had_room);
}

std::optional<Failure> Run::own_refusal() const {
  if (layer() != 1) { return std::nullopt; }
  for (const ProposalTrace& proposal : trace_.layers.back().proposals) {
    if (proposal.own && proposal.failure == FailureKind::BadRequest) {
      return Failure{FailureKind::BadRequest, proposal.detail};
    }
  }
  return std::nullopt;
}

std::uint32_t Run::layers_used() const {
  return static_cast<std::uint32_t>(std::ranges::count_if(
      trace_.layers,
      [](const LayerTrace& layer) { return usable_count(layer) > 0 && !layer.again; }));
}

const LayerTrace* Run::best_layer() const {
  const auto best = std::find_if(trace_.layers.rbegin(), trace_.layers.rend(),
                                 [](const LayerTrace& layer) { return usable_count(layer) > 0; });
  return best == trace_.layers.rend() ? nullptr : &*best;
}

std::vector<const ProposalTrace*> Run::best_proposals() const {
  std::vector<const ProposalTrace*> proposals;
  const LayerTrace* best = best_layer();
  if (best == nullptr) { return proposals; }
  if (best->again) { proposals = usable_of(*(best - 1)); }
  const auto own = usable_of(*best);
  proposals.insert(proposals.end(), own.begin(), own.end());
  return proposals;
}

/// Returns whether a member could not write anything in this run.
bool Run::failed(const Member& member) const {
  if (member.own && !texts_.empty() && texts_.back().is_useless()) { return true; }
  return std::ranges::any_of(trace_.layers, [&](const LayerTrace& layer) {
    return std::ranges::any_of(layer.proposals, [&](const ProposalTrace& proposal) {
      return proposal.proposer == member.node && !is_usable(proposal);
    });
  });
}

Step Run::next(Instant now, Resources resources) const {
  MURMUR_ASSERT(!writing());
  if (plan_.layers == 0) { return alone(); }
  if (auto refusal = own_refusal()) { return *std::move(refusal); }
  const bool only_own = is_suspect() && best_layer() == nullptr;
  std::erase_if(resources.members,
                [&](const Member& member) { return failed(member) || (only_own && !member.own); });
  RunView view{plan_, conversation_, asked_, sampling_, resources, texts_};
  // A strategy that chose the own model at last says why that failed.
  const bool own_was_last = !texts_.empty() && plan_.strategy.chooses_members;
  const bool nobody_is_left = (resources.members.empty() || ends_engines()) && !own_was_last;
  if (best_layer() != nullptr) {
    view.proposals = best_proposals();
  } else if (!trace_.layers.empty() && (nobody_is_left || form_begun_ || out_of_time(now))) {
    return no_proposals(trace_.layers, out_of_time(now));
  }
  if (ask_.shown || shown_.anything_sent()) { view.shown = &shown_; }
  view.why_shown = ask_.reason;
  if (!trace_.layers.empty()) {
    view.first_asked = trace_.layers.front().proposals.front().node;
  } else if (!texts_.empty()) {
    view.first_asked = texts_.front().trace.node;
  }
  view.chance = Rng(draw_seed().value_or(trace_.run.value)).uniform01();
  view.draft = draft();
  view.can_ask = can_ask(now);
  view.can_ask_again = !view.proposals.empty() && best_layer() == &trace_.layers.back() &&
                       !trace_.layers.back().again && !obstacle(now);
  view.obstacle = obstacle(now);
  Step step = plan_.strategy.next(view);
  auto* failure = std::get_if<Failure>(&step);
  if (failure != nullptr && view.proposals.empty() && !trace_.layers.empty()) {
    failure->message += "; also asked: " + outcomes_of(trace_.layers);
  }
  const auto* task = std::get_if<Generate>(&step);
  const bool by_own_model = task != nullptr && task->path == AnswerPath::Alone;
  const bool has_form = by_own_model || ask_.shown || std::holds_alternative<Ask>(step);
  if (!plan_.formed || has_form) { return step; }
  return synthesis(view, "only the node's own model writes answers of this form");
}

/// The text of the node's own model is the answer, as with M = 0.
Step Run::alone() const {
  const bool written = !texts_.empty() && texts_.back().task.path == AnswerPath::Alone;
  if (written) { return as_answer(texts_.back()); }
  return Generate{AnswerPath::Alone,
                  trace_.reason.empty() ? "the plan has no layers" : trace_.reason,
                  {conversation_},
                  sampling_};
}

bool Run::can_ask(Instant now) const {
  if (trace_.layers.empty()) { return true; }
  if (obstacle(now)) { return false; }
  if (best_layer() == nullptr) { return true; }  // others may do better
  return layers_used() < plan_.layers && usable_count(trace_.layers.back()) > 0 && !is_suspect();
}

bool Run::is_suspect() const {
  const auto [own, others] = engines_that_failed(trace_.layers, texts_);
  return (own ? 1 : 0) + others > 1;
}

bool Run::ends_engines() const {
  const auto [own, others] = engines_that_failed(trace_.layers, texts_);
  return own && others > 0;
}

std::optional<Failure> Run::obstacle(Instant now) const {
  if (out_of_time(now)) {
    return Failure{FailureKind::DeadlineExceeded, "the deadline passed before the aggregation"};
  }
  if (ends_engines()) {
    return Failure{
        FailureKind::EngineFailed,
        "the engines of several nodes failed on this prompt, so no engine is asked again"};
  }
  return std::nullopt;
}

/// Returns the newest own proposal or, if there is none, the first usable one of a peer.
const ProposalTrace* Run::draft() const {
  for (auto layer = trace_.layers.rbegin(); layer != trace_.layers.rend(); ++layer) {
    for (const ProposalTrace& proposal : layer->proposals) {
      if (proposal.own && is_usable(proposal)) { return &proposal; }
    }
  }
  const LayerTrace* best = best_layer();
  return best == nullptr ? nullptr : usable_of(*best).front();
}

void Run::record_answer(const Answer& answer) {
  record_path(answer.path,
              trace_.begun_by.empty()
                  ? answer.reason
                  : answer.written.node + " continued the text of a member that failed");
  mark_agreement(trace_, asked_, answer.proposal);
}

void Run::begin_text(Generate task, std::string node) {
  MURMUR_ASSERT(!writing());
  record_path(task.path, task.reason);
  step_deadline_ = run_deadline_;
  OwnText& text = texts_.emplace_back();
  text.gate = AnswerGate(task.held_bytes);
  text.task = std::move(task);
  text.trace.node = std::move(node);
}

void Run::text_started(Instant now) {
  const OwnText& text = texts_.back();
  const bool replaceable = text.task.held_bytes > 0 && !text.gate.anything_sent();
  step_deadline_ =
      replaceable ? std::min(run_deadline_, now + plan_.layer_deadline) : run_deadline_;
}

std::string Run::push_text(std::string_view piece, Instant now) {
  texts_.back().has_begun = true;
  std::string sent = texts_.back().gate.push(piece);
  text_started(now);
  return sent;
}

void Run::end_text(GenerationResult result) {
  MURMUR_ASSERT(writing());
  OwnText& text = texts_.back();
  text.outcome = outcome_of(result);
  text.failure = std::move(result.failure);
  static_cast<prompt::GenerationEnd&>(text.trace) = std::move(result.end);
  trace_.aggregations.push_back(text.trace);
  // Another member may continue what the client has seen.
  if (text.failure && text.task.path == AnswerPath::Alone && !plan_.formed) {
    shown_ = text.gate;
    shown_.guard();
  }
}

bool Run::writing() const {
  return !texts_.empty() && texts_.back().outcome == ProposalOutcome::Pending;
}

}  // namespace murmur::moa
