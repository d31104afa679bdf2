#include "answers/run/scheduler.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "answers/prompt/token_estimate.h"
#include "answers/tuning.h"
#include "base/hash.h"
#include "base/result.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kMarkedBytes = 256;
/// No task takes less, whatever speed a member claims.
constexpr double kTaskSecondsMin = 1e-3;

void add_marks(std::string_view text, TraceHash& hash, std::vector<std::uint64_t>& marks) {
  for (std::size_t at = 0; at < text.size(); at += kMarkedBytes) {
    hash.add(text.substr(at, kMarkedBytes));
    marks.push_back(hash.value());
  }
}

}  // namespace

Workload::Workload(const Task& task)
    : prompt_tokens(prompt::estimated_tokens(*task.prompt.conversation)),
      tokens_max(task.sampling.max_tokens.value_or(kTuning.texts.proposal_tokens)),
      cached_on(task.cached_on),
      mostly_reads(!task.reads.empty()) {
  TraceHash hash;
  for (const prompt::Message& message : *task.prompt.conversation) {
    add_marks(message.content, hash, marks);
  }
  if (!task.prompt.proposals) { return; }
  for (const std::string& proposal : *task.prompt.proposals) {
    prompt_tokens += prompt::estimated_tokens(proposal);
    add_marks(proposal, hash, marks);
  }
}

Pace::Estimate Pace::estimate(const Workload& work, const Member& member, std::size_t batch) const {
  const Tuning::Scheduling& tuning = kTuning.scheduling;
  const double writes = member.write_per_s > 0 ? member.write_per_s : tuning.unknown_write_per_s;
  const double reads = member.read_per_s > 0 ? member.read_per_s : writes * tuning.read_over_write;
  std::ptrdiff_t cached = 0;
  if (const auto known = members_.find(member.node); known != members_.end()) {
    for (const std::vector<std::uint64_t>& marks : known->second.cached) {
      cached = std::max(cached, std::ranges::mismatch(marks, work.marks).in1 - marks.begin());
    }
  }
  double cached_share =
      work.marks.empty() ? 0 : static_cast<double>(cached) / static_cast<double>(work.marks.size());
  if (work.cached_on == member.node) { cached_share = std::max(cached_share, tuning.cached_share); }
  const double turns = work.mostly_reads ? static_cast<double>(batch + 1) : 1;
  const auto tokens = static_cast<double>(work.prompt_tokens);
  const double to_read = prompt::reading_work(tokens) - prompt::reading_work(tokens * cached_share);
  return {member.node, turns * to_read / reads,
          (1 + tuning.batch_cost * static_cast<double>(batch)) / writes, work.tokens_max};
}

double Pace::seconds(const Estimate& estimate) const {
  const double usual =
      texts_ > 0 ? tokens_ / texts_ : static_cast<double>(kTuning.texts.usual_tokens);
  const double tokens = std::min(usual, static_cast<double>(estimate.tokens_max));
  const auto known = members_.find(estimate.node);
  const double factor =
      known == members_.end() ? usual_factor_ : known->second.factor.value_or(usual_factor_);
  return std::max(kTaskSecondsMin,
                  factor * (estimate.read_seconds + tokens * estimate.seconds_per_token));
}

void Pace::began(const Workload& work, const Member& member) {
  auto& cached = members_[member.node].cached;
  if (std::ranges::find(cached, work.marks) != cached.end()) { return; }
  cached.push_back(work.marks);
  if (cached.size() > member.slots) { cached.pop_front(); }
}

void Pace::completed(const Estimate& estimate, std::size_t tokens, Duration took) {
  const auto written = static_cast<double>(std::clamp<std::size_t>(tokens, 1, kProposalBytesMax));
  tokens_ += written;
  texts_ += 1;
  const double expected = estimate.read_seconds + written * estimate.seconds_per_token;
  const double seen = std::max(to_seconds(took), kTaskSecondsMin) / expected;
  std::optional<double>& factor = members_[estimate.node].factor;
  factor = factor ? *factor + kTuning.scheduling.pace_weight * (seen - *factor) : seen;
  // The factor may come from one member's false claim, which says little about the others.
  usual_factor_ = std::min(*factor, kTuning.scheduling.inherited_pace_max);
}

