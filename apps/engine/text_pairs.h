#pragma once

namespace murmur {

/// Removes `--cut-pairs-at N` from the arguments. From then on a query and a text to rerank are cut
/// until they have at most N tokens together, instead of being refused. Prints an error and returns
/// false if N is not a positive number. A request may set its own limit, as `cut_pairs_at`.
[[nodiscard]] bool take_pair_limit(int& argc, char** argv);

}  // namespace murmur
