#pragma once

#include <string>

#include "base/result.h"
#include "cluster/gossip/join_token.h"
#include "server/admin/cluster_view.h"

namespace murmur::cli {

/// Returns a join token for the cluster of a running node: the key from its data folder, and the
/// addresses of living members, beginning with the node itself. The error says that the folder
/// belongs to another node, has no key, or has one that the cluster no longer uses.
[[nodiscard]] Result<gossip::JoinToken> new_token(const http::ClusterView& view,
                                                  const std::string& data_folder);

/// Returns why the token may be useless: the node knows other members, but none is there who could
/// confirm that the key is still in use. Empty if there is no doubt.
[[nodiscard]] std::string doubt_about_token(const http::ClusterView& view,
                                            const std::string& data_folder);

}  // namespace murmur::cli
