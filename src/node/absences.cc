#include "node/absences.h"

#include <algorithm>

#include "answers/helpers/candidates.h"
#include "answers/tuning.h"
#include "base/say.h"
#include "node/peer_choice.h"

namespace murmur::node {
namespace {

enum class Presence { Up, Failing, Away };

/// Finds the best member that could answer a run's question, and the best one that could not.
class BestMembers {
 public:
  BestMembers(const KnownMembers& members, const moa::Run& run)
      : members_(members),
        run_(run),
        has_answered_(run.record().who_answered()),
        context_needed_(moa::context_needed(run.conversation(), run.sampling())) {}

  void add(const std::string& name, const PeerTraits& traits, bool is_own, Presence presence) {
    moa::Member member{.name = name, .own = is_own, .parameters = traits.parameters};
    member.model = traits.model.empty() ? model_key(name, "") : traits.model;
    member.rate(members_.reliability(), members_.own_source(), run_.asked().script);
    const moa::Skill& skill = member.skills[run_.kind()];
    const auto asked = has_answered_.find(name);
    const bool was_asked = asked != has_answered_.end();
    if (was_asked ? asked->second : presence == Presence::Up) {
      present_ = std::max(present_, skill.proven());
      return;
    }
    const bool is_rated = traits.parameters > 0 || skill.exam.answers + skill.checked > 0;
    const bool fits = traits.context_tokens == 0 || traits.context_tokens >= context_needed_;
    const bool is_refuted = member.claim == moa::Claim::Refuted;
    if (!is_rated || !fits || is_refuted || skill.proven() <= absent_) { return; }
    absent_ = skill.proven();
    absent_name_ = name;
    has_failed_ = was_asked || presence == Presence::Failing;
  }

  [[nodiscard]] std::optional<Sentence> remark(const std::string& writer) const {
    if (absent_name_.empty() || absent_name_ == writer) { return std::nullopt; }
    const double margin = moa::kTuning.waiting.clearly_better;
    if (present_ > 0 && moa::log_odds(absent_) <= moa::log_odds(present_) + margin) {
      return std::nullopt;
    }
    return has_failed_ ? say("better_member_failed", absent_name_, writer)
                       : say("better_member_away", absent_name_, writer);
  }

 private:
  const KnownMembers& members_;
  const moa::Run& run_;
  std::map<std::string, bool> has_answered_;
  std::size_t context_needed_;
  double present_ = 0;  // accuracies
  double absent_ = 0;
  std::string absent_name_;
  bool has_failed_ = false;
};

Presence presence_of(const PeerTable& peers, NodeId peer, Instant now) {
  if (peers.is_up(peer, now)) { return Presence::Up; }
  // A failed contact excludes a peer for a while; a suspicion lasts until gossip hears of it.
  return peers.is_up(peer, now + 2 * PeerTable::kBackoffMax) ? Presence::Failing : Presence::Away;
}

/// Returns whether the run would have asked the best member of all.
bool wants_best_member(const moa::Plan& plan) {
  if (plan.needs_sight) { return false; }
  return plan.strategy.chooses_members && plan.layers > 0 && plan.fan_out > 0;
}

}  // namespace

void Absences::note(Instant now, const std::string& name, const PeerTraits& traits) {
  std::erase_if(gone_, [now](const auto& it) { return now - it.second.since >= kMissedFor; });
  if (gone_.size() < kGoneMax) { gone_.insert_or_assign(name, Gone{traits, now}); }
}

std::optional<Sentence> Absences::remark(Instant now, const NodeParts& node, const moa::Run& run,
                                         const std::string& writer) const {
  // The trace has a remark of its own for a writer that failed.
  if (!wants_best_member(run.plan()) || run.record().was_continued()) { return std::nullopt; }
  BestMembers best(node.members, run);
  best.add(node.self.name, node.members.own_traits(now), true,
           node.dispatcher.takes_jobs() ? Presence::Up : Presence::Failing);
  for (const NodeId peer : node.peers.all()) {
    best.add(node.peers.name(peer), node.peers.traits(peer), false,
             presence_of(node.peers, peer, now));
  }
  for (const auto& [name, gone] : gone_) {
    const bool is_missed = now - gone.since < kMissedFor && !node.peers.find(name);
    if (is_missed) { best.add(name, gone.traits, false, Presence::Away); }
  }
  return best.remark(writer);
}

}  // namespace murmur::node
