#include "lab/sim/check_proposals.h"

#include <algorithm>
#include <variant>

#include "base/overloaded.h"

namespace murmur::sim {
namespace {

/// Returns whether the peer itself had ended the proposal. Otherwise the asking node ended it.
bool has_ended(moa::ProposalOutcome outcome) {
  return outcome == moa::ProposalOutcome::Done || outcome == moa::ProposalOutcome::Cut ||
         outcome == moa::ProposalOutcome::Empty;
}

bool left_text(moa::ProposalOutcome outcome) {
  return outcome == moa::ProposalOutcome::Done || outcome == moa::ProposalOutcome::Cut ||
         outcome == moa::ProposalOutcome::TooLong;
}

bool lets_peers_join(const moa::Plan& plan, bool has_lost_engine) {
  // A batch may not permit the own model.
  return has_lost_engine || plan.strategy.takes_samples ||
         (plan.strategy.takes_aggregator &&
          (plan.aggregator == moa::Aggregator::Strongest || plan.background));
}

/// Returns whether a call asks for a synthesis that the plan allows, and not for a proposal.
bool is_join(const wire::Propose& call, const moa::Plan& plan, bool has_lost_engine) {
  return call.prompt.proposals && lets_peers_join(plan, has_lost_engine) &&
         (call.is_answer || plan.strategy.takes_samples);
}

}  // namespace

void CheckProposals::on_step(const Step& step) {
  Host& here = hosts_.at(step.host);
  if (const auto* prompt = std::get_if<node::PromptSubmitted>(&step.input)) {
    here.asked.emplace(prompt->request, prompt->plan);
  }
  if (std::holds_alternative<node::EngineLost>(step.input)) { here.has_lost_engine = true; }
  close(step);
  note_tasks(step);
  for (const node::Action& action : step.effects.actions) {
    std::visit(Overloaded{
                   [&](const node::AskPeer& order) { ask(step, order); },
                   [&](const node::CancelCall& order) { here.calls.erase(order.call); },
                   [&](const node::ReplyEnd& order) { end(step, order); },
                   [](const auto&) {},
               },
               action);
  }
  for (const node::Notice& notice : step.effects.notices) {
    if (const auto* ended = std::get_if<node::RunEnded>(&notice)) { here.runs.erase(ended->run); }
  }
}

void CheckProposals::on_crash(Instant /*at*/, std::size_t host) { hosts_.at(host) = {}; }

/// A run begins its first task in the step that submits it, which tells whose plan it has.
void CheckProposals::note_tasks(const Step& step) {
  Host& here = hosts_[step.host];
  const auto* prompt = std::get_if<node::PromptSubmitted>(&step.input);
  for (const node::Notice& notice : step.effects.notices) {
    const auto* begun = std::get_if<node::TaskBegun>(&notice);
    if (begun != nullptr && prompt != nullptr) {
      here.runs.try_emplace(begun->run, Run{prompt->plan});
    }
    const auto* ended = std::get_if<node::TaskEnded>(&notice);
    if (ended != nullptr && left_text(ended->outcome)) { ++here.runs[ended->run].texts; }
  }
}

/// Handles the end of a call. A proposal that ended counts if its layer is still the last one.
void CheckProposals::close(const Step& step) {
  Host& here = hosts_[step.host];
  std::visit(Overloaded{
                 [&](const node::ProposalEnded& input) {
                   const auto found = here.calls.find(input.call);
                   if (found == here.calls.end()) { return; }
                   Run& run = here.runs[found->second.run];
                   if (run.layer == found->second.layer) {
                     run.ended[run.layer].insert(found->second.peer);
                   }
                   here.calls.erase(found);
                 },
                 [&](const node::ProposalRefused& input) { here.calls.erase(input.call); },
                 [&](const node::PeerFailed& input) { here.calls.erase(input.call); },
                 [](const auto&) {},
             },
             step.input);
}

void CheckProposals::ask(const Step& step, const node::AskPeer& ask) {
  Host& here = hosts_[step.host];
  Run& run = here.runs[ask.propose.run];
  const auto& proposals = ask.propose.prompt.proposals;
  if (run.plan && is_join(ask.propose, *run.plan, here.has_lost_engine)) {
    return ask_to_join(step, run, proposals->size());
  }
  run.layer = ask.propose.layer;
  here.calls.emplace(ask.call, Call{ask.propose.run, ask.propose.layer, ask.peer});
  // Those that ended, and the node's own one. Proposals that were cut at the limit of their length
  // are missing here.
  const auto before = run.ended.find(run.layer - 1);
  const std::size_t others = before == run.ended.end() ? 0 : before->second.size();
  if (proposals && proposals->size() > others + 1) {
    object(step.at, step.host,
           "layer " + std::to_string(run.layer) + " reads " + std::to_string(proposals->size()) +
               " proposals where " + std::to_string(others) + " others have ended");
  }
}

/// A synthesis reads samples and earlier syntheses, or else the proposals of one layer.
void CheckProposals::ask_to_join(const Step& step, const Run& run, std::size_t reads) {
  std::size_t there = run.texts;
  if (!run.plan->strategy.takes_samples) {
    std::size_t others = 0;
    for (const auto& [layer, peers] : run.ended) { others = std::max(others, peers.size()); }
    there = std::min(there, others + 1);
  }
  if (reads <= there) { return; }
  object(step.at, step.host,
         "a synthesis reads " + std::to_string(reads) + " texts where " + std::to_string(there) +
             " have ended");
}

void CheckProposals::end(const Step& step, const node::ReplyEnd& end) {
  Host& here = hosts_[step.host];
  const auto asked = here.asked.find(end.request);
  if (asked == here.asked.end()) { return; }  // a request of a peer
  const moa::Plan plan = asked->second;
  here.asked.erase(asked);
  if (!end.trace) { return; }
  for (const moa::ProposalTrace& aggregation : end.trace->aggregations) {
    if (lets_peers_join(plan, here.has_lost_engine) || aggregation.own) { continue; }
    object(step.at, step.host,
           "the plan lets no peer aggregate, and yet " + aggregation.node + " did");
  }
  if (plan.strategy.takes_samples) { return judge_samples(step, plan, *end.trace); }
  judge(step, plan, *end.trace);
}

void CheckProposals::judge_samples(const Step& step, const moa::Plan& plan,
                                   const moa::RunTrace& trace) {
  const auto wrong = [&](const std::string& what) { object(step.at, step.host, what); };
  if (trace.layers.size() > std::min(plan.layers, 1U)) { wrong("a layer too many"); }
  if (trace.layers.empty()) { return; }
  std::multiset<NodeId> ends = hosts_[step.host].runs[trace.run].ended[1];
  std::set<std::string> models;
  std::size_t counted = 0;
  for (const moa::ProposalTrace& sample : trace.layers.front().proposals) {
    if (left_text(sample.outcome)) {
      models.insert(sample.model_key);
      ++counted;
    }
    if (sample.own || !has_ended(sample.outcome)) { continue; }
    if (ends.extract(sample.proposer).empty()) {
      wrong("a sample of " + sample.node + " counts and has not ended");
    }
  }
  if (models.size() > 1) { wrong("samples of several models count"); }
  if (counted > plan.samples) {
    wrong(std::to_string(counted) + " samples count, of " + std::to_string(plan.samples));
  }
}

void CheckProposals::judge(const Step& step, const moa::Plan& plan, const moa::RunTrace& trace) {
  const Run& run = hosts_[step.host].runs[trace.run];
  for (const moa::LayerTrace& each : trace.layers) {
    const std::uint32_t layer = each.depth;  // as the proposers were told
    if (layer > plan.layers) { object(step.at, step.host, "a layer too many"); }
    std::set<NodeId> proposers;
    for (const moa::ProposalTrace& proposal : each.proposals) {
      if (!proposers.insert(proposal.proposer).second && !plan.strategy.chooses_members) {
        object(step.at, step.host,
               "layer " + std::to_string(layer) + ": a second proposal of " + proposal.node);
      }
    }
    if (proposers.size() > plan.fan_out + 1) {
      object(step.at, step.host,
             "layer " + std::to_string(layer) + " has " + std::to_string(proposers.size()) +
                 " proposals");
    }
    judge(step, run, layer, each.proposals);
  }
}

void CheckProposals::judge(const Step& step, const Run& run, std::uint32_t layer,
                           const std::vector<moa::ProposalTrace>& proposals) {
  const auto wrong = [&](const std::string& what) {
    object(step.at, step.host, "layer " + std::to_string(layer) + ": " + what);
  };
  const auto ended = run.ended.find(layer);
  std::multiset<NodeId> ends = ended == run.ended.end() ? std::multiset<NodeId>() : ended->second;
  for (const moa::ProposalTrace& proposal : proposals) {
    const bool was_chosen = proposal.expected_seconds > 0;  // then the best are the first
    const bool may_lack_own = !proposal.own && hosts_[step.host].has_lost_engine;
    if (!was_chosen && !may_lack_own && proposal.own != (&proposal == &proposals.front())) {
      wrong("the own proposal is not the first");
    }
    if (proposal.own || !has_ended(proposal.outcome)) { continue; }
    if (ends.extract(proposal.proposer).empty()) {
      wrong("the proposal of " + proposal.node + " counts and has not ended");
    }
  }
}

}  // namespace murmur::sim