namespace {

/// Returns whether the attempt failed for what it asked, so that its member is not to blame.
bool failed_for_its_prompt(const TaskState& attempt) {
  return attempt.outcome == ProposalOutcome::Empty || attempt.failure == FailureKind::BadRequest ||
         attempt.failure == FailureKind::ContextExceeded;
}

bool has_free_slot(const std::vector<std::vector<double>>& members) {
  return std::ranges::any_of(members,
                             [](const auto& slots) { return std::ranges::min(slots) <= 0; });
}

}  // namespace

void Scheduler::add(TaskId id, const Task& task) {
  MURMUR_ASSERT(entries_.size() < kTuning.scheduling.window);
  entries_.emplace(id, Entry{Workload(task), task.model, task.among});
  waiting_.insert(task.purpose == Purpose::Join ? waiting_.begin() : waiting_.end(), id);
  next_decision_ = Instant();
}

void Scheduler::remove(TaskId id) {
  const auto found = entries_.find(id);
  if (found == entries_.end()) { return; }
  for (const Running& running : found->second.running) { --usage_[running.node].running; }
  if (found->second.running.empty()) { std::erase(waiting_, id); }
  entries_.erase(found);
  next_decision_ = entries_.empty() ? Instant::never() : Instant();
}

void Scheduler::rest(NodeId node, Duration at_least, Instant now) {
  const Tuning::Scheduling& tuning = kTuning.scheduling;
  Usage& usage = usage_[node];
  if (usage.rests_until > now) { return; }  // the other tasks of a batch fail with the first
  usage.rest = std::clamp(std::max(2 * usage.rest, at_least), tuning.rest_min, tuning.rest_max);
  usage.rests_until = now + usage.rest;
}

bool Scheduler::attempt_ended(const TaskState& attempt, Instant now) {
  const NodeId node = attempt.proposer;
  Entry& entry = entries_.at(attempt.id);
  const auto running = std::ranges::find(entry.running, node, &Running::node);
  MURMUR_ASSERT(running != entry.running.end());
  if (is_usable(attempt)) {
    const std::size_t reported = attempt.usage.completion_tokens;
    pace_.completed(running->estimate,
                    reported > 0 ? reported : prompt::estimated_tokens(attempt.text),
                    now - running->since);
    usage_[node].rest = {};
    remove(attempt.id);
    return true;
  }
  entry.running.erase(running);
  --usage_[node].running;
  if (!failed_for_its_prompt(attempt)) {
    rest(node, attempt.error ? attempt.error->retry_after : Duration{0}, now);
  }
  if (attempt.failure == FailureKind::QueueFull) {
    ++entry.refusals;
  } else {
    entry.failed_on.push_back(node);
  }
  if (has_ended_engine(attempt)) {
    if (deadly_.size() == kTuning.scheduling.window) { deadly_.erase(deadly_.begin()); }
    deadly_[entry.work.key()].insert(node);
  }
  next_decision_ = Instant();
  if (!entry.running.empty()) { return false; }
  const bool is_over = entry.failed_on.size() >= kTuning.scheduling.failures_max ||
                       entry.refusals >= kTuning.scheduling.refusals_max || is_deadly(entry);
  if (is_over) {
    remove(attempt.id);
  } else {
    waiting_.insert(waiting_.begin(), attempt.id);
  }
  return is_over;
}

/// A prompt that has ended two engines may be the cause. No task with it may visit the others.
bool Scheduler::is_deadly(const Entry& entry) const {
  const auto ended = deadly_.find(entry.work.key());
  return ended != deadly_.end() && ended->second.size() > 1;
}

/// Returns which members may get a task. If it fits the context of none, their engines decide.
std::vector<bool> Scheduler::able_for(const Entry& entry, std::span<const Member> members) const {
  if (is_deadly(entry)) { return std::vector<bool>(members.size()); }
  const std::size_t tokens =
      entry.work.prompt_tokens + std::min(entry.work.tokens_max, kTuning.texts.usual_tokens);
  std::vector<bool> able(members.size());
  std::vector<bool> fits(members.size());
  for (std::size_t i = 0; i < members.size(); ++i) {
    const Member& member = members[i];
    able[i] = (entry.model.empty() || member.model == entry.model) &&
              (!entry.among || std::ranges::count(*entry.among, member.node) > 0) &&
              std::ranges::count(entry.failed_on, member.node) == 0;
    fits[i] = able[i] && (member.context_tokens == 0 || member.context_tokens >= tokens);
  }
  return std::find(fits.begin(), fits.end(), true) == fits.end() ? able : fits;
}

