#include <algorithm>
#include <cstdint>
#include <functional>
#include <iterator>
#include <string_view>
#include <utility>
#include <vector>

#include "base/trim.h"
#include "moa/answers/repetition.h"
#include "moa/answers/vote.h"
#include "moa/run/plan.h"
#include "moa/run/strategy.h"
#include "moa/trust/dawid_skene.h"
#include "moa/trust/exploration.h"
#include "prompt/token_estimate.h"

namespace murmur::moa {
namespace {

// --- If this node's model was trained to aggregate

/// Returns the answer on which the proposals agree, if they do.
std::optional<Answer> winner_of_vote(const RunView& run) {
  std::vector<std::string_view> answers;
  for (const ProposalTrace* voter : run.proposals) {
    // A proposal that was cut has no final answer, however short it is.
    const bool complete = voter->outcome == ProposalOutcome::Done;
    answers.push_back(complete ? std::string_view(voter->text) : std::string_view());
  }
  const auto result = plurality(answers, run.asked);
  if (!result) { return std::nullopt; }
  return as_answer(
      *run.proposals[result->winner], AnswerPath::Vote,
      std::to_string(result->votes) + " of " + std::to_string(answers.size()) + " answers agree");
}

/// Returns what is wrong with a synthesis, or an empty text if it is good.
std::string fault_of(const OwnText& synthesis) {
  if (synthesis.gate.looping()) { return "the synthesis repeated itself"; }
  if (synthesis.outcome == ProposalOutcome::Late) { return "the synthesis took too long"; }
  if (synthesis.failure) { return "the synthesis failed: " + synthesis.failure->message; }
  if (trimmed(synthesis.gate.text()).empty()) { return "the synthesis was empty"; }
  if (synthesis.outcome == ProposalOutcome::Cut) { return "the synthesis was cut"; }
  return {};
}

/// Returns the synthesis or, if that is bad and the client has seen nothing of it, the draft.
Step synthesis_or_draft(const RunView& run, const OwnText& synthesis) {
  const std::string fault = fault_of(synthesis);
  if (!fault.empty() && !synthesis.gate.anything_sent()) {
    Answer draft = as_answer(*run.draft, AnswerPath::Draft, fault);
    const bool only_cut =
        synthesis.outcome == ProposalOutcome::Cut && !trimmed(synthesis.gate.text()).empty();
    const bool no_better = only_cut && draft.finish == prompt::FinishReason::Length;
    if (!no_better) { return draft; }
  }
  if (synthesis.gate.looping()) {  // the client keeps what it has seen, but not the loop
    return Answer{{}, AnswerPath::Synthesis, fault, prompt::FinishReason::Length, synthesis.trace};
  }
  return as_answer(synthesis);
}

Step vote_or_synthesise(const RunView& run) {
  if (!run.texts.empty()) { return synthesis_or_draft(run, run.texts.back()); }
  if (auto winner = winner_of_vote(run)) { return *std::move(winner); }
  if (run.can_ask) { return Ask{}; }
  if (run.obstacle) { return as_answer(*run.draft, AnswerPath::Draft, run.obstacle->message); }
  if (run.proposals.size() == 1) {
    return as_answer(*run.proposals.front(), AnswerPath::Draft, "there was only one proposal");
  }
  return Generate{AnswerPath::Synthesis,
                  "the answers are open-ended or do not agree",
                  {run.conversation, texts_of(run.proposals), prompt::ProposalUse::Aggregate},
                  run.sampling,
                  run.plan.streams ? AnswerGate::kHeldBytes : SIZE_MAX};
}

// --- Otherwise

/// Returns the kind of question for the choice of members. Answers with tool calls or in a grammar
/// can't be compared.
Wanted kind_of(const RunView& run) { return run.plan.formed ? Wanted::Anything : run.asked.wanted; }

std::string why_this_one(const std::string& name, Wanted kind) {
  return name + " is the best choice for " + std::string(in_words(kind));
}

/// This node's model answers as if it was alone.
Generate by_own_model(const RunView& run, std::string reason) {
  return {AnswerPath::Alone, std::move(reason), {run.conversation}, run.sampling};
}

/// Removes members, unless that would leave none.
void keep_if_any(std::vector<Member>& members, const std::function<bool(const Member&)>& fits) {
  if (!std::ranges::any_of(members, fits)) { return; }
  std::erase_if(members, [&](const Member& member) { return !fits(member); });
}

/// Returns the members as this run has to see them: without those that would answer too late, or
/// whose context has no room for the conversation and an answer.
std::vector<Member> members_for(const RunView& run) {
  constexpr std::size_t kAnswerTokens = 200;
  constexpr std::size_t kAnswerTokensMax = 1000;  // many clients ask for more than they need
  std::vector<Member> members = run.resources.members;
  const std::size_t tokens =
      prompt::estimated_tokens(*run.conversation) +
      std::min<std::size_t>(run.sampling.max_tokens.value_or(kAnswerTokens), kAnswerTokensMax);
  keep_if_any(members, [&](const Member& member) {
    return member.context_tokens == 0 || member.context_tokens >= tokens;
  });
  if (run.plan.deadline && !members.empty()) {
    const double fastest = std::ranges::min_element(members, {}, &Member::seconds)->seconds;
    const double most = std::max(to_seconds(*run.plan.deadline), fastest);
    std::erase_if(members, [&](const Member& member) { return member.seconds > most; });
  }
  for (Member& member : members) {
    if (run.plan.wait_for_all) { member.seconds = 1; }
    if (!run.plan.formed) { continue; }
    // Nothing shows how well a model calls tools, so its size has to. But sizes are only claimed:
    // who is often wrong elsewhere is not believed.
    Skill& skill = member.skills[kind_of(run)];
    const double expected = expected_accuracy(member.parameters);
    const bool is_known = skill.checked >= kPriorAnswers || !is_believed(member.credibility);
    skill = {is_known ? std::min(expected, skill.accuracy) : expected};
  }
  return members;
}

/// Says why a member answers alone. If another one knows more, that is what the user wonders about.
std::string why_alone(const RunView& run, const Member& chosen,
                      const std::vector<Member>& members) {
  constexpr double kNoticeablyMore = 0.02;
  if (!run.first_asked.empty()) { return std::string(run.first_asked) + " gave no answer"; }
  if (run.resources.needs_own_model) { return "only the asked node writes several answers (n)"; }
  if (run.resources.members.size() == 1) { return "no other node can be asked"; }
  const auto accuracy = [&](const Member& it) { return it.skills[kind_of(run)].accuracy; };
  const Member& strongest = *std::ranges::max_element(run.resources.members, {}, accuracy);
  if (!run.plan.formed && accuracy(strongest) > accuracy(chosen) + kNoticeablyMore) {
    const std::string but = strongest.name + " knows more, but ";
    const bool fits = std::ranges::count(members, strongest.node, &Member::node) > 0;
    const bool is_slower = strongest.seconds > chosen.seconds;
    if (is_slower && strongest.busy) { return but + "is busy"; }
    if (is_slower && fits) { return but + "is slower"; }
    if (is_slower && run.plan.deadline) { return but + "might not finish before the deadline"; }
    if (!fits) { return but + "its context is too small"; }
  }
  return run.plan.formed ? chosen.name + " is the best choice for tools and formats"
                         : why_this_one(chosen.name, kind_of(run));
}

/// Returns how long a member that answers alone may show no sign of work. A client in a hurry gets
/// the answer of an idle member in time, even if the news that the first one is busy has not come.
Duration start_limit(const RunView& run, const Member& chosen, const std::vector<Member>& members) {
  constexpr Duration kFastWaitMax = std::chrono::seconds(10);
  if (run.plan.wait_for_all) { return Duration::max(); }
  const Effort effort = run.plan.strategy.effort;
  Duration limit = worth_waiting(chosen, members, kind_of(run), effort);
  const bool has_substitute = std::ranges::any_of(run.resources.members, [&](const Member& it) {
    return it.node != chosen.node && !it.busy && is_believed(it.credibility);
  });
  if (!has_substitute) { return limit; }
  if (effort == Effort::Fast) { limit = std::min(limit, kFastWaitMax); }
  if (run.plan.deadline) { limit = std::min(limit, *run.plan.deadline / 2); }
  return limit;
}

/// Returns the members of a comparison whose votes are not worth having. All vote if the size of
/// any model is not known.
std::vector<NodeId> learners_among(const RunView& run, const std::vector<Member>& asked) {
  std::vector<NodeId> learners;
  if (std::ranges::count(asked, 0U, &Member::parameters) > 0) { return learners; }
  const std::vector<std::size_t> voters =
      choose_panel(asked, kind_of(run), asked.size(), run.plan.strategy.effort, false);
  for (std::size_t i = 0; i < asked.size(); ++i) {
    if (std::ranges::count(voters, i) == 0) { learners.push_back(asked[i].node); }
  }
  return learners;
}

/// Asks the members that are worth it.
Step ask_members(const RunView& run) {
  const Wanted kind = kind_of(run);
  const std::vector<Member> members = members_for(run);
  const bool checks = should_compare(members, kind, run.plan.fan_out, run.chance);
  std::vector<std::size_t> panel =
      choose_panel(members, kind, run.plan.fan_out, run.plan.strategy.effort, checks);
  // A member began the answer and failed; the client has seen its text, so the next one continues.
  const bool is_begun = run.shown != nullptr && !run.shown->text().empty();
  if (panel.empty()) {
    if (is_begun) { return Failure{FailureKind::NoProposals, "nobody can continue the answer"}; }
    return by_own_model(run, "no other node can be asked");
  }
  if (is_begun) { panel.resize(1); }
  const Member& first = members[panel.front()];
  if (panel.size() == 1 && first.own && !is_begun) {
    return by_own_model(run, why_alone(run, first, members));
  }
  // To learn, it waits for all; but not if the client is in a hurry.
  const bool is_urgent = run.plan.strategy.effort == Effort::Fast || run.plan.deadline;
  Ask ask{.shown = panel.size() == 1,
          .decides_early = !run.plan.wait_for_all && (!checks || is_urgent)};
  for (const std::size_t i : panel) { ask.members.push_back(members[i]); }
  if (checks) { ask.learners = learners_among(run, ask.members); }
  if (ask.shown) {
    ask.reason = why_alone(run, first, members);
    ask.starts_within = start_limit(run, first, members);
  }
  return ask;
}

/// Returns the only proposal; the client has seen most of it.
Answer rest_of_shown(const RunView& run) {
  const ProposalTrace& proposal = *run.proposals.front();
  Answer answer = as_answer(proposal, AnswerPath::Strongest, std::string(run.why_shown));
  const std::string& text = run.shown->text();
  const bool loops = run.shown->looping();
  if (loops) { answer.finish = prompt::FinishReason::Length; }
  const std::string held = run.shown->held();
  answer.text = loops && run.shown->anything_sent() ? "" : std::string(without_loop(held));
  // Another member may have written the beginning.
  const std::size_t before = text.size() - std::min(text.size(), proposal.text.size());
  answer.written.usage.completion_tokens += static_cast<std::uint32_t>(prompt::tokens_in(before));
  return answer;
}

/// Returns whether more samples can settle a vote in which no two answers agree.
bool is_worth_asking_again(const RunView& run, const std::vector<const ProposalTrace*>& voters) {
  const auto readable = std::ranges::count_if(voters, [&](const ProposalTrace* voter) {
    return voter->outcome == ProposalOutcome::Done && final_answer(voter->text, run.asked);
  });
  const bool samples_differ = run.sampling.temperature != 0.0;
  return run.can_ask_again && run.plan.strategy.effort != Effort::Fast &&
         run.asked.wanted != Wanted::Anything && readable > 1 && samples_differ;
}

/// Has the two best voters answer once more. A model that is right more often than not repeats its
/// right answers, but rarely a slip.
Ask ask_again(const RunView& run, const std::vector<const ProposalTrace*>& voters) {
  Ask ask{.members = run.resources.members, .again = true};
  std::erase_if(ask.members, [&](const Member& member) {
    return std::ranges::count(voters, member.node, &ProposalTrace::proposer) == 0;
  });
  std::ranges::stable_sort(ask.members, std::greater(), [&](const Member& member) {
    return member.skills[run.asked.wanted].accuracy;
  });
  ask.members.resize(std::min(ask.members.size(), kAskedAgainMax));
  return ask;
}

/// Returns the proposals of the members that vote. If none of those has answered, all count.
std::vector<const ProposalTrace*> proposals_that_count(const RunView& run) {
  std::vector<const ProposalTrace*> counted;
  std::ranges::copy_if(run.proposals, std::back_inserter(counted), &ProposalTrace::votes);
  return counted.empty() ? run.proposals : counted;
}

/// Returns the answer that has the most weight behind it, or asks again if no two agree.
Step winner(const RunView& run) {
  const auto proposals = proposals_that_count(run);
  const auto verdict = verdict_of(proposals, run.asked);
  const bool differ = proposals.size() > 1 && (!verdict || verdict->votes < 2);
  if (differ && is_worth_asking_again(run, proposals)) {
    if (Ask ask = ask_again(run, proposals); !ask.members.empty()) { return ask; }
  }
  if (verdict && verdict->votes > 1) {
    return as_answer(*proposals[verdict->winner], AnswerPath::Vote,
                     std::to_string(verdict->votes) + " of " + std::to_string(proposals.size()) +
                         " answers agree");
  }
  const auto strongest = std::ranges::max_element(proposals, {}, &ProposalTrace::accuracy);
  const ProposalTrace& chosen = verdict ? *proposals[verdict->winner] : **strongest;
  std::string reason = why_this_one(chosen.node, run.asked.wanted);
  if (differ) {
    reason.insert(0, "the answers differ, and ");
  } else if (proposals.size() < run.proposals.size()) {
    reason += "; the others were asked to learn how reliable they are";
  }
  return as_answer(chosen, AnswerPath::Strongest, std::move(reason));
}

Step next_of_auto(const RunView& run) {
  if (run.resources.aggregates) { return vote_or_synthesise(run); }
  if (!run.proposals.empty()) { return run.shown != nullptr ? rest_of_shown(run) : winner(run); }
  if (run.texts.empty()) { return ask_members(run); }
  const OwnText& own = run.texts.back();
  const bool is_refused = own.failure && own.failure->kind == FailureKind::BadRequest;
  const bool can_continue =
      !run.plan.formed || !own.has_begun || (own.failure && run.plan.can_restart());
  if (own.is_useless() && !is_refused && can_continue && run.can_ask) {
    Step others = ask_members(run);
    if (std::holds_alternative<Ask>(others)) { return others; }
  }
  return as_answer(own);
}

}  // namespace

/// Whichever node is asked, the answer is the best member's or better: the members that are worth
/// it are asked, and vote with the weight that their reliability deserves. Text that can't be
/// compared is the strongest member's. Only a model that was trained to aggregate writes a
/// synthesis.
constinit const Strategy Strategy::kAuto{.name = "auto",
                                         .summary = "ask the members that know best",
                                         .next = next_of_auto,
                                         .chooses_members = true};
constinit const Strategy Strategy::kFast{.name = "fast",
                                         .summary = "as auto, but a quick answer counts more",
                                         .next = next_of_auto,
                                         .chooses_members = true,
                                         .effort = Effort::Fast};
constinit const Strategy Strategy::kBest{.name = "best",
                                         .summary = "as auto, but only a good answer counts",
                                         .next = next_of_auto,
                                         .chooses_members = true,
                                         .effort = Effort::Best};

}  // namespace murmur::moa
