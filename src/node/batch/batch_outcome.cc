#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include "base/say.h"
#include "node/batch/batch.h"

// Batch: what follows from the end of an attempt.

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

namespace {

// Batch: what its user sees.

/// Fewer lines say too little about the speed.
constexpr std::uint32_t kLinesToEstimate = 3;

/// Sets the state of a member whose model is compared with the `best` one.
void describe_agreement(const Agreement& agreement, const std::string& best, Share& share) {
  share.compared = agreement.compared();
  share.agreed = agreement.agreed();
  share.state = MemberState::LeftOut;
  switch (agreement.verdict()) {
    case Agreement::Verdict::Open:
      share.state = MemberState::Sampling;
      share.reason =
          agreement.needs_rare() ? say("batch_needs_rare", best) : say("batch_compares", best);
      break;
    case Agreement::Verdict::Agrees: share.state = MemberState::Working; break;
    case Agreement::Verdict::Differs:
      share.reason = say("batch_differs", best, share.agreed, share.compared);
      break;
    case Agreement::Verdict::DiffersOnRare:
      share.reason = say("batch_differs_on_rare", best);
      break;
    case Agreement::Verdict::FreeText: share.reason = say("batch_free_text", best); break;
  }
}

}  // namespace

Share Batch::share_of(Instant now, const Seat& seat) const {
  Share share{seat.name, seat.model_name, seat.lines, MemberState::Working};
  const bool has_own_lines = window_.has_seen(Reach::OwnModel) || window_.has_seen(Reach::Named);
  const bool has_single_lines = window_.has_seen(Reach::OneMember);
  const bool has_common_lines = window_.has_seen(Reach::AllMembers);
  const Agreement* const agreement = roster_.samples().agreement(seat.model);
  if (has_own_lines && !has_single_lines && !has_common_lines) {
    if (!seat.is_own) {
      share.state = MemberState::LeftOut;
      share.reason = say("batch_own_model");
    }
  } else if (agreement != nullptr && (has_single_lines || !has_common_lines)) {
    describe_agreement(*agreement, roster_.best_name(), share);
  } else if (!roster_.permits(seat) && (seat.model.empty() || roster_.best().empty())) {
    share.state = MemberState::Sampling;
  } else if (!roster_.permits(seat)) {
    share.state = MemberState::LeftOut;
    share.reason = say("batch_only_best", roster_.best_name());
  }
  if (share.state == MemberState::LeftOut) { return share; }
  if (seat.is_failing()) {
    share.state = MemberState::LeftOut;
    share.reason = say("batch_member_fails", seat.last_failure);
  } else if (!seat.is_present && !seat.passes_on) {
    share.state = MemberState::Away;
    share.reason = {};
  } else if (!ending_ && workers_.is_busy(now, seat.name)) {
    share.state = MemberState::Busy;
    share.reason = {};
  }
  return share;
}

Sentence Batch::trouble(Instant now) const {
  if (!writes_.failure().empty()) { return say("batch_cannot_store", writes_.failure()); }
  if (ending_ || !roster_.is_listed()) { return {}; }
  if (!window_.failure().empty()) { return say("batch_cannot_read", window_.failure()); }
  const auto has_open = [&](Reach reach) {
    return std::ranges::any_of(window_.entries(), [&](const auto& it) {
      return it.second.state == Entry::State::Open && it.second.line.reach == reach;
    });
  };
  const bool has_named = has_open(Reach::Named);
  const bool needs_own = has_named || has_open(Reach::OwnModel);
  const bool needs_permitted = has_open(Reach::OneMember) || has_open(Reach::AllMembers);
  if (!needs_own && !needs_permitted) { return {}; }
  const Seat* failing = nullptr;
  bool is_any_busy = false;
  for (const Seat& seat : roster_.seats()) {
    const bool is_needed = (needs_own && seat.is_own) || (needs_permitted && roster_.permits(seat));
    if (!is_needed) { continue; }
    if (seat.is_failing()) {
      failing = &seat;
    } else if (seat.is_present || (seat.passes_on && has_named)) {
      if (!workers_.is_busy(now, seat.name) && !rest_of_all_.held_within(now, 1s)) { return {}; }
      is_any_busy = true;
    }
  }
  if (is_any_busy) { return say("batch_gives_way"); }
  if (failing != nullptr) { return say("batch_all_fail", failing->name, failing->last_failure); }
  if (!needs_permitted) { return say("batch_own_away"); }
  const Seat* const holder = roster_.find(roster_.best_member());
  if (holder != nullptr && holder->is_present && !holder->model.empty()) {
    return say("batch_best_replaced", roster_.best_name(), holder->name, holder->model_name);
  }
  if (!roster_.best().empty()) {
    return say("batch_best_away", roster_.best_name(), roster_.best_member());
  }
  return std::ranges::any_of(roster_.seats(), &Seat::is_present) ? Sentence()
                                                                 : say("batch_no_member");
}

