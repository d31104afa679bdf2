#include <algorithm>
#include <cstdint>
#include <functional>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "answers/helpers/candidates.h"
#include "answers/helpers/layer.h"
#include "answers/helpers/relay.h"
#include "answers/run/machine.h"
#include "answers/run/run_record.h"
#include "answers/strategies/trained_auto.h"
#include "answers/trust/panel.h"
#include "answers/trust/under_load.h"
#include "answers/tuning.h"
#include "answers/votes/final_answer.h"
#include "base/rng.h"
#include "base/say.h"

namespace murmur::moa {
namespace {

/// Chosen members write the answer themselves. A little time stays to deliver it.
constexpr Layer::Rules kNearlyAllTime{.parts = 19, .of = 20};

/// Says why a member answers alone. If another one knows more, that is what the user wonders about.
/// `members` are the candidates among those that are `able`.
Sentence why_alone(const RunView& run, const Member& chosen, const std::vector<Member>& able,
                   const std::vector<Member>& members) {
  if (run.cluster.own_model().is_needed) { return say("several_answers"); }
  if (able.size() == 1) { return say("no_other_node"); }
  const auto accuracy = [&](const Member& it) { return it.skills[kind_of(run)].proven(); };
  const Member& strongest = *std::ranges::max_element(able, {}, accuracy);
  if (!run.plan.formed && accuracy(strongest) > accuracy(chosen) + kTuning.choice.noticeably_more) {
    const bool fits = std::ranges::count(members, strongest.node, &Member::node) > 0;
    const bool is_slower = strongest.seconds > chosen.seconds;
    if (is_slower && strongest.busy) { return say("better_is_busy", strongest.name); }
    if (is_slower && fits) { return say("better_is_slower", strongest.name); }
    if (is_slower && run.plan.deadline) { return say("better_too_late", strongest.name); }
    if (!fits) { return say("better_context_small", strongest.name); }
  }
  return run.plan.formed ? say("best_for_forms", chosen.name)
                         : say("best_choice", chosen.name, say_kind(kind_of(run)));
}

/// Returns whether runs wait even if each asks one member. Models that were trained to join answers
/// know little alone, so they keep their plan until then.
bool is_crowded(const RunView& run) {
  const std::size_t runs = run.cluster.runs_at_once();
  const bool keeps_plan = run.plan.strategy.effort == Effort::Best || run.plan.wait_for_all;
  if (runs < 2 || keeps_plan) { return false; }
  const std::size_t members = run.cluster.members().size();
  return members > 1 && runs > members;
}

/// Says how the load has changed who answers; nothing if it has not. Requires a panel of one.
std::optional<Sentence> why_under_load(const LoadedPanel& panel,
                                       const std::vector<Member>& members) {
  const std::string& name = members[panel.members.front()].name;
  if (panel.is_smaller) { return say("alone_under_load", name); }
  if (panel.members.front() == panel.first_choice) { return std::nullopt; }
  return say("spread_under_load", name, members[panel.first_choice].name);
}

/// Returns how long a member that answers alone may show no sign of work. A client in a hurry gets
/// the answer of an idle member in time, even if the news that the first one is busy has not come.
Duration start_limit(const RunView& run, const Member& chosen, const std::vector<Member>& able,
                     const std::vector<Member>& members) {
  if (run.plan.wait_for_all) { return Duration::max(); }
  const Effort effort = run.plan.strategy.effort;
  Duration limit = worth_waiting(chosen, members, kind_of(run), effort);
  const bool has_substitute = std::ranges::any_of(able, [&](const Member& it) {
    return it.node != chosen.node && !it.busy && it.claim != Claim::Refuted;
  });
  if (!has_substitute) { return limit; }
  if (effort == Effort::Fast) { limit = std::min(limit, kTuning.waiting.fast_max); }
  if (run.plan.deadline) { limit = std::min(limit, *run.plan.deadline / 2); }
  return limit;
}

/// Returns the member that the run would ask first, if it is clearly the best and a layer might
/// close before it has written. Alone it has no such limit, and the client reads along.
std::optional<std::size_t> slow_leader(const RunView& run, const std::vector<Member>& members) {
  const Wanted kind = kind_of(run);
  const std::size_t first =
      choose_panel(members, kind, run.plan.fan_out, run.plan.strategy.effort, false).front();
  const Member& leader = members[first];
  const double writes_for = leader.seconds - leader.wait_seconds;
  const bool is_slow =
      leader.write_per_s > 0 && 2 * writes_for > to_seconds(run.plan.layer_deadline);
  const double bar = log_odds(leader.skills[kind].proven()) - kTuning.waiting.clearly_better;
  const auto is_behind = [&](const Member& it) {
    return it.node == leader.node || log_odds(it.skills[kind].proven()) < bar;
  };
  if (!is_slow || run.plan.wait_for_all || !std::ranges::all_of(members, is_behind)) {
    return std::nullopt;
  }
  return first;
}

/// Returns the members of a comparison whose votes are not worth having. All vote if the size of
/// any model is not known.
std::vector<NodeId> learners_among(const RunView& run, const std::vector<Member>& asked) {
  std::vector<NodeId> learners;
  if (std::ranges::count(asked, 0U, &Member::parameters) > 0) { return learners; }
  const std::vector<std::size_t> voters = choose_panel(
      for_choice(asked, run), kind_of(run), asked.size(), run.plan.strategy.effort, false);
  for (std::size_t i = 0; i < asked.size(); ++i) {
    if (std::ranges::count(voters, i) == 0) { learners.push_back(asked[i].node); }
  }
  return learners;
}

/// Returns whether more samples can settle a vote in which no two answers agree.
bool is_worth_asking_again(const RunView& run, const std::vector<TaskPtr>& voters) {
  const auto readable = std::ranges::count_if(voters, [&](const TaskPtr& voter) {
    return voter->outcome == ProposalOutcome::Done && final_answer(voter->text, run.asked);
  });
  const bool samples_differ = run.sampling.temperature != 0.0;
  return !run.obstacle() && run.plan.strategy.effort != Effort::Fast &&
         run.asked.wanted != Wanted::Anything && readable > 1 && samples_differ;
}

/// Returns the best voters, who answer once more. A model that is right more often than not repeats
/// its right answers, but rarely a slip.
std::vector<Member> best_voters(std::vector<Member> able, const std::vector<TaskPtr>& voters,
                                Wanted kind) {
  std::erase_if(able, [&](const Member& member) {
    return std::ranges::count(voters, member.node, &ProposalTrace::proposer) == 0;
  });
  std::ranges::stable_sort(able, std::greater(),
                           [&](const Member& member) { return member.skills[kind].proven(); });
  able.resize(std::min(able.size(), kTuning.choice.asked_again_max));
  return able;
}

/// Returns the proposals of the members that vote. If none of those has answered, all count.
std::vector<TaskPtr> proposals_that_count(const std::vector<TaskPtr>& proposals) {
  std::vector<TaskPtr> counted;
  std::ranges::copy_if(proposals, std::back_inserter(counted), &ProposalTrace::votes);
  return counted.empty() ? proposals : counted;
}

/// Returns the answer that has the most weight behind it. `asked` counts voters and learners.
Answer winner(const std::vector<TaskPtr>& voters, const std::optional<Verdict>& verdict,
              std::size_t asked, Wanted kind) {
  if (verdict && verdict->votes > 1) {
    return as_answer(*voters[verdict->winner], AnswerPath::Vote,
                     say("answers_agree", verdict->votes, voters.size()));
  }
  const auto strongest = std::ranges::max_element(voters, {}, &ProposalTrace::proven);
  const TaskState& chosen = verdict ? *voters[verdict->winner] : **strongest;
  Sentence reason = voters.size() > 1 ? say("answers_differ", chosen.node, say_kind(kind))
                    : asked > 1       ? say("others_asked_to_learn", chosen.node, say_kind(kind))
                                      : say("best_choice", chosen.node, say_kind(kind));
  return as_answer(chosen, AnswerPath::Strongest, std::move(reason));
}

/// Asks a panel that votes, or one member whose text the client watches. If that brings nothing, it
/// asks those that are left.
class Auto final : public Machine {
 public:
  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (event.kind == Event::Kind::Begun && run.cluster.own_model().aggregates) {
      is_crowded_ = is_crowded(run);
      if (!is_crowded_) { return orders.hand_over(vote_or_synthesise()); }
    }
    if (auto refusal = layers_ == 1 ? own_refusal(last_) : std::nullopt) {
      for (const TaskPtr& task : last_) { orders.cancel(task); }
      return orders.end(*std::move(refusal));
    }
    if ((panel_ && panel_->waits(run, event, orders)) || relay_.waits(run, orders)) { return; }
    const std::vector<TaskPtr> proposals = usable_of(asked_);
    if (proposals.empty()) { return try_others(run, orders); }
    if (panel_) { return count_votes(run, orders, proposals); }
    orders.end(ending_of(*relay_.writer(), AnswerPath::Strongest, why_alone_));
  }

