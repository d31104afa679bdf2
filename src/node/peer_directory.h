#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/trust/spare_weights.h"
#include "base/ids.h"
#include "node/wire/abilities.h"

namespace murmur::node {

/// The id and the name of a node.
struct Identity {
  NodeId id;
  std::string name;
};

/// The known properties by which peers are chosen.
struct PeerTraits {
  std::string model;                              ///< model_key(); empty: not known
  moa::Capacity capacity{};                       ///< in tokens per second
  std::uint64_t parameters = 0;                   ///< of the model; 0: not known
  double tokens_per_s = 0;                        ///< of one generation; 0: not known
  std::uint32_t context_tokens = 0;               ///< 0: not known
  std::optional<wire::Abilities> abilities = {};  ///< empty: it announces none
  std::uint32_t slots = 0;                        ///< 0: not known
  double prefill_tokens_per_s = 0;                ///< 0: not known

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

}  // namespace murmur::node