Progress Batch::progress(Instant now) const {
  Progress progress{.lines_left = lines_left_,
                    .lines_per_second = ending_ ? pace_.overall(now) : pace_.lately(now),
                    .trouble = trouble(now)};
  if (lines_left_ == 0) {
    progress.seconds_left = 0;
  } else if (!ending_ && progress.trouble.empty() && pace_.lines() >= kLinesToEstimate &&
             progress.lines_per_second > 0) {
    progress.seconds_left = lines_left_ / progress.lines_per_second;
  }
  for (const Seat& seat : roster_.seats()) { progress.members.push_back(share_of(now, seat)); }
  return progress;
}

namespace {

// Batch: which line a member gets.

/// No line starts while so many results wait for a slow disk.
constexpr std::size_t kWritesOpenMax = 256;
/// A line that has failed waits this long for a member that is away.
constexpr Duration kWaitForAlternative = std::chrono::minutes(5);
/// A line is repeated if its attempts would take so many times longer than a new one.
constexpr double kWorthRepeating = 1.25;
constexpr std::size_t kAttemptsAtOnceMax = 3;
/// The time of a line at a member that has not answered yet, and at least that of any line: a
/// shorter wait is not worth a second attempt.
constexpr double kUnknownLineSeconds = 10;
constexpr double kLineSecondsMin = 0.05;

}  // namespace

bool Batch::may_answer(const Seat& seat, Reach reach) const {
  if (reach == Reach::Named) { return seat.is_own; }
  if (!seat.is_present) { return false; }
  if (reach == Reach::OwnModel) { return seat.is_own; }
  // After a restart, the batch must know the model that its results so far rest on.
  if (durable_best_ != roster_.best() || !roster_.permits(seat)) { return false; }
  if (reach == Reach::OneMember) { return true; }
  // Such a line may keep all members busy, so only the first one's places are for them.
  const auto& seats = roster_.seats();
  const auto first = std::ranges::find_if(
      seats, [&](const Seat& it) { return it.is_present && roster_.permits(it); });
  return first != seats.end() && first->name == seat.name;
}

bool Batch::is_hopeless(const Seat& seat, const Entry& entry) {
  return std::ranges::count(entry.failed_at, seat.name) > 0 ||
         (seat.context_tokens > 0 && seat.context_tokens <= entry.context_exceeded);
}

bool Batch::has_alternative(Instant now, const Entry& entry) const {
  if (entry.line.reach != Reach::OneMember) { return false; }
  return std::ranges::any_of(roster_.seats(), [&](const Seat& seat) {
    const bool is_near = seat.seen_at && now - *seat.seen_at < kWaitForAlternative;
    return is_near && roster_.permits(seat) && !seat.is_failing() && !is_hopeless(seat, entry);
  });
}

Entry* Batch::next_line(Instant now, const Seat& seat) {
  // A line that crashes an engine takes the others there along. They are not tried beside it again.
  const bool has_retry = std::ranges::any_of(attempts_, [&](const auto& it) {
    return it.second.member == seat.name && window_.entries().at(it.second.line).is_suspect();
  });
  const bool samples = roster_.samples().needs_drawn_lines();
  const bool is_best = roster_.is_best(seat);
  // The lowest rank goes first: lines that few can take, then those of a sample, then the rest.
  const auto rank_of = [&](const Entry& entry) -> std::uint32_t {
    if (seat.is_failing()) { return entry.tries + (is_hopeless(seat, entry) ? 1 : 0); }
    if (entry.line.reach != Reach::OneMember || !entry.failed_at.empty()) { return 0; }
    if (!entry.is_drawn || !samples) { return 2; }
    return is_best ? 1 : 3;
  };
  // By Reach.
  const std::array may{may_answer(seat, Reach::OneMember), may_answer(seat, Reach::OwnModel),
                       may_answer(seat, Reach::AllMembers) && !rest_of_all_.holds(now),
                       may_answer(seat, Reach::Named)};
  if (std::ranges::count(may, true) == 0) { return nullptr; }
  Entry* next = nullptr;
  for (auto& [number, entry] : window_.entries()) {
    const bool is_ready = entry.waits() && may.at(static_cast<std::size_t>(entry.line.reach)) &&
                          now >= entry.not_before && !(entry.is_suspect() && has_retry);
    if (!is_ready || (next != nullptr && rank_of(entry) >= rank_of(*next))) { continue; }
    if (!is_hopeless(seat, entry) || !has_alternative(now, entry)) { next = &entry; }
  }
  return next;
}

