#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/endpoint.h"
#include "cluster/gossip/keyring.h"

namespace murmur::gossip {

/// The data that a device needs to join a cluster: the cluster's key, and the addresses of some
/// members. It is secret, because it contains the key.
struct JoinToken {
  static constexpr std::size_t kSeedsMax = 8;

  Key key;
  std::vector<Endpoint> seeds;  ///< at most kSeedsMax; none: to be found on the local network
};

/// Returns the token as a text for people: "murmur-" and groups of letters and digits (Crockford's
/// base 32, without letters that look like others). It is safe in a shell, a URL and a chat.
[[nodiscard]] std::string to_text(const JoinToken& token);

/// Reads a token. Ignores case, and spaces and line ends around it, and reads o, i and l as the
/// digits that Crockford gives them. The error says what is wrong: not a token, cut, mistyped (by
/// its checksum), or from a later version.
[[nodiscard]] Result<JoinToken> parse_join_token(std::string_view text);

}  // namespace murmur::gossip
