#pragma once

struct server_routes;  // NOLINT(readability-identifier-naming): llama.cpp's

namespace murmur {

/// Removes `--cut-pairs-at N` from the arguments. From then on a query and a text to rerank are cut
/// until they have at most N tokens together, instead of being refused. Prints an error and returns
/// false if N is not a positive number. A request may set its own limit, as `cut_pairs_at`.
[[nodiscard]] bool take_pair_limit(int& argc, char** argv);

/// Makes the answer to a request for reranking say how many tokens were cut, as `murmur_truncated`.
void tell_of_cut_pairs(server_routes& routes);

}  // namespace murmur
