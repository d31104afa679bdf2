#pragma once

#include <string_view>

#include "base/ids.h"
#include "net/eviction.h"
#include "server/http/routes.h"

namespace murmur::http {

/// Returns the client that a request counts for in the queue (base/client_id.h). The party is a
/// valid key, else the `fingerprint` of a peer's TLS identity, else the `network`. Its programs
/// differ in address, User-Agent or unchecked key; those of a peer in `Murmur-Client`. The id tells
/// peers nothing about these, and is another one after each start, so it must not be stored.
[[nodiscard]] ClientId client_of(const Request& request, net::ClientNetwork network,
                                 std::string_view fingerprint);

/// Returns the client for stored work, of which only its Request::owner is known. With a key, it
/// has the same party as that key's requests.
[[nodiscard]] ClientId client_of_owner(std::string_view owner);

/// Returns the owner and the sources of a request's text, and the widest audience that it can have.
/// A member's text keeps the custody that came with it; `fingerprint` is that member's, or empty.
/// Requires the request's `owner` and `client`.
[[nodiscard]] prompt::Custody custody_of(const Request& request, std::string_view fingerprint = {});

}  // namespace murmur::http
