// Batch: which line a member gets.
#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include "node/batch/batch.h"

namespace murmur::batch {
namespace {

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
                       may_answer(seat, Reach::AllMembers) && !rest_of_all_.holds(now)};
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
  if (seat.model.empty() && roster_.models() != Models::Any) {
    const auto any = std::ranges::find_if(window_.entries(), [&](const auto& it) {
      return it.second.line.reach != Reach::OwnModel &&
             std::ranges::count(seat.failed, it.first) == 0;
    });
    if (seat.is_probed || seat.open > 0 || any == window_.entries().end()) { return std::nullopt; }
    return Attempt{any->first, Purpose::Probe};
  }
  const Entry* entry = next_line(now, seat);
  // A spot check is of use only while there are lines left to give.
  const bool may_sample = roster_.permits(seat) == (entry != nullptr);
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
  if (seat == nullptr || !seat->is_present || seat->rest.holds(now)) { return false; }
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
