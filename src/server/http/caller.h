#pragma once

#include <optional>

#include "server/http/response.h"
#include "server/http/routes.h"
#include "server/http/server_context.h"

// Decides whose request it is, and what guests cannot reach (docs/api.md, "Access").

namespace murmur::http {

struct Visitor;

/// Sets the request's `owner`, `is_guest`, `is_here` and `account`. Drops a guest's
/// idempotency key if another guest could guess it. Requires that it shows a key if it needs one.
void identify(Request& request, const Visitor& visitor, const ServerContext& context);

/// Returns the answer for a guest who asks for stored work by anything but its random id: an empty
/// list that says why it is empty, or a 403 for a library. Returns nothing for any other request.
[[nodiscard]] std::optional<Response> closed_to_guest(const Request& request);

}  // namespace murmur::http
