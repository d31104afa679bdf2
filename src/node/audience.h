#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "cluster/membership/name_book.h"
#include "node/peer_table.h"

namespace murmur::node {

/// The devices that may see a node's prompts. No other device gets into the node's PeerTable, and
/// every request to a peer needs an entry there.
///
/// A member counts with the key that its name had first. If the name changes hands, the new key
/// does not count.
class Audience {
 public:
  using Names = std::set<std::string, std::less<>>;

  /// Everybody.
  Audience() = default;
  /// Only these.
  explicit Audience(Names names) : names_(std::move(names)) {}

  /// Returns nothing if everybody may see the prompts.
  [[nodiscard]] const std::optional<Names>& names() const { return names_; }
  /// Returns the keys of the named members that the node has met. Save them for its next run.
  [[nodiscard]] const membership::NameBook& keys() const { return keys_; }

  /// Returns the peers of a directory that may see the prompts. They have no keys.
  [[nodiscard]] PeerDirectoryPtr among(PeerDirectoryPtr named) const;
  /// Takes the keys that it lacks for its own names. Call it with the keys() of the last run first,
  /// and then with the cluster's names.
  void learn(const membership::NameBook& book);
  /// Returns whether a member may see the prompts. Call learn() first.
  [[nodiscard]] bool includes(std::string_view name, std::string_view key) const;

 private:
  std::optional<Names> names_;
  membership::NameBook keys_;
};

}  // namespace murmur::node
