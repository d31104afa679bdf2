#include "answers/helpers/poll.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <string>
#include <string_view>

#include "answers/helpers/candidates.h"
#include "answers/prompt/token_estimate.h"
#include "answers/tuning.h"
#include "answers/votes/final_answer.h"

namespace murmur::moa {
namespace {

bool is_reasoning(const TaskState& text) {
  return prompt::estimated_tokens(text.text) >= kTuning.poll.reasoning_tokens;
}

/// Returns whether further texts of a model can settle this run's question. A fact is known or not.
bool samples_help(const RunView& run) {
  const Wanted kind = kind_of(run);
  return (kind == Wanted::Number || kind == Wanted::Option) && run.sampling.temperature != 0.0 &&
         run.plan.strategy.effort != Effort::Fast && run.plan.fan_out > 0 && !run.plan.background;
}

bool wants_best(const RunView& run) { return run.plan.strategy.effort == Effort::Best; }

/// Returns the time that a round gets at least, so that `best` votes on slow devices too. It is
/// zero if the client or the node's owner has set a limit.
Duration patience_with(const RunView& run, const Member& best) {
  const bool has_limit = run.plan.deadline || run.plan.layer_deadline != Plan().layer_deadline;
  if (!wants_best(run) || has_limit) { return {}; }
  return from_seconds(kTuning.poll.round_texts * (best.seconds - best.wait_seconds));
}

bool fits_round(const RunView& run, double seconds, Duration patience) {
  return 2 * seconds <= to_seconds(std::max(patience, share_of_time(run, 1, 1)));
}

std::size_t seats_of(const std::vector<Member>& seats, NodeId member) {
  return static_cast<std::size_t>(std::ranges::count(seats, member, &Member::node));
}

/// Returns the other nodes that have seats.
std::set<NodeId> seated_peers(const std::vector<Member>& seats) {
  std::set<NodeId> peers;
  for (const Member& seat : seats) {
    if (!seat.own) { peers.insert(seat.node); }
  }
  return peers;
}

bool is_good_enough(const Member& member, const std::vector<Member>& seats, Wanted kind) {
  const Member& best = seats.front();
  if (member.claim == Claim::Refuted) { return false; }
  if (member.model == best.model) { return true; }
  const Skill& skill = member.skills[kind];
  const double behind = log_odds(best.skills[kind].expected()) - log_odds(skill.expected());
  // A weaker model must not outvote the best one by the mere number of its slots.
  const bool has_fewer = std::ranges::count(seats, member.model, &Member::model) <
                         std::ranges::count(seats, best.model, &Member::model);
  return skill.exam.answers > 0 && behind <= kTuning.poll.good_enough && has_fewer;
}

/// Returns whether a member can draw one more text, and have all of its own done in time.
bool has_free_seat(const RunView& run, const Member& member, const std::vector<Member>& seats) {
  const std::size_t taken = seats_of(seats, member.node);
  if (taken == 0 && !member.own && seated_peers(seats).size() >= run.plan.fan_out) { return false; }
  if (member.busy || taken + member.jobs >= member.slots) { return false; }
  const double seconds =
      member.seconds * (1 + (kTuning.scheduling.batch_cost * static_cast<double>(taken)));
  if (wants_best(run)) {
    return fits_round(run, seconds, taken == 0 ? patience_with(run, seats.front()) : Duration());
  }
  // The run has reserved only one job at its own node.
  const bool may_have_several = !member.own && member.node != seats.front().node;
  return member.jobs == 0 && (taken == 0 || may_have_several) &&
         seconds <= kTuning.waiting.speed_margin * seats.front().seconds;
}

/// Returns whether it proves something that texts agree with `winner`: they are reasonings that
/// differ, and not all of one device if there are several.
bool is_evidence(const std::vector<TaskPtr>& texts, const TaskPtr& winner, const Asked& asked) {
  // Wrong reasonings rarely meet in one number, but often in one of a few options.
  if (asked.wanted != Wanted::Number) { return false; }
  std::set<NodeId> devices;
  std::set<NodeId> agreeing;
  std::set<std::string_view> paths;
  for (const TaskPtr& text : texts) {
    if (!is_reasoning(*text)) { return false; }
    devices.insert(text->proposer);
    const std::optional<Verdict> both = verdict_of(std::array{winner, text}, asked);
    if (!both || both->votes < 2) { continue; }
    agreeing.insert(text->proposer);
    paths.insert(text->text);
  }
  return paths.size() > 1 && (devices.size() == 1 || agreeing.size() > 1);
}

}  // namespace

Poll::Order with_more_seats(const RunView& run, const std::vector<Member>& panel,
                            const std::vector<Member>& members) {
  if (!samples_help(run) || (!wants_best(run) && run.cluster.runs_at_once() > 1)) {
    return {panel};
  }
  const std::size_t most =
      wants_best(run) ? kTuning.poll.ballots_best : panel.size() + kTuning.poll.ballots_again;
  std::vector<Member> seats = panel;
  // One seat for each member in turn, because the texts of a device slow each other down.
  for (std::size_t turn = 1; turn <= most; ++turn) {
    for (const Member& member : members) {
      if (seats.size() < most && seats_of(seats, member.node) < turn &&
          is_good_enough(member, seats, kind_of(run)) && has_free_seat(run, member, seats)) {
        seats.push_back(member);
      }
    }
  }
  // Two texts can outvote nobody, and `auto` has no time for further rounds.
  return {seats.size() > 2 || wants_best(run) ? seats : panel};
}

bool has_time_for_rounds(const RunView& run, const Member& member) {
  return wants_best(run) && samples_help(run) &&
         fits_round(run, member.seconds, patience_with(run, member));
}

const std::vector<TaskPtr>& Poll::open(const RunView& run, Orders& orders, std::uint32_t layer) {
  const bool is_first = !round_;
  std::vector<Task> tasks;
  std::set<std::string> models;
  for (const TaskPtr& text : order_.earlier) { models.insert(text->model_key); }
  std::set<NodeId> members;
  for (Member& member : is_first ? order_.seats : seats_left(run)) {
    Task task{.prompt = {run.conversation},
              .sampling = run.sampling_for(layer, tasks.size()),
              .layer = layer,
              .votes = std::ranges::count(order_.learners, member.node) == 0,
              .teaches = layer == 1 && members.insert(member.node).second};
    if (is_first && models.insert(member.model).second) {
      task.sampling = run.likeliest(std::move(task.sampling));
    }
    task.member = std::move(member);
    tasks.push_back(std::move(task));
  }
  for (Task& task : tasks) {
    task.sampling.siblings =
        static_cast<std::uint32_t>(std::ranges::count_if(tasks, [&](const Task& other) {
          return other.member->node == task.member->node &&
                 other.sampling.temperature == task.sampling.temperature;
        }));
  }
  Layer::Rules rules = kNearlyAllTime;
  rules.has_fallback = !is_first;
  rules.at_least = patience_with(run, order_.seats.front());
  const std::vector<TaskPtr>& started =
      round_.emplace(run, orders, std::move(tasks), rules).tasks();
  tasks_.insert(tasks_.end(), started.begin(), started.end());
  return started;
}

bool Poll::waits(const RunView& run, const Event& event, Orders& orders) {
  if (event.kind == Event::Kind::Ended && order_.decides_early && is_settled(run)) {
    round_->close(orders, CancelReason::Needless);
  }
  return round_->waits(run, event, orders);
}

const TaskState& Poll::first_of(NodeId member) const {
  const auto own = std::span(tasks_).subspan(order_.earlier.size());
  const auto found = std::ranges::find(own, member, &ProposalTrace::proposer);
  return found != own.end() ? **found
                            : **std::ranges::find(tasks_, member, &ProposalTrace::proposer);
}

/// Returns false once the member's first text shows that it answers this question in a few words.
bool Poll::may_reason(NodeId member) const {
  const TaskState& first = first_of(member);
  return first.outcome != ProposalOutcome::Done || is_reasoning(first);
}

/// Returns the usable texts that count. If no voter has one, those of the learners do.
std::vector<TaskPtr> Poll::ballots() const {
  std::vector<TaskPtr> usable = usable_of(tasks_);
  if (std::ranges::any_of(usable, &ProposalTrace::votes)) {
    std::erase_if(usable, [](const TaskPtr& text) { return !text->votes; });
  }
  std::vector<TaskPtr> counted;
  std::ranges::copy_if(usable, std::back_inserter(counted), [&](const TaskPtr& text) {
    return text.get() == &first_of(text->proposer) || is_reasoning(*text);
  });
  if (!counted.empty() || std::ranges::any_of(tasks_, &TaskState::is_open)) { return counted; }
  return usable;
}

/// Returns the seats of the next round, if there were one.
std::vector<Member> Poll::seats_left(const RunView& run) const {
  std::vector<Member> seats = order_.seats;
  std::erase_if(seats, [&](const Member& member) {
    const NodeId node = member.node;
    return has_failed_in(tasks_, node) || !first_of(node).votes || !may_reason(node);
  });
  const std::size_t most = wants_best(run)
                               ? kTuning.poll.ballots_best
                               : seated_peers(order_.seats).size() + 1 + kTuning.poll.ballots_again;
  std::size_t left = most - std::min(most, tasks_.size());
  if (!wants_best(run)) { left = std::min(left, kTuning.poll.ballots_again); }
  seats.resize(samples_help(run) && !run.obstacle() ? std::min(seats.size(), left) : 0);
  return seats;
}

bool Poll::is_settled(const RunView& run) const {
  const std::optional<Verdict> verdict = verdict_of(ballots(), run.asked);
  if (!verdict) { return false; }
  if (result(run.asked).vote.sureness == Sureness::Sure) { return true; }
  double missing = 0;
  std::set<std::string_view> models;
  for (const TaskPtr& task : tasks_) {
    const bool may_count = task.get() == &first_of(task->proposer) || may_reason(task->proposer);
    if (!task->is_open() || !may_count) { continue; }
    const bool is_new = models.insert(task->model_key).second;
    missing += vote_weight(task->proven, run.asked.wanted) *
               (is_new ? 1 : kTuning.learning.same_model_weight);
  }
  // `best` waits for the texts of a round that may make a further one needless.
  const bool may_go_on = wants_best(run) && !seats_left(run).empty();
  return verdict->lead > missing && !may_go_on;
}

bool Poll::needs_round(const RunView& run) const {
  const auto readable = std::ranges::count_if(ballots(), [&](const TaskPtr& text) {
    return text->outcome == ProposalOutcome::Done && final_answer(text->text, run.asked);
  });
  if (readable == 0 || seats_left(run).empty()) { return false; }
  const auto [winner, vote] = result(run.asked);
  if (!wants_best(run)) { return readable > 1 && vote.agree < 2; }
  const std::size_t left =
      kTuning.poll.ballots_best - std::min(kTuning.poll.ballots_best, tasks_.size());
  const bool can_change = 2 * vote.agree <= vote.answers + left;
  const bool is_enough = 2 * vote.agree >= vote.answers + kTuning.poll.stop_lead &&
                         is_evidence(ballots(), winner, run.asked);
  return can_change && !is_enough;
}

Poll::Outcome Poll::result(const Asked& asked) const {
  const std::vector<TaskPtr> texts = ballots();
  const std::optional<Verdict> verdict = verdict_of(texts, asked);
  if (!verdict) {  // all were cut
    return {*std::ranges::max_element(texts, {}, &ProposalTrace::proven), {1, texts.size()}};
  }
  VoteCount vote{verdict->votes, texts.size()};
  if (vote.agree > 1 && 2 * vote.agree > vote.answers) { vote.sureness = Sureness::Likely; }
  const bool has_lead = 2 * vote.agree >= vote.answers + kTuning.poll.sure_lead;
  // The first texts must be heard, or a quick device would decide alone.
  const bool lacks_voter = std::ranges::any_of(tasks_, [&](const TaskPtr& task) {
    return task->votes && task->is_open() && task.get() == &first_of(task->proposer);
  });
  if (has_lead && !lacks_voter && is_evidence(texts, texts[verdict->winner], asked)) {
    vote.sureness = Sureness::Sure;
  }
  return {texts[verdict->winner], vote};
}

}  // namespace murmur::moa
