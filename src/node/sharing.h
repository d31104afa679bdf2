#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "answers/prompt/custody.h"
#include "base/failure.h"
#include "cluster/membership/name_book.h"
#include "cluster/membership/node_meta.h"
#include "node/peer_table.h"

namespace murmur::node {

/// The devices that a node's owner trusts with its texts. No other device gets into the node's
/// PeerTable, and every request to a peer needs an entry there.
///
/// A member counts with the key that its name had first. If the name changes hands, the new key
/// does not count.
class Sharing {
 public:
  using Names = std::set<std::string, std::less<>>;

  /// Without `names`, all members may see the texts. Of those whose engine is a server outside the
  /// home, only the ones in `outside` may.
  explicit Sharing(std::optional<Names> names = {}, Names outside = {})
      : names_(std::move(names)),
        outside_(std::move(outside)) {}

  /// Returns nothing if the owner has not limited the devices.
  [[nodiscard]] const std::optional<Names>& names() const { return names_; }
  /// Returns the keys of the named members that the node has met. Save them for its next run.
  [[nodiscard]] const membership::NameBook& keys() const { return keys_; }

  /// Returns the peers of a directory that may see the texts. They have no keys.
  [[nodiscard]] PeerDirectoryPtr among(PeerDirectoryPtr named) const;
  /// Takes the keys that it lacks for its own names. Call it with the keys() of the last run first,
  /// and then with the cluster's names.
  void learn(const membership::NameBook& book);
  /// Returns whether names() allows a member. Call learn() first.
  [[nodiscard]] bool includes(std::string_view name, std::string_view key) const;
  /// Returns whether a member may see the texts, by all that it announces. Call learn() first.
  [[nodiscard]] bool trusts(std::string_view name, const membership::NodeMeta& meta) const;

  /// Returns the custody of a text at the member that `self` sends it to. That member knows nothing
  /// of this owner's limits, so the result has them.
  [[nodiscard]] prompt::Custody hand_over(prompt::Custody text, const std::string& self,
                                          std::string_view member) const;

 private:
  [[nodiscard]] bool lists(const Names& list, std::string_view name, std::string_view key) const;

  std::optional<Names> names_;
  Names outside_;
  membership::NameBook keys_;
};

/// Returns why a model in this place must not get a text, or nothing if it may.
[[nodiscard]] std::optional<Failure> refusal_at(const prompt::ModelPlace& place,
                                                const std::string& model,
                                                const prompt::Custody& text);

}  // namespace murmur::node
