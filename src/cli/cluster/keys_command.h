#pragma once

#include <string>

#include "base/result.h"
#include "cluster/gossip/join_token.h"
#include "server/admin/cluster_view.h"

namespace murmur::cli {

/// Returns a line for each key with the number of its holders, marking the primary one, then the
/// members that did not answer.
[[nodiscard]] std::string listing_text(const http::KeyListing& listing);

/// Returns a line for each step with the number of members that did it, and below it the failures
/// with their reasons.
[[nodiscard]] std::string rotation_text(const http::KeyRotation& rotation);
/// Returns a line with the members that missed a complete change and what they need; empty if there
/// are none.
[[nodiscard]] std::string away_text(const http::KeyRotation& rotation);
/// Returns the result of an incomplete change and what to do; empty if it is complete.
[[nodiscard]] std::string rotation_failure(const http::KeyRotation& rotation);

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
