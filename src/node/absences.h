#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "answers/run.h"
#include "base/say.h"
#include "base/time.h"
#include "node/peer_table.h"
#include "node/run_cluster.h"

namespace murmur::node {

/// Remembers the peers that went, and tells whether an answer is worse for want of a member.
class Absences {
 public:
  /// After this time the cluster is taken to be without that peer.
  static constexpr Duration kMissedFor = std::chrono::hours(24);

  /// Notes a peer that is about to leave the node's table.
  void note(Instant now, const std::string& name, const PeerTraits& traits);
  /// Forgets a peer that the owner has removed.
  void forget(const std::string& name) { gone_.erase(name); }

  /// Returns a remark if a member that is away, or that failed in this run, knows clearly more
  /// about the run's question than all others. `writer` wrote the answer.
  [[nodiscard]] std::optional<Sentence> remark(Instant now, const NodeParts& node,
                                               const moa::Run& run,
                                               const std::string& writer) const;

 private:
  static constexpr std::size_t kGoneMax = 256;  // further ones are not noted

  struct Gone {
    PeerTraits traits;
    Instant since;
  };
  std::map<std::string, Gone> gone_;  // may have peers that are back
};

}  // namespace murmur::node
