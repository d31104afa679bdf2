#pragma once

struct server_routes;

namespace murmur {

/// Removes `--cut-pairs-at N` from the arguments. From then on a query and a text to rerank are cut
/// until they have at most N tokens together, instead of being refused. Prints an error and returns
/// false if N is not a positive number.
[[nodiscard]] bool take_pair_limit(int& argc, char** argv);
/// Lets a request set that limit for itself, by the field `cut_pairs_at`.
void take_pair_limits_of(server_routes& routes);

}  // namespace murmur
