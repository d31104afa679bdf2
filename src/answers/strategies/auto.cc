#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "answers/helpers/candidates.h"
#include "answers/helpers/layer.h"
#include "answers/helpers/poll.h"
#include "answers/helpers/relay.h"
#include "answers/helpers/second_opinion.h"
#include "answers/run/machine.h"
#include "answers/strategies/trained_auto.h"
#include "answers/trust/panel.h"
#include "answers/trust/under_load.h"
#include "answers/tuning.h"
#include "base/rng.h"
#include "base/say.h"

namespace murmur::moa {
namespace {

/// Says why `chosen` is preferred to `others`. It is called the best only on evidence.
Sentence why_chosen(const RunView& run, const Member& chosen, std::vector<Member> others) {
  const Wanted kind = kind_of(run);
  std::erase_if(others, [&](const Member& it) { return it.model == chosen.model; });
  if (others.empty()) { return say("equal_choice", chosen.name, say_kind(kind)); }
  const auto is_tested = [&](const Member& it) { return it.skills[kind].is_tested(); };
  if (!is_tested(chosen) || !std::ranges::all_of(others, is_tested)) {
    return say("untested_choice", chosen.name, say_kind(kind));
  }
  const auto is_close = [&](const Member& it) {
    return log_odds(it.skills[kind].accuracy) + kTuning.waiting.clearly_better >
           log_odds(chosen.skills[kind].accuracy);
  };
  if (std::ranges::any_of(others, is_close)) {
    return say("none_proved_better", chosen.name, say_kind(kind));
  }
  return run.plan.formed ? say("best_for_forms", chosen.name)
                         : say("best_choice", chosen.name, say_kind(kind));
}

/// Says why a member answers alone. If another one knows more, that is what the user wonders about.
/// `members` are the candidates among those that are `able`.
Sentence why_alone(const RunView& run, const Member& chosen, const std::vector<Member>& able,
                   const std::vector<Member>& members) {
  if (run.cluster.own_model().is_needed) { return say("several_answers"); }
  if (run.plan.needs_sight) { return say("sees_pictures", chosen.name); }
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
  return why_chosen(run, chosen, able);
}

/// Returns whether the member should think before it answers: its exam says that this helps, the
/// client has said nothing about it, and there are time and tokens for it.
bool should_think(const RunView& run, const Member& member) {
  const bool has_room =
      run.sampling.max_tokens.value_or(UINT32_MAX) >= 2 * kTuning.texts.thought_tokens;
  const bool has_time =
      run.plan.strategy.effort != Effort::Fast && !run.plan.deadline && !run.plan.background;
  return member.skills[kind_of(run)].gains_by_thinking && run.sampling.template_fields.empty() &&
         has_room && has_time;
}

/// Returns the sampling of a member that answers alone. A closed question has one right answer, and
/// the likeliest text has it most often.
prompt::Sampling sampling_alone(const RunView& run, bool thinks) {
  prompt::Sampling sampling = run.sampling;
  if (thinks) { allow_thoughts(sampling, kTuning.texts.thought_tokens); }
  return kind_of(run) == Wanted::Anything ? sampling : run.likeliest(std::move(sampling));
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

/// Returns the answer that has the most weight behind it. `asked` are the voters and learners.
Answer winner(const RunView& run, const Poll& poll, const std::vector<Member>& asked) {
  const auto [chosen, vote] = poll.result(run.asked);
  const Member& writer = *chosen->task.member;
  const Sentence why = why_chosen(run, writer, asked);
  const bool is_best = why == say("best_choice", writer.name, say_kind(kind_of(run)));
  Answer answer =
      as_answer(*chosen, vote.agree > 1 ? AnswerPath::Vote : AnswerPath::Strongest, why);
  if (vote.sureness == Sureness::Sure) {
    answer.reason = say("vote_sure", vote.agree, vote.answers);
  } else if (vote.agree > 1) {
    answer.reason = say("answers_agree", vote.agree, vote.answers);
  } else if (is_best && vote.answers > 1) {
    answer.reason = say("answers_differ", writer.name, say_kind(kind_of(run)));
  } else if (is_best && poll.has_learners()) {
    answer.reason = say("others_asked_to_learn", writer.name, say_kind(kind_of(run)));
  }
  if (vote.answers > 1) { answer.vote = vote; }
  return answer;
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
    if (poll_) { return go_on_polling(run, event, orders); }
    if (relay_.waits(run, orders)) { return; }
    if (relay_.writer() && second_.waits(run, orders, *relay_.writer())) { return; }
    if (usable_of(asked_).empty()) { return try_others(run, orders); }
    const TaskState& writer = *relay_.writer();
    orders.end(second_.judged(ending_of(writer, AnswerPath::Strongest, why_alone_), run, writer));
  }

 private:
  /// Returns the members that have not failed in this run.
  [[nodiscard]] std::vector<Member> able_members(const RunView& run) const {
    const bool only_own = run.failed_engines.is_suspect();
    std::vector<Member> able = run.cluster.members();
    std::erase_if(able, [&](const Member& member) {
      return (member.own ? own_text_ != nullptr : only_own) || has_failed_in(asked_, member.node);
    });
    return able;
  }

  /// Takes the next step while there is no usable proposal.
  void try_others(const RunView& run, Orders& orders) {
    const bool own_was_last = own_text_ && own_text_ == relay_.writer() && !poll_;
    if (own_was_last && !may_replace_own_text(run)) { return end_with_own_text(run, orders); }
    const std::vector<Member> able = able_members(run);
    // If the own model was tried, the client hears why that failed.
    const bool nobody_is_left = (able.empty() || run.failed_engines.ends_all()) && !own_text_;
    if (layers_ > 0 && (nobody_is_left || !relay_.can_continue(run) || run.is_out_of_time())) {
      return orders.end(no_proposals(asked_, last_, run.is_out_of_time()));
    }
    if ((layers_ == 0 || !run.obstacle()) && ask_members(run, orders, able)) { return; }
    if (own_text_) { return end_with_own_text(run, orders); }
    if (relay_.is_begun(run)) {
      return end(orders, Failure{FailureKind::NoProposals, say("nobody_can_continue")});
    }
    if (run.plan.needs_sight) {
      return end(orders, Failure{FailureKind::NoProposals, say("nobody_sees")});
    }
    ask_own_model(run, orders, say("no_other_node"));
  }

  [[nodiscard]] bool may_replace_own_text(const RunView& run) const {
    const bool is_final = own_text_->failure == FailureKind::BadRequest ||
                          own_text_->outcome == ProposalOutcome::Late;
    return is_useless(*own_text_) && !is_final && relay_.can_continue(run);
  }

  void end_with_own_text(const RunView& run, Orders& orders) const {
    end(orders,
        second_.judged(ending_of(*own_text_, AnswerPath::Alone, why_own_), run, *own_text_));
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
    const std::vector<Member> members = relay_.fit_among(candidates_among(able, run), run);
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
    if (chosen.members.empty()) { return false; }
    const std::size_t soonest =
        soonest_copy(members, chosen.members.front(),
                     slow.value_or(checks ? chosen.members.front() : chosen.first_choice), run);
    const bool follows_chat = std::ranges::count(chosen.members, soonest) == 0;
    if (follows_chat) { chosen.members.front() = soonest; }
    std::vector<Member> panel;
    for (const std::size_t i : chosen.members) { panel.push_back(members[i]); }
    const Member& first = panel.front();
    const bool thinks = !checks && !relay_.is_begun(run) && should_think(run, first);
    // A client that asks for thoughts reads along, which it cannot do in a vote.
    const bool shows_thoughts = thinks || (run.plan.wants_thoughts && first.can_think);
    if (!shows_thoughts && !relay_.is_begun(run)) {
      const bool may_grow = !checks && !slow && !chosen.is_smaller;
      Poll::Order order = may_grow ? with_more_seats(run, panel, members) : Poll::Order{panel};
      if (checks) { order.learners = learners_among(run, panel); }
      // To learn, it waits for all; but not if the client is in a hurry.
      const bool is_urgent = effort == Effort::Fast || run.plan.deadline;
      order.decides_early = !run.plan.wait_for_all && (!checks || is_urgent);
      if (order.seats.size() > 1 || (may_grow && has_time_for_rounds(run, first))) {
        if (effort == Effort::Best) { order.earlier = take_dispute(run); }
        rivals_ = members;
        note_round(poll_.emplace(std::move(order)).open(run, orders, ++layers_));
        return true;
      }
    }
    const TaskPtr before = asked_.empty() ? own_text_ : asked_.front();
    Sentence reason =
        before         ? say("gave_no_answer", before->node)
        : thinks       ? say("thinking_pays", first.name, say_kind(kind))
        : follows_chat ? say("soonest_for_chat", first.name)
        : slow         ? say("too_slow_to_compare", first.name)
               : why_under_load(chosen, members).value_or(why_alone(run, first, able, members));
    if (first.own && !relay_.is_begun(run)) {
      ask_own_model(run, orders, std::move(reason), thinks, SecondOpinion::form_for(run, first));
    } else {
      why_alone_ = std::move(reason);
      ask_one(run, orders, first, start_limit(run, first, able, members), thinks);
    }
    if (!before && !shows_thoughts && !is_crowded_) { second_.start(run, orders, first, members); }
    return true;
  }

  /// This node's model answers as if it was alone.
  void ask_own_model(const RunView& run, Orders& orders, Sentence reason, bool thinks = false,
                     prompt::AnswerFormPtr form = nullptr) {
    poll_.reset();
    why_own_ = std::move(reason);
    own_text_ = relay_.start(run, orders,
                             {.prompt = {run.conversation},
                              .sampling = sampling_alone(run, thinks),
                              .member = run.cluster.own(),
                              .purpose = Purpose::Alone,
                              .form = std::move(form)});
  }

  void ask_one(const RunView& run, Orders& orders, const Member& member, Duration starts_within,
               bool thinks) {
    poll_.reset();
    ++layers_;
    Task task{.prompt = {run.conversation},
              .sampling = sampling_alone(run, thinks),
              .member = member,
              .due = run.now + share_of_time(run, kNearlyAllTime.parts, kNearlyAllTime.of),
              .layer = layers_,
              .teaches = layers_ == 1,
              .form = SecondOpinion::form_for(run, member)};
    last_ = {relay_.start(run, orders, std::move(task), starts_within)};
    asked_.push_back(last_.front());
  }

  void note_round(const std::vector<TaskPtr>& tasks) {
    last_ = tasks;
    asked_.insert(asked_.end(), last_.begin(), last_.end());
  }

  void go_on_polling(const RunView& run, const Event& event, Orders& orders) {
    if (poll_->waits(run, event, orders)) { return; }
    if (usable_of(asked_).empty()) { return try_others(run, orders); }
    if (poll_->needs_round(run)) { return note_round(poll_->open(run, orders, ++layers_)); }
    orders.end(winner(run, *poll_, rivals_));
  }

  std::uint32_t layers_ = 0;
  std::vector<TaskPtr> asked_;  // the proposals of all layers
  std::vector<TaskPtr> last_;   // those of the newest
  std::optional<Poll> poll_;    // empty while one member writes
  std::vector<Member> rivals_;  // among which its members were chosen
  bool is_crowded_ = false;     // the own model would have joined proposals, but for the load
  Relay relay_;
  SecondOpinion second_;
  Sentence why_alone_;
  TaskPtr own_text_;  // the own model's try to answer alone
  Sentence why_own_;
};

Needs needs_of_auto(const Plan& plan, std::size_t peers) {
  Needs needs = needs_of_layers(plan, peers);
  if (plan.fan_out == 0) { return needs; }
  if (peers > 0) { needs.texts += kTuning.poll.ballots_again; }
  if (plan.strategy.effort == Effort::Best && !plan.background) {
    needs.own_jobs = kTuning.poll.ballots_best;
    needs.texts = std::max(needs.texts, kTuning.poll.ballots_best);
  }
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
