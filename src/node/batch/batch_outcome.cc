// Batch: what follows from the end of an attempt.
#include <algorithm>
#include <utility>

#include "node/batch/batch.h"

namespace murmur::batch {
namespace {

constexpr std::uint32_t kTriesMax = 3;
/// Higher, because a device that is switched off is lost with its lines too.
constexpr std::uint32_t kLossesMax = 8;
constexpr Duration kPauseBetweenTries = std::chrono::milliseconds(500);

/// Returns whether a failure says nothing about the line or the member's model.
bool is_giving_way(FailureKind kind) {
  return kind == FailureKind::QueueFull || kind == FailureKind::Draining ||
         kind == FailureKind::EngineUnavailable || kind == FailureKind::Cancelled;
}

}  // namespace

void Batch::on(Instant now, const AttemptEnded& ended, Orders& out) {
  const std::optional<Duration> took = workers_.time_in_slot(now, ended.attempt);
  const Attempt attempt = close(now, ended.attempt);
  if (const auto* answer = std::get_if<Answer>(&ended.end)) {
    workers_.note_answer(attempt.member);
    roster_.add(attempt.member).note_answer(took);
    return on_answer(now, ended.attempt, attempt, *answer, out);
  }
  const auto& failure = std::get<Failure>(ended.end);
  if (failure.kind == FailureKind::EngineUnavailable && on_loss(now, attempt)) {
    return store(now, window_.entries().at(attempt.line), ended.attempt, attempt.member, out);
  }
  if (is_giving_way(failure.kind)) { return on_gave_way(now, attempt); }
  if (attempt.purpose != Purpose::Result) {
    const bool is_too_long =
        attempt.purpose == Purpose::Sample && failure.kind == FailureKind::ContextExceeded;
    if (!is_too_long) {
      roster_.add(attempt.member).note_failure(now, attempt.line, failure.message);
    }
    return;
  }
  Entry& entry = window_.entries().at(attempt.line);
  // While another attempt is open, that one decides.
  if (on_failure(now, attempt, failure) && entry.attempts.empty()) {
    store(now, entry, ended.attempt, attempt.member, out);
  }
}

void Batch::on_answer(Instant now, AttemptId id, const Attempt& attempt, const Answer& answer,
                      Orders& out) {
  Seat& seat = roster_.add(attempt.member);
  if (attempt.purpose == Purpose::Probe) {
    seat.is_probed = seat.model.empty();
    lists_at_ = now;
    return;
  }
  const bool is_current = attempt.best == roster_.best() && attempt.model == seat.model;
  Samples& samples = roster_.samples();
  if (attempt.purpose == Purpose::Sample) {
    if (is_current) { samples.compare(seat.model, attempt.reference, hash_of(answer.comparable)); }
    return;
  }
  Entry& entry = window_.entries().at(attempt.line);
  if (entry.line.reach == Reach::AllMembers) { rest_of_all_.succeed(); }
  if (entry.line.reach == Reach::OneMember && roster_.models() != Models::Any) {
    // The member has changed its model or lost its permission meanwhile. The line waits again.
    if (attempt.model != seat.model || !roster_.permits(seat)) { return; }
    if (attempt.is_compared && is_current) {
      samples.offer({attempt.line, entry.line.bytes, hash_of(answer.comparable), entry.is_drawn});
    }
    samples.count_line(seat.model);
  }
  // The request was not bad, after all.
  if (!entry.refused_by.empty() && entry.refused_by != attempt.member) {
    roster_.add(entry.refused_by).note_failure(now, attempt.line, entry.refusal);
  }
  entry.is_answered = true;
  const bool has_writer = entry.line.reach == Reach::AllMembers && !answer.writer.empty();
  store(now, entry, id, has_writer ? answer.writer : attempt.member, out);
}

void Batch::on_gave_way(Instant now, const Attempt& attempt) {
  const bool asked_all = attempt.purpose == Purpose::Result &&
                         window_.entries().at(attempt.line).line.reach == Reach::AllMembers;
  if (asked_all) { return rest_of_all_.fail(now); }
  workers_.note_gave_way(now, attempt.member);
  if (attempt.purpose == Purpose::Sample && attempt.best == roster_.best()) {
    roster_.samples().put_back(attempt.model, attempt.reference);
  }
}

bool Batch::on_loss(Instant now, const Attempt& attempt) {
  if (attempt.purpose != Purpose::Result || roster_.add(attempt.member).is_own) { return false; }
  Entry& entry = window_.entries().at(attempt.line);
  // If no other line gets through either, the fault is not this one's.
  const bool have_others_ended = std::exchange(entry.lost_after, pace_.lines()) != pace_.lines();
  if (have_others_ended || window_.has_seen_all()) { ++entry.losses; }
  entry.not_before = now + kPauseBetweenTries * (1U << std::min(entry.losses, 6U));
  return entry.losses >= kLossesMax && entry.attempts.empty();
}

bool Batch::on_failure(Instant now, const Attempt& attempt, const Failure& failure) {
  Entry& entry = window_.entries().at(attempt.line);
  Seat& seat = roster_.add(attempt.member);
  if (std::ranges::count(entry.failed_at, seat.name) == 0) { entry.failed_at.push_back(seat.name); }
  if (failure.kind == FailureKind::ContextExceeded) {
    entry.context_exceeded = std::max(entry.context_exceeded, seat.context_tokens);
    return !has_alternative(now, entry);
  }
  // Only the word of a member that answers other lines ends one while others could try it.
  const bool is_sound = seat.has_answered && seat.failed.empty();
  if (failure.kind == FailureKind::BadRequest) {
    const Seat* const first = roster_.find(entry.refused_by);
    const bool is_confirmed = first != nullptr && first->model != seat.model;
    if (is_sound || is_confirmed || !has_alternative(now, entry)) { return true; }
    entry.refused_by = seat.name;
    entry.refusal = failure.message;
    return false;
  }
  // A failing member's failures count only if nothing else can end the batch.
  const bool is_last_resort = !has_alternative(now, entry);
  const bool counts = !seat.is_failing() || (is_last_resort && window_.has_seen_all());
  seat.note_failure(now, attempt.line, failure.message);
  entry.tries += counts ? 1U : 0U;
  if (is_last_resort) { entry.not_before = now + kPauseBetweenTries; }
  return counts && entry.tries >= kTriesMax && (is_sound || is_last_resort);
}

void Batch::store(Instant now, Entry& entry, AttemptId attempt, const std::string& member,
                  Orders& out) {
  entry.state = Entry::State::Storing;
  writes_.order(StoreResult{{}, id_, entry.line.number, attempt, member}, out);
  while (!entry.attempts.empty()) { stop(now, entry.attempts.back(), out); }
}

}  // namespace murmur::batch
