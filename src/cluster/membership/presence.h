#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/rng.h"
#include "base/time.h"
#include "cluster/membership/dissemination.h"
#include "cluster/membership/events.h"
#include "cluster/membership/record.h"
#include "cluster/membership/statements.h"
#include "cluster/membership/view.h"

namespace murmur::membership {

/// This node's own entry in the cluster: announces it, defends it against claims of others, and
/// withdraws it when the node leaves or moves to another address. It signs each incarnation and the
/// goodbye.
class Presence {
 public:
  /// `view` and `dissemination` must outlive it.
  Presence(View& view, Dissemination& dissemination, NodeMeta facts)
      : view_(view),
        dissemination_(dissemination),
        facts_(std::move(facts)) {}

  /// Stamps this node's first record. Call it once, when the view has that entry.
  void start();
  /// Changes this node's metadata and announces it. Does nothing if they are the same.
  void describe(const NodeMeta& meta);
  /// Leaves for good. Gone follows when the others have been told. `note`, unless it is empty, goes
  /// with the goodbye.
  void leave(Instant now, std::string note);
  /// Leaves at the old address and returns at this one. Returns false if there is nothing to do.
  bool move(Instant now, const gossip::Endpoint& endpoint);
  /// Continues a departure, and asks a member that refused this node again, when it is time.
  void advance(Instant now, Effects& out);
  /// Returns when advance() has something to do.
  [[nodiscard]] Instant deadline() const {
    return std::min(departure_ ? departure_->ends_at : Instant::never(), ask_again_at_);
  }
  /// Returns whether a departure is under way. Then this node is neither alive nor gone.
  [[nodiscard]] bool departs() const { return departure_.has_value(); }

  /// Outbids a claim that this node is suspect, dead or different. Ignores an incarnation that this
  /// node cannot have had, because a liar could otherwise use up all of them.
  void refute(Instant now, std::uint32_t accused, Effects& out);
  /// Resends the refutation to an accuser that missed it.
  void reassure(const gossip::Suspect& claim, Effects& out);
  /// Handles a claim of this node's name at another address: it is an old address of this node, or
  /// another node.
  void handle_namesake(Instant now, const gossip::Alive& claim, Effects& out);
  /// Takes another's record of this node as proof that it has had that incarnation, if it is one.
  void recall(const gossip::Alive& claim);
  /// Reports a refusal if it is repeated. A first one may have overtaken the handover of the name.
  void handle_refusal(Instant now, const Refusal& refusal, Effects& out);

 private:
  /// A departure, for good or to return at another address. Each step begins when the news of
  /// the one before has been sent.
  struct Departure {
    enum class Step : std::uint8_t {
      Due,      // nothing was announced yet
      Death,    // announces its own death
      Settling  // waits until this has reached all; only before a return
    };
    Step step = Step::Due;
    Instant began_at;  // of the step
    Instant ends_at;   // of the step, even if others were not told by then
  };

  /// Makes this node's record, with a new stamp.
  void renew(std::uint32_t incarnation, gossip::Endpoint endpoint);
  void renew(std::uint32_t incarnation) { renew(incarnation, view_.self().record->endpoint); }
  /// Returns the metadata of a claim if this node's key has signed it.
  [[nodiscard]] std::optional<SignedMeta> signed_by_self(const gossip::Alive& claim) const;
  [[nodiscard]] bool is_plausible(Instant now, std::uint32_t incarnation) const;
  /// Announces this node. Does nothing during a departure, which the return would overtake.
  void announce();
  [[nodiscard]] gossip::Message own_claim() const;
  [[nodiscard]] std::uint32_t next_incarnation(std::uint32_t above) const;
  void handle_copy(Instant now, const gossip::Alive& claim, Effects& out);
  void say_death(Instant now, Effects& out);
  void ask_again(Instant now, Effects& out);
  void end_departure(Effects& out);

  View& view_;
  Dissemination& dissemination_;
  NodeMeta facts_;
  std::uint32_t proven_ = 0;  // the first incarnation, or a higher one of an earlier run
  std::optional<Departure> departure_;
  std::string parting_note_;
  std::string refused_by_;
  Instant ask_again_at_ = Instant::never();
  Instant refusals_count_until_;
  bool has_outbid_namesake_ = false;
  Instant copy_told_until_;  // until then, a copy of this node is not told again
};

/// Members that failed and may come back. This node tries them again, so that the two sides of a
/// partition find each other afterwards.
class LostMembers {
 public:
  /// The most members that are remembered. Beyond that, the one that failed first is forgotten.
  static constexpr std::size_t kMax = 1024;

  void add(Instant now, const Record& record);
  void forget(std::string_view name);
  [[nodiscard]] std::size_t size() const { return by_name_.size(); }

  /// Forgets those that failed more than `keep_for` ago, and draws one of the others to try. The
  /// more members are `alive`, the more rarely each of them tries: one success informs everybody.
  [[nodiscard]] std::optional<gossip::Endpoint> draw(Instant now, Duration keep_for,
                                                     std::size_t alive, Rng& rng);

 private:
  struct Lost {
    gossip::Endpoint endpoint;
    Instant since;
  };

  std::map<std::string, Lost, std::less<>> by_name_;
};

}  // namespace murmur::membership
