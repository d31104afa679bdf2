#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "base/sentence.h"
#include "daemon/cluster/cluster_config.h"
#include "daemon/device/data_folder.h"

namespace murmur::daemon {

/// The keys with which a node starts.
struct StartingKeys {
  gossip::Keyring ring;  ///< empty for an unencrypted cluster
  bool is_new = false;   ///< the folder does not have it yet
};
/// Returns the keys in the folder. If there are none, `up` creates one, and `join` takes the one in
/// its token. A token with a new key replaces the folder's keys if it names a member that the
/// folder remembers. Saves nothing, because the start may still fail. The error is one line with
/// the remedy: no key, no encryption outside loopback, or a folder of another cluster.
[[nodiscard]] Result<StartingKeys> starting_keys(const DataFolder& folder,
                                                 const ClusterConfig& config);

/// The members that a node knew when it last ran.
struct RememberedMembers {
  std::vector<gossip::Endpoint> members;
  std::string warning;  ///< why there are none; empty: no problem
};
/// Fails if the node is to join a cluster on loopback but has no address of a member.
[[nodiscard]] Result<RememberedMembers> remembered_members(const DataFolder& folder,
                                                           const ClusterConfig& config);

/// Returns how to start a node in the cluster of the default data folder, for one that was started
/// without gossip; empty if that folder belongs to no cluster.
[[nodiscard]] Sentence hint_at_cluster();

}  // namespace murmur::daemon
