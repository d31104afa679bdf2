#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/chat/api_error.h"
#include "base/result.h"
#include "server/http/api_keys.h"
#include "server/http/cross_origin.h"
#include "server/http/request.h"

namespace murmur::http {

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

/// Returns whether the request has a valid key, as `Authorization: Bearer KEY` or `X-Api-Key: KEY`,
/// or needs none.
[[nodiscard]] bool shows_key(const Request& request, const ApiKeys& keys);
/// Returns a request's Request::owner.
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
