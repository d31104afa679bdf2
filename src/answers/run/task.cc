#include "answers/run/task.h"

#include <utility>

#include "answers/prompt/deadly_request.h"
#include "answers/trust/repetition.h"
#include "base/result.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

ProposalOutcome outcome_of(const GenerationResult& result) {
  if (result.outcome != ProposalOutcome::Done) { return result.outcome; }
  if (result.failure) { return ProposalOutcome::EngineFailed; }
  const bool is_cut = result.end.finish == prompt::FinishReason::Length;
  return is_cut ? ProposalOutcome::Cut : ProposalOutcome::Done;
}

Sentence why_late(const ProposalTrace& proposal) {
  if (!proposal.text.empty()) { return say("late_writing"); }
  return proposal.busy ? say("late_busy") : say("late_no_text");
}

}  // namespace

bool has_ended_engine(const ProposalTrace& attempt) {
  if (!attempt.own && attempt.detail.find(prompt::kEngineDiedTwice) != std::string::npos) {
    return true;
  }
  return attempt.outcome == ProposalOutcome::EngineFailed &&
         attempt.failure.value_or(FailureKind::EngineFailed) == FailureKind::EngineFailed;
}

void TaskState::begin(const Member& member, Wanted kind, Instant now) {
  node = member.name;
  proposer = member.node;
  own = member.own;
  model = member.model_name;
  model_key = member.model;
  parameters = member.parameters;
  votes = task.votes;
  accuracy = member.skills[kind].accuracy;
  proven = member.skills[kind].proven();
  expected_seconds = member.seconds;
  busy = member.busy;
  is_stranger = member.is_stranger;
  confirmed = member.own || member.claim == Claim::Upheld;
  asked_at = now;
  continued_bytes = task.gate ? task.gate->text().size() : 0;
}

void TaskState::note_work(Instant now) {
  started_at = started_at.value_or(now);
  worked_at = now;
}

/// Returns whether the text is the answer as it is, even if that is empty.
bool TaskState::is_final_text() const { return is_shown() && task.purpose != Purpose::Propose; }

std::string TaskState::append(const prompt::Delta& delta, bool is_formed, Instant now) {
  MURMUR_ASSERT(is_open());
  note_work(now);
  if (delta.has_output()) { output_at = now; }
  busy = busy && !is_shown();
  thought_bytes += delta.reasoning.size();
  if (!task.gate) {
    if (odds.empty()) { odds = delta.odds; }
    const std::string_view taken = utf8_prefix(delta.text, kProposalBytesMax - text.size());
    text += taken;
    if (taken.size() < delta.text.size()) {
      end({.outcome = ProposalOutcome::TooLong}, false, now);
    }
    return std::string(taken);
  }
  if (delta.tokens > 0) { wrote_at = wrote_at.value_or(now); }
  usage.completion_tokens += is_final_text() ? delta.tokens : 0;
  // The context of the own model is the only bound on an answer that it writes by itself.
  const bool is_bounded = !own || !is_final_text();
  const std::string_view taken =
      is_bounded ? utf8_prefix(delta.text, kProposalBytesMax - text.size()) : delta.text;
  text += taken;
  event_bytes += delta.event ? delta.event->size() : 0;
  std::string passed = task.gate->push(taken);
  GenerationResult cut{.outcome = ProposalOutcome::TooLong};
  if (is_bounded && thought_bytes > kThoughtBytesMax) {
    cut.detail = say("endless_thoughts");
  } else if (!is_bounded || (taken.size() == delta.text.size() && event_bytes <= kEventBytesMax)) {
    if (!loops()) { return passed; }
    cut.outcome = ProposalOutcome::Cut;
  }
  measure_until(now);
  cut.end = static_cast<const prompt::GenerationEnd&>(*this);
  end(std::move(cut), is_formed, now);
  return passed;
}

/// Sets the times of an answer whose engine will not report them.
void TaskState::measure_until(Instant now) {
  if (!is_final_text()) { return; }
  const Instant started = started_at.value_or(asked_at);
  const Instant first_token = wrote_at.value_or(now);
  timings = {.queue_wait = started - asked_at,
             .ttft = first_token - asked_at,
             .service_time = now - started,
             .decode_time = now - first_token};
}

void TaskState::end(GenerationResult&& result, bool is_formed, Instant now) {
  MURMUR_ASSERT(is_open());
  ended_at = now;
  outcome = outcome_of(result);
  if (outcome != ProposalOutcome::Done) { text.resize(without_loop(text).size()); }
  // A tool call has no text, and a text that continues another may have nothing to add.
  const bool is_call = is_formed && is_shown() && has_begun();
  const bool is_blank = trimmed(task.gate ? task.gate->text() : text).empty() && !is_call;
  // The client's limit has cut its thoughts. A weaker model's answer would be no cure.
  const bool only_thought = outcome == ProposalOutcome::Cut && thought_bytes > 0 && is_shown();
  if (is_usable(*this) && is_blank && !only_thought && !(own && is_final_text())) {
    outcome = ProposalOutcome::Empty;
  }
  detail = result.failure ? result.failure->message : std::move(result.detail);
  if (result.failure) { failure = result.failure->kind; }
  error = std::move(result.failure);
  if (result.end.model.empty()) { result.end.model = model; }
  static_cast<prompt::GenerationEnd&>(*this) = std::move(result.end);
}

void TaskState::cancel(CancelReason reason, Instant now) {
  MURMUR_ASSERT(is_open());
  ended_at = now;
  outcome = ProposalOutcome::Late;
  detail = why_late(*this);
  cancelled = reason;
  measure_until(now);
}

}  // namespace murmur::moa
