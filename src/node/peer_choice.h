#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "answers/run/strategy.h"
#include "base/ids.h"
#include "base/rng.h"
#include "node/peer_table.h"

namespace murmur::node {

/// Returns a key that tells models apart: the hash of the file or, if that is not known, the name,
/// cut as in announcements.
[[nodiscard]] std::string model_key(std::string_view name, std::string_view hash);

/// Returns `count` of the candidates, or all of them if there are fewer, without replacement and in
/// random order. `own` describes this node. Distinct prefers models other than this node's, which
/// writes a proposal anyway. Capacity draws by moa::spare_weights() of all nodes, including this
/// one, because others ask it too and all nodes must get the same weights.
[[nodiscard]] std::vector<NodeId> choose_peers(moa::PeerChoice choice,
                                               const std::vector<Candidate>& candidates,
                                               const PeerTraits& own, std::size_t count, Rng& rng);

}  // namespace murmur::node