 private:
  /// Returns the members that have not failed in this run.
  [[nodiscard]] std::vector<Member> able_members(const RunView& run, bool has_proposals) const {
    const bool only_own = run.failed_engines.is_suspect() && !has_proposals;
    std::vector<Member> able = run.cluster.members();
    std::erase_if(able, [&](const Member& member) {
      if (member.own ? own_text_ != nullptr : only_own) { return true; }
      return std::ranges::any_of(asked_, [&](const TaskPtr& proposal) {
        return proposal->proposer == member.node && !is_usable(*proposal);
      });
    });
    return able;
  }

  /// Takes the next step while there is no usable proposal.
  void try_others(const RunView& run, Orders& orders) {
    const bool own_was_last = own_text_ && own_text_ == relay_.writer() && !panel_;
    if (own_was_last && !may_replace_own_text(run)) { return end_with_own_text(orders); }
    const std::vector<Member> able = able_members(run, false);
    // If the own model was tried, the client hears why that failed.
    const bool nobody_is_left = (able.empty() || run.failed_engines.ends_all()) && !own_text_;
    if (layers_ > 0 && (nobody_is_left || !relay_.can_continue(run) || run.is_out_of_time())) {
      return orders.end(no_proposals(asked_, last_, run.is_out_of_time()));
    }
    if ((layers_ == 0 || !run.obstacle()) && ask_members(run, orders, able)) { return; }
    if (own_text_) { return end_with_own_text(orders); }
    if (relay_.is_begun(run)) {
      return end(orders, Failure{FailureKind::NoProposals, say("nobody_can_continue")});
    }
    ask_own_model(run, orders, say("no_other_node"));
  }