/// An attempt that is overdue will probably go on for as long again as it is overdue.
double Scheduler::seconds_left(const Running& running, Instant now) const {
  constexpr double kMoment = 1e-6;
  const double left = pace_.seconds(running.estimate) - to_seconds(now - running.since);
  return std::max({left, -left, kMoment});
}

std::vector<Scheduler::Slots> Scheduler::slots_of(std::span<const Member> members, Instant now) {
  std::map<NodeId, Slots> taken;
  for (const auto& [id, entry] : entries_) {
    for (const Running& it : entry.running) { taken[it.node].push_back(seconds_left(it, now)); }
  }
  std::vector<Slots> all;
  for (const Member& member : members) {
    Slots& slots = all.emplace_back(std::move(taken[member.node]));
    const std::size_t ours =
        member.slots > member.other_jobs ? member.slots - member.other_jobs : 1;
    slots.resize(std::max(slots.size(), std::min(ours, kTuning.scheduling.window)), 0);
    const auto usage = usage_.find(member.node);
    if (usage == usage_.end() || usage->second.rests_until <= now) { continue; }
    decide_again_by(usage->second.rests_until);
    const double rest = to_seconds(usage->second.rests_until - now);
    for (double& slot : slots) { slot = std::max(slot, rest); }
  }
  return all;
}

/// Returns the member that would finish the task first.
std::optional<Scheduler::Choice> Scheduler::choose(const Entry& entry,
                                                   std::span<const Member> members,
                                                   const std::vector<Slots>& slots) {
  const std::vector<bool> able = able_for(entry, members);
  std::optional<Choice> best;
  double least = 0;
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (!able[i]) { continue; }
    const Member& member = members[i];
    const auto taken = std::ranges::count_if(slots[i], [](double slot) { return slot > 0; });
    const std::size_t batch = std::min(static_cast<std::size_t>(taken), slots[i].size() - 1);
    // Once a member has a task, the queue that it reports may be this run's own.
    const double queued = pace_.knows(member.node) ? 0 : member.wait_seconds;
    const double starts_in = std::ranges::min(slots[i]);
    const Pace::Estimate estimate = pace_.estimate(entry.work, member, batch);
    const double ends_in = starts_in + queued + pace_.seconds(estimate);
    // Reading again what another member has cached also delays the tasks that are cached here.
    const bool reads_again = entry.work.cached_on && entry.work.cached_on != member.node;
    const double waste = reads_again ? pace_.seconds({member.node, estimate.read_seconds}) : 0;
    const double cost = ends_in + kTuning.scheduling.reading_again_cost * waste;
    if (best && cost >= least) { continue; }
    best = Choice{i, starts_in, ends_in};
    least = cost;
  }
  return best;
}

/// Returns whether a task ends because no member is left. One that has not failed yet waits a
/// while.
bool Scheduler::gives_up(Entry& entry, Instant now) {
  entry.homeless_since = entry.homeless_since.value_or(now);
  if (!entry.failed_on.empty() || is_deadly(entry) ||
      now >= *entry.homeless_since + kTuning.scheduling.absence_max) {
    return true;
  }
  decide_again_by(now + kTuning.scheduling.rest_min);
  return false;
}

void Scheduler::place(TaskId id, std::span<const Member> members, std::size_t member, Instant now,
                      Decision& decision) {
  Entry& entry = entries_.at(id);
  const Member& chosen = members[member];
  const std::size_t batch = usage_[chosen.node].running++;
  entry.running.push_back({chosen.node, now, pace_.estimate(entry.work, chosen, batch)});
  pace_.began(entry.work, chosen);
  decision.placed.push_back({id, member, 1});
}

