#pragma once

#include <cstdint>

#include "base/time.h"
#include "cluster/gossip/serf_messages.h"
#include "cluster/membership/dissemination.h"
#include "cluster/membership/events.h"
#include "cluster/membership/key_changes.h"
#include "cluster/membership/serf_relay.h"
#include "cluster/membership/view.h"

namespace murmur::membership {

/// Answers the queries of other members, and asks all members for their keys.
class Queries {
 public:
  /// All arguments must outlive it. `keyed`: the cluster has a key.
  Queries(View& view, Dissemination& dissemination, SerfRelay& serf_relay, bool keyed)
      : view_(view),
        dissemination_(dissemination),
        serf_relay_(serf_relay),
        key_changes_(view.name, keyed) {}

  /// Handles another member's query. Returns whether it is to be relayed.
  [[nodiscard]] bool handle(Instant now, const gossip::Query& query, Effects& out);
  /// Handles an answer to this node's own query.
  void handle(const gossip::QueryResponse& response, Effects& out);
  /// Handles the driver's result of a change.
  void handle(Instant now, const KeysChanged& changed, Effects& out);
  /// Asks all members for their keys.
  void ask(Instant now, Effects& out);

  void end_if_due(Instant now, Effects& out);
  /// Returns when end_if_due() has something to do.
  [[nodiscard]] Instant deadline() const { return key_changes_.deadline(); }

 private:
  static constexpr std::uint32_t kAnswersMax = 64;  // in a second

  /// Returns whether another member has this address. Only members are answered: otherwise one
  /// forged query could make the whole cluster flood a stranger.
  [[nodiscard]] bool is_member_at(const gossip::Endpoint& endpoint) const;
  /// Counts an answer, and returns whether the limit allows it.
  [[nodiscard]] bool may_answer(Instant now);
  void drop_ended_query();

  View& view_;
  Dissemination& dissemination_;
  SerfRelay& serf_relay_;
  KeyChanges key_changes_;
  std::uint32_t answers_ = 0;  // in this second
  Instant answers_since_;
};

}  // namespace murmur::membership