  [[nodiscard]] bool may_replace_own_text(const RunView& run) const {
    const bool is_final = own_text_->failure == FailureKind::BadRequest ||
                          own_text_->outcome == ProposalOutcome::Late;
    return is_useless(*own_text_) && !is_final && relay_.can_continue(run);
  }

  void end_with_own_text(Orders& orders) const {
    end(orders, ending_of(*own_text_, AnswerPath::Alone, why_own_));
  }

  void end(Orders& orders, Ending ending) const {
    auto* failure = std::get_if<Failure>(&ending);
    if (failure != nullptr && layers_ > 0) {
      failure->message = say("also_asked", failure->message, outcomes_of(asked_));
    }
    orders.end(std::move(ending));
  }

  /// Asks the members that are worth it. Returns false if there is none.
  bool ask_members(const RunView& run, Orders& orders, const std::vector<Member>& able) {
    const Wanted kind = kind_of(run);
    const Effort effort = run.plan.strategy.effort;
    const std::vector<Member> members = candidates_among(able, run);
    const double chance = Rng(run.draw_seed(layers_ + 1).value_or(run.id.value)).uniform01();
    const std::vector<Member> rated = for_choice(members, run);
    const bool checks = should_compare(rated, kind, chance);
    LoadedPanel chosen = choose_under_load(rated, {kind, run.plan.fan_out, effort, checks},
                                           run.plan.wait_for_all ? 1 : run.cluster.runs_at_once());
    chosen.is_smaller = chosen.is_smaller || is_crowded_;
    // The usual share of comparisons stays, so that the node goes on learning about a slow member.
    const bool keeps_panel = chosen.members.size() < 2 || chosen.is_smaller ||
                             effort == Effort::Best ||
                             (checks && chance < kTuning.learning.share_compared);
    const auto slow = keeps_panel ? std::nullopt : slow_leader(run, members);
    if (slow) { chosen.members = {*slow}; }
    std::vector<Member> panel;
    for (const std::size_t i : chosen.members) { panel.push_back(members[i]); }
    if (panel.empty()) { return false; }
    if (panel.size() > 1 && !relay_.is_begun(run)) {
      // To learn, it waits for all; but not if the client is in a hurry.
      const bool is_urgent = effort == Effort::Fast || run.plan.deadline;
      Layer::Rules rules = kNearlyAllTime;
      rules.decides_early = !run.plan.wait_for_all && (!checks || is_urgent);
      ask_panel(run, orders, panel, checks ? learners_among(run, panel) : std::vector<NodeId>(),
                rules);
      return true;
    }
    const Member& first = panel.front();
    const TaskPtr before = asked_.empty() ? own_text_ : asked_.front();
    Sentence reason = before ? say("gave_no_answer", before->node)
                      : slow ? say("too_slow_to_compare", first.name)
                             : why_under_load(chosen, members)
                                   .value_or(why_alone(run, first, able, members));
    if (first.own && !relay_.is_begun(run)) {
      ask_own_model(run, orders, std::move(reason));
    } else {
      why_alone_ = std::move(reason);
      ask_one(run, orders, first, start_limit(run, first, able, members));
    }
    return true;
  }

