#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/trust/spare_weights.h"
#include "base/backoff.h"
#include "base/ids.h"
#include "base/rng.h"
#include "base/time.h"
#include "node/wire/load.h"

namespace murmur::node {

/// The id and the name of a node.
struct Identity {
  NodeId id;
  std::string name;
};

/// The known properties by which peers are chosen.
struct PeerTraits {
  std::string model;                 ///< model_key(); empty: not known
  moa::Capacity capacity{};          ///< in tokens per second
  std::uint64_t parameters = 0;      ///< of the model; 0: not known
  double tokens_per_s = 0;           ///< of one generation; 0: not known
  std::uint32_t context_tokens = 0;  ///< 0: not known
  bool is_member = false;           ///< gossip has found it; a peer named by hand may be any server
  std::uint32_t slots = 0;          ///< 0: not known
  double prefill_tokens_per_s = 0;  ///< 0: not known
  bool can_think = false;
  bool sees = false;
  bool lacks_tools = false;

  friend bool operator==(const PeerTraits&, const PeerTraits&) = default;
};

/// Nodes that were named by hand, in order of name. They are never removed. It is immutable, so
/// that thousands of simulated nodes can share one.
class PeerDirectory {
 public:
  struct Entry {
    Identity identity;
    PeerTraits traits;
  };

  PeerDirectory() = default;
  /// Requires that no two have the same id or the same name.
  explicit PeerDirectory(std::vector<Entry> entries);

  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  [[nodiscard]] const Entry& operator[](std::size_t index) const { return entries_[index]; }
  [[nodiscard]] auto begin() const { return entries_.begin(); }
  [[nodiscard]] auto end() const { return entries_.end(); }
  /// Returns null if there is no such node.
  [[nodiscard]] const Entry* find(NodeId id) const;
  [[nodiscard]] const Entry* find(std::string_view name) const;
  /// Returns the highest id, or 0 if there are no nodes.
  [[nodiscard]] NodeId last_id() const;

 private:
  std::vector<Entry> entries_;      // by name
  std::vector<std::size_t> by_id_;  // indices of entries_
};
using PeerDirectoryPtr = std::shared_ptr<const PeerDirectory>;

/// Returns a directory of nodes whose traits are not known.
[[nodiscard]] PeerDirectoryPtr directory_of(std::vector<Identity> identities);

/// A peer that may be asked.
struct Candidate {
  NodeId id;
  PeerTraits traits;
};

/// The nodes that may be asked: those that were named at the start and those that gossip found. It
/// also knows which of them are down. A failed contact excludes a peer for a while, twice as long
/// each time in a row; then it is tried again. Names are unique.
class PeerTable {
 public:
  static constexpr Duration kBackoffMin = std::chrono::seconds(1);
  static constexpr Duration kBackoffMax = std::chrono::seconds(60);

  /// `self` is not a peer, even if the directory contains it. Requires that `named` is not null.
  PeerTable(NodeId self, PeerDirectoryPtr named);

  /// Adds a peer that gossip found, under a new id. Requires that the table does not have its name.
  NodeId add(std::string name, PeerTraits traits);
  // For peers that gossip found.
  void set_traits(NodeId peer, PeerTraits traits);
  /// Sets whether a peer is suspect. A suspect peer is not up.
  void set_doubtful(NodeId peer, bool doubtful);
  void remove(NodeId peer);
  [[nodiscard]] std::optional<NodeId> find(std::string_view name) const;

  /// Returns the peers that are not known to be down, in order of name, which is the same on every
  /// start.
  [[nodiscard]] std::vector<Candidate> up(Instant now) const;
  /// Returns the capacity that the directory gives for this node itself, if it is there.
  [[nodiscard]] moa::Capacity own_capacity() const;
  /// Returns `count` of those, or all of them if there are fewer, uniformly without replacement and
  /// in random order. Does not look at every peer if there are many.
  [[nodiscard]] std::vector<NodeId> sample_up(Instant now, std::size_t count, Rng& rng) const;
  [[nodiscard]] bool is_up(NodeId peer, Instant now) const;
  [[nodiscard]] const std::string& name(NodeId peer) const;
  [[nodiscard]] const PeerTraits& traits(NodeId peer) const;
  /// Returns all peers in order of name.
  [[nodiscard]] std::vector<NodeId> all() const;
  [[nodiscard]] std::size_t size() const;

  /// Records a failed contact. Returns how long the peer is excluded.
  Duration failed(NodeId peer, Instant now);
  /// Records that the peer answered.
  void heard(NodeId peer);
  /// Records which model wrote a peer's answer, and how fast, if that was not known.
  void heard(NodeId peer, const prompt::GenerationEnd& end);
  /// Records how many slots a named peer has, from the load that it reports with an answer.
  void heard(NodeId peer, const wire::Load& load);

 private:
  struct Found {
    std::string name;
    PeerTraits traits;
    bool doubtful = false;
  };
  [[nodiscard]] std::vector<NodeId> draw_named(Instant now, std::size_t count, Rng& rng) const;

  NodeId self_;
  PeerDirectoryPtr named_;
  std::map<NodeId, Found> found_;
  std::map<std::string, NodeId, std::less<>> found_by_name_;
  std::map<NodeId, PeerTraits> learned_;  // of named peers, from their answers
  std::map<NodeId, Backoff> backoffs_;    // of those whose last contact failed
  NodeId last_id_;                        // the highest that was ever assigned
};

}  // namespace murmur::node
