#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "cli/options/options.h"
#include "cluster/gossip/join_token.h"
#include "daemon/settings/cluster_config.h"

namespace murmur::cli {

/// The cluster flags as they were typed.
struct ClusterFlags {
  std::string gossip;                ///< ADDRESS[:PORT]; empty: not given
  std::vector<std::string> join_at;  ///< HOST[:PORT]
  bool no_key = false;
  std::vector<std::string> idle;  ///< names of given flags that have no effect without gossip
};

/// Parsing writes into `flags` and `cluster`, which must outlive it.
void add_cluster_flags(Options& options, ClusterFlags& flags, daemon::ClusterConfig& cluster);

/// Converts the flags into settings. `cluster.start`, and a token's key and seeds, must be set
/// already. `own_addresses` are this machine's, the likeliest first. `up` and `join` use the first
/// one by default, or loopback if all seeds are there or until there is one. The error is one line.
[[nodiscard]] Result<void> apply_cluster_flags(const ClusterFlags& flags,
                                               const std::vector<std::string>& own_addresses,
                                               daemon::ClusterConfig& cluster);

/// The source of a join token: a word, a file, or standard input. Other users of the machine can
/// read a command line.
struct TokenSource {
  std::vector<std::string> words;  ///< on the command line
  std::string file;                ///< --token-file; empty: not given
};

/// Requires that there is a source. Reads the token, from one line of standard input if the word is
/// "-". The error is one line, and does not repeat the token.
[[nodiscard]] Result<gossip::JoinToken> read_token(const TokenSource& source);

}  // namespace murmur::cli