  /// This node's model answers as if it was alone.
  void ask_own_model(const RunView& run, Orders& orders, Sentence reason) {
    panel_.reset();
    why_own_ = std::move(reason);
    own_text_ = relay_.start(run, orders,
                             {.prompt = {run.conversation},
                              .sampling = run.sampling,
                              .member = run.cluster.own(),
                              .purpose = Purpose::Alone});
  }

  void ask_one(const RunView& run, Orders& orders, const Member& member, Duration starts_within) {
    panel_.reset();
    ++layers_;
    Task task{.prompt = {run.conversation},
              .sampling = run.sampling,
              .member = member,
              .due = run.now + share_of_time(run, kNearlyAllTime.parts, kNearlyAllTime.of),
              .layer = layers_,
              .teaches = layers_ == 1};
    last_ = {relay_.start(run, orders, std::move(task), starts_within)};
    asked_.push_back(last_.front());
  }

  void ask_panel(const RunView& run, Orders& orders, const std::vector<Member>& panel,
                 const std::vector<NodeId>& learners, Layer::Rules rules) {
    ++layers_;
    std::vector<Task> tasks;
    tasks.reserve(panel.size());
    for (const Member& member : panel) {
      tasks.push_back({.prompt = {run.conversation},
                       .sampling = run.sampling_for(layers_, tasks.size()),
                       .member = member,
                       .layer = layers_,
                       .votes = std::ranges::count(learners, member.node) == 0,
                       .teaches = layers_ == 1});
    }
    last_ = panel_.emplace(run, orders, std::move(tasks), rules).tasks();
    asked_.insert(asked_.end(), last_.begin(), last_.end());
  }

  /// Answers, or asks again if no two agree.
  void count_votes(const RunView& run, Orders& orders, const std::vector<TaskPtr>& proposals) {
    const std::vector<TaskPtr> voters = proposals_that_count(proposals);
    const std::optional<Verdict> verdict = verdict_of(voters, run.asked);
    const bool differ = voters.size() > 1 && (!verdict || verdict->votes < 2);
    if (differ && !std::exchange(asked_again_, true) && is_worth_asking_again(run, voters)) {
      const std::vector<Member> best =
          best_voters(able_members(run, true), voters, run.asked.wanted);
      Layer::Rules rules = kNearlyAllTime;
      rules.has_fallback = true;
      if (!best.empty()) { return ask_panel(run, orders, best, {}, rules); }
    }
    orders.end(winner(voters, verdict, proposals.size(), run.asked.wanted));
  }

  std::uint32_t layers_ = 0;
  std::vector<TaskPtr> asked_;  // the proposals of all layers
  std::vector<TaskPtr> last_;   // those of the newest
  std::optional<Layer> panel_;  // empty while one member writes
  bool asked_again_ = false;
  bool is_crowded_ = false;  // the own model would have joined proposals, but for the load
  Relay relay_;
  Sentence why_alone_;
  TaskPtr own_text_;  // the own model's try to answer alone
  Sentence why_own_;
};

Needs needs_of_auto(const Plan& plan, std::size_t peers) {
  Needs needs = needs_of_layers(plan, peers);
  if (plan.fan_out > 0 && peers > 0) { needs.texts += kTuning.choice.asked_again_max; }
  return needs;
}

}  // namespace

/// Whichever node is asked, the answer is the best member's or better: the members that are worth
/// it are asked, and vote with the weight that their reliability deserves. Text that can't be
/// compared is the strongest member's. Only a model that was trained to aggregate writes a
/// synthesis.
constinit const Strategy Strategy::kAuto{.name = "auto",
                                         .summary = "ask the members that know best",
                                         .make = make_machine<Auto>,
                                         .needs = needs_of_auto,
                                         .chooses_members = true};
constinit const Strategy Strategy::kFast{.name = "fast",
                                         .summary = "as auto, but a quick answer counts more",
                                         .make = make_machine<Auto>,
                                         .needs = needs_of_auto,
                                         .chooses_members = true,
                                         .effort = Effort::Fast};
constinit const Strategy Strategy::kBest{.name = "best",
                                         .summary = "as auto, but only a good answer counts",
                                         .make = make_machine<Auto>,
                                         .needs = needs_of_auto,
                                         .chooses_members = true,
                                         .effort = Effort::Best};

}  // namespace murmur::moa
