#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/sentence.h"
#include "base/time.h"
#include "cluster/membership/effects.h"

namespace murmur::daemon {

/// Turns gossip's bad news into advice for the owner. Logs a problem once, although gossip repeats
/// it, and lists those that still apply.
class ClusterTroubles {
 public:
  /// A problem is listed for this long after it last applied.
  static constexpr Duration kShownFor = std::chrono::minutes(2);

  /// `node` is this node's name.
  explicit ClusterTroubles(std::string node) : node_(std::move(node)) {}

  void note(const membership::NameConflict& conflict, Instant now);
  void note(const membership::NameRefused& refused, Instant now);
  void note(const membership::OwnNameRefused& refused, Instant now);
  void note(const membership::ProbeAnswered& answered, Instant now);
  /// `was_member`: this node is alone, and has been in a cluster with the seed.
  void note(const membership::JoinFailed& failed, bool was_member, Instant now);
  void note(const membership::Joined& joined);
  /// Reports that the node knows other members, so that its key is the right one.
  void note_company();
  /// Reports that a member has joined, so that no device waits for its name any more.
  void note_member(const std::string& name);

  /// Returns the problems for the owner's view of the cluster, each with its remedy. An attempt to
  /// join that failed for an ordinary reason is only logged.
  [[nodiscard]] std::vector<Sentence> shown(Instant now) const;
  /// Returns whether the others seem to have changed the key while this node was away.
  [[nodiscard]] bool missed_key_change(Instant now) const;

 private:
  static constexpr std::size_t kSubjectsMax = 256;  // at the limit, all are forgotten

  /// The last message about a subject, and when it last applied.
  struct Trouble {
    Sentence text;
    Instant at;
  };

  /// Logs the text unless it was the last one about `subject`.
  void warn_once(const std::string& subject, Sentence text, Instant now);

  std::string node_;
  std::map<std::string, Trouble> troubles_;
  std::map<std::string, unsigned> without_datagrams_;  // successive probes answered only over TCP
};

}  // namespace murmur::daemon