/// An attempt that is overdue, or whose member's speed is not known, is expected to take as long
/// again.
double Batch::seconds_to_go(Instant now, AttemptId attempt) const {
  const std::string& member = attempts_.at(attempt).member;
  const std::optional<double> usual = roster_.find(member)->line_seconds;
  const std::optional<Duration> in_slot = workers_.time_in_slot(now, attempt);
  const double spent = to_seconds(in_slot.value_or(now - attempts_.at(attempt).sent_at));
  if (!usual) { return in_slot ? spent : 2 * spent; }
  if (!in_slot) { return *usual + std::max(*usual - spent, spent / 2); }
  return spent <= *usual ? *usual - spent : spent - *usual / 2;
}

/// At the end of the batch, returns the line that a slow member would keep for the longest time.
Entry* Batch::line_to_repeat(Instant now, const Seat& seat) {
  if (!window_.has_all() || seat.is_failing() || !may_answer(seat, Reach::OneMember)) {
    return nullptr;
  }
  const double turns = workers_.takes(now, seat.name, false) ? 1 : 2;
  double longest = kWorthRepeating * turns *
                   std::max(seat.line_seconds.value_or(kUnknownLineSeconds), kLineSecondsMin);
  Entry* slowest = nullptr;
  for (auto& [number, entry] : window_.entries()) {
    if (entry.attempts.empty() || entry.attempts.size() >= kAttemptsAtOnceMax ||
        entry.line.reach != Reach::OneMember || is_hopeless(seat, entry)) {
      continue;
    }
    double to_go = std::numeric_limits<double>::max();
    for (const AttemptId attempt : entry.attempts) {
      const bool is_here = attempts_.at(attempt).member == seat.name;
      to_go = std::min(to_go, is_here ? 0 : seconds_to_go(now, attempt));
    }
    if (to_go <= longest) { continue; }
    longest = to_go;
    slowest = &entry;
  }
  return slowest;
}

std::optional<Batch::Attempt> Batch::next_attempt(Instant now, const Seat& seat) {
  if (seat.is_present && seat.model.empty() && roster_.models() != Models::Any) {
    const auto any = std::ranges::find_if(window_.entries(), [&](const auto& it) {
      return it.second.line.reach != Reach::OwnModel && it.second.line.reach != Reach::Named &&
             std::ranges::count(seat.failed, it.first) == 0;
    });
    if (seat.is_probed || seat.open > 0 || any == window_.entries().end()) { return std::nullopt; }
    return Attempt{any->first, Purpose::Probe};
  }
  const Entry* entry = next_line(now, seat);
  // A spot check is of use only while there are lines left to give.
  const bool may_sample = seat.is_present && roster_.permits(seat) == (entry != nullptr);
  if (const auto reference = may_sample ? roster_.samples().take(seat.model) : std::nullopt) {
    return Attempt{.line = reference->line,
                   .purpose = Purpose::Sample,
                   .is_compared = true,
                   .reference = *reference};
  }
  if (entry == nullptr) { entry = line_to_repeat(now, seat); }
  if (entry == nullptr) { return std::nullopt; }
  return Attempt{.line = entry->line.number,
                 .is_compared = entry->line.reach == Reach::OneMember && roster_.is_best(seat) &&
                                roster_.samples().needs_answers()};
}

/// A member with other work would make the whole line give way. Only the first one is waited for.
std::vector<std::string> Batch::members_for_plan(const Seat& first) const {
  std::vector<std::string> names;
  for (const Seat& seat : roster_.seats()) {
    const bool is_free = seat.name == first.name || !seat.has_work;
    if (seat.is_present && is_free && roster_.permits(seat)) { names.push_back(seat.name); }
  }
  return names;
}

bool Batch::start_line(Instant now, const std::string& member, std::uint64_t turn, Orders& out) {
  if (ending_ || !writes_.failure().empty() || writes_.size() >= kWritesOpenMax) { return false; }
  Seat* const seat = roster_.find(member);
  if (seat == nullptr || seat->rest.holds(now)) { return false; }
  if (!seat->is_present && !seat->passes_on) { return false; }
  if (seat->is_failing() && seat->open > 0) { return false; }
  std::optional<Attempt> attempt = next_attempt(now, *seat);
  if (!attempt) { return false; }
  attempt->member = member;
  attempt->model = seat->model;
  attempt->best = roster_.best();
  attempt->sent_at = now;
  ++seat->open;
  seat->last_turn = turn;
  const AttemptId id = workers_.start(now, member, id_);
  Entry& entry = window_.entries().at(attempt->line);
  const bool is_result = attempt->purpose == Purpose::Result;
  if (is_result) { entry.attempts.push_back(id); }
  const Reach reach = is_result ? entry.line.reach : Reach::OneMember;
  out.emplace_back(
      StartLine{id, id_, attempt->line, reach,
                reach == Reach::AllMembers ? members_for_plan(*seat) : std::vector{member},
                attempt->is_compared});
  attempts_.emplace(id, *std::move(attempt));
  return true;
}

}  // namespace murmur::batch
