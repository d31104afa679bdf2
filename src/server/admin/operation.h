#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "api/chat/api_error.h"
#include "base/result.h"
#include "server/admin/cluster_service.h"
#include "server/admin/device_service.h"
#include "server/http/response.h"
#include "server/http/routes.h"
#include "server/http/send.h"
#include "server/http/service.h"

namespace murmur::http {

// Operations for the node's owner, on the node's own machine: leave the cluster, list its keys,
// change them, admit a device, remove or rename a member. Others are on the node's own device: get
// a model, use it, lend memory, open the page to phones.

/// Returns an empty object, or the node's reason as a 409.
[[nodiscard]] Response response_to(const Result<void>& result);

/// Returns why the operation is refused, beyond the gate's reasons: it comes from another machine
/// or from an account that does not own the node (403), or changes something without declaring a
/// JSON body, for which browsers send a preflight first (415).
[[nodiscard]] std::optional<openai::ApiError> operation_refusal(const Request& request);

/// Starts the operation. Its whole response goes into the outbox, now or later, if that still
/// exists: an operation that has begun continues without its client.
void start_operation(Operation operation, const Request& request, const ServerContext& context,
                     const std::shared_ptr<Outbox>& out);

/// Returns whether a member orders this one to take a new key, which only the server for peers
/// accepts (docs/dev/peer_protocol.md).
[[nodiscard]] bool is_new_key(const Request& request);
[[nodiscard]] Response take_new_key(const Request& request, ClusterService& cluster);

/// Passes the request on to the engine (Endpoint::Query); the response goes into the outbox as for
/// an operation.
void start_query(Request request, NodeService& service, const std::shared_ptr<Outbox>& out);

/// Returns the response for an operation that takes too long; it may still complete.
[[nodiscard]] Response operation_timeout();

[[nodiscard]] std::string to_json(const ModelsView& view);
/// Does the reverse. Returns nothing if the text is no list of models.
[[nodiscard]] std::optional<ModelsView> parse_models_view(std::string_view json);

}  // namespace murmur::http
