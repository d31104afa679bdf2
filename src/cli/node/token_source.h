#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/join_token.h"

namespace murmur::cli {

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