void Scheduler::place_waiting(std::span<const Member> members, Instant now, Decision& decision) {
  std::vector<Slots> slots = slots_of(members, now);
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    Entry& entry = entries_.at(*next);
    // Tasks that have failed stand first, and may have to end although no slot is free.
    if (entry.failed_on.empty() && !slots.empty() && !has_free_slot(slots)) { return; }
    const std::optional<Choice> choice = choose(entry, members, slots);
    if (!choice && gives_up(entry, now)) {
      decision.unplaceable.push_back(*next);
      entries_.erase(*next);
      next = waiting_.erase(next);
      continue;
    }
    if (choice) {
      *std::ranges::min_element(slots[choice->member]) = choice->ends_in;
      entry.homeless_since.reset();
    }
    if (choice && choice->starts_in <= 0) {
      place(*next, members, choice->member, now, decision);
      next = waiting_.erase(next);
      continue;
    }
    // A slot stays free for a better one. That is reconsidered if the better one is late.
    if (choice) { decide_again_by(now + from_seconds(choice->ends_in)); }
    ++next;
  }
}

void Scheduler::repeat_stragglers(std::span<const Member> members, Instant now,
                                  Decision& decision) {
  for (std::size_t i = 0; i < members.size(); ++i) {
    const Member& member = members[i];
    const Usage& usage = usage_[member.node];
    if (usage.running > 0 || usage.rests_until > now) { continue; }
    if (member.other_jobs > 0) {  // this run does not hear when they end
      decide_again_by(now + kTuning.scheduling.rest_min);
      continue;
    }
    std::optional<TaskId> slowest;
    double most_left = 0;
    for (const auto& [id, entry] : entries_) {
      if (entry.running.size() != 1 || entry.was_repeated || !able_for(entry, members)[i]) {
        continue;
      }
      const Running& running = entry.running.front();
      const double left = seconds_left(running, now);
      const double worth = kTuning.scheduling.repeat_if_slower *
                           pace_.seconds(pace_.estimate(entry.work, member, 0));
      if (left < worth) {
        const double overdue_enough = pace_.seconds(running.estimate) + worth;
        decide_again_by(std::max(running.since + from_seconds(overdue_enough), now) + 1ms);
      } else if (left > most_left) {
        slowest = id;
        most_left = left;
      }
    }
    if (!slowest) { continue; }
    entries_.at(*slowest).was_repeated = true;
    place(*slowest, members, i, now, decision);
  }
}

/// Exchanges the members of equal tasks, so that each member gets a run of them. Their seeds are
/// consecutive, and an engine can share a prompt only among such siblings.
void Scheduler::keep_neighbours_together(std::vector<Placement>& placed) {
  const auto can_swap = [](const Entry& a, const Entry& b) {
    return a.work.marks == b.work.marks && a.work.tokens_max == b.work.tokens_max &&
           a.model == b.model && a.among == b.among && a.failed_on == b.failed_on;
  };
  for (std::size_t i = 1; i < placed.size(); ++i) {
    Entry& entry = entries_.at(placed[i].task);
    for (std::size_t j = i; j < placed.size(); ++j) {
      Entry& other = entries_.at(placed[j].task);
      if (placed[j].member != placed[i - 1].member || !can_swap(entry, other)) { continue; }
      std::swap(placed[i].member, placed[j].member);
      std::swap(entry.running, other.running);
      break;
    }
  }
}

void Scheduler::decide_again_by(Instant at) { next_decision_ = std::min(next_decision_, at); }

Scheduler::Decision Scheduler::decide(std::span<const Member> members, Instant now) {
  Decision decision;
  next_decision_ = Instant::never();
  place_waiting(members, now, decision);
  keep_neighbours_together(decision.placed);
  if (repeats_ && waiting_.empty()) { repeat_stragglers(members, now, decision); }
  for (Placement& placed : decision.placed) {
    const std::vector<std::uint64_t>& marks = entries_.at(placed.task).work.marks;
    placed.siblings = static_cast<std::uint32_t>(
        std::ranges::count_if(decision.placed, [&](const Placement& other) {
          return other.member == placed.member && entries_.at(other.task).work.marks == marks;
        }));
  }
  if (entries_.empty()) { next_decision_ = Instant::never(); }
  MURMUR_ASSERT(next_decision_ > now);
  return decision;
}

}  // namespace murmur::moa
