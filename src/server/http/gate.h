#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/chat/api_error.h"
#include "base/result.h"
#include "server/http/response.h"
#include "server/http/routes.h"

namespace murmur::http {

/// Has the certificate of the link for phones. It needs no key, because a client must not send one
/// before it trusts the node.
inline constexpr std::string_view kPhoneCertificatePath = "/murmur/phone/certificate";

/// The length of a key; shorter ones could be guessed.
inline constexpr std::size_t kApiKeyBytesMin = 16;
inline constexpr std::size_t kApiKeyBytesMax = 512;

/// Requires visible ASCII without spaces, because a header carries the key. Errors do not repeat
/// it.
[[nodiscard]] Result<void> check_api_key(std::string_view key);
/// Reads a file with one key per line, at least one; ignores empty lines and lines that begin with
/// #. The error names the line, and repeats no key.
[[nodiscard]] Result<std::vector<std::string>> parse_api_keys(std::string_view text);

/// Controls access to a node: allows everybody, or only clients with one of its keys. Stores only
/// the SHA-256 of each key. A comparison takes the same time for every wrong key.
class ApiKeys {
 public:
  ApiKeys() = default;  ///< everybody
  explicit ApiKeys(const std::vector<std::string>& keys);

  /// Returns whether a key is needed at all.
  [[nodiscard]] bool needed() const { return !digests_.empty(); }
  [[nodiscard]] bool hold(std::string_view key) const;

  /// If set, what clients store belongs to this owner, whichever key they have.
  std::string shared_owner;
  /// If set, is called whenever a client shows one of the keys.
  std::function<void()> on_use;

 private:
  std::vector<std::string> digests_;
};

// Web pages of other origins that may use a node (CORS: the Fetch standard, "HTTP CORS protocol"):
// only those whose origins the node's owner names.

/// Parses an origin as browsers write it: "https://host", "http://host:port", in lower case. The
/// error says what is wrong; "*" and "null" are invalid.
[[nodiscard]] Result<std::string> parse_origin(std::string_view text);

class AllowedOrigins {
 public:
  AllowedOrigins() = default;  ///< none
  /// Requires origins as parse_origin() returns them.
  explicit AllowedOrigins(std::vector<std::string> origins) : origins_(std::move(origins)) {}

  [[nodiscard]] bool any() const { return !origins_.empty(); }
  [[nodiscard]] bool hold(std::string_view origin) const;

 private:
  std::vector<std::string> origins_;
};

/// Returns the header lines that let a page read the answer; empty if no origin is allowed.
[[nodiscard]] std::string cross_origin_lines(const Request& request, const AllowedOrigins& allowed);

/// Returns whether a browser asks if a page may send a request (OPTIONS with the method to come).
[[nodiscard]] bool is_preflight(const Request& request);
/// Returns the response that permits it. Requires an allowed origin.
[[nodiscard]] Response preflight_response(const Request& request);

/// Parses a host name for --host-name and returns it in lower case. The error says what is wrong.
[[nodiscard]] Result<std::string> parse_host_name(std::string_view text);

/// Returns why a request is refused, or nothing if it is accepted. A page in the user's browser can
/// send requests to the user's own machine. It must not use that machine's time or read its
/// answers:
/// - an `Origin` that is neither the request's own host nor among `allowed`: 403; the owner's
/// routes allow no other origin at all;
/// - a browser's POST with a body of a type that a page may send without a preflight (CORS's
/// "simple" types): 415. From a browser only application/json is valid, or no type at all, which no
/// browser sends. Other programs may send any type: curl's default is that of a form;
/// - on a loopback listener, a `Host` that a web site could have: 403. That is a sign of DNS
/// rebinding: the page's own name, resolved to 127.0.0.1. No site can have localhost or the names
/// by which containers reach their host; `own_names` are names that the node's owner added.
[[nodiscard]] std::optional<openai::ApiError> refusal(
    const Request& request, bool on_loopback, const AllowedOrigins& allowed = {},
    const std::vector<std::string>& own_names = {});

/// Returns whether a proxy or a tunnel has passed the request on, whatever its socket says: it
/// has a proxy's header, or its `Host` is neither this machine's loopback nor the node's port.
[[nodiscard]] bool came_by_proxy(const Request& request, std::uint16_t own_port);

/// Returns whether the request's `Host` could be a web site's name. On a listener that takes any
/// name, that site's page in the owner's browser may have sent it (DNS rebinding). Names of home
/// networks, and those that begin with this machine's own, do not count.
[[nodiscard]] bool may_name_web_site(const Request& request,
                                     const std::vector<std::string>& own_names);

/// Returns whether the request has a valid key, as `Authorization: Bearer KEY` or `X-Api-Key: KEY`,
/// or needs none.
[[nodiscard]] bool shows_key(const Request& request, const ApiKeys& keys);
/// Returns the Request::owner of a request that shows one of the keys.
[[nodiscard]] std::string owner_of(const Request& request, const ApiKeys& keys);
/// Returns a 401 if the request lacks a key that it needs. These need none: for the node's health,
/// for the page, which asks its user for the key, and a browser's preflight, which cannot carry
/// one.
[[nodiscard]] std::optional<openai::ApiError> key_refusal(const Request& request,
                                                          const ApiKeys& keys);

/// Returns whether the body's type is given as application/json.
[[nodiscard]] bool says_json(const Request& request);

/// Returns whether it is POST /v1/chat/completions with `Murmur-Run`: all that a server for peers
/// accepts.
[[nodiscard]] bool asks_for_proposal(const Request& request);
/// Returns the error for anything else on such a server: 403.
[[nodiscard]] openai::ApiError proposals_only();

}  // namespace murmur::http
