#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "server/http/response.h"
#include "server/http/routes.h"
#include "server/http/service.h"

namespace murmur::http {

/// Returns the models that a client can name: the plans, `local`, and the local model's own name
/// once it is known, and then those of Status::models.
[[nodiscard]] std::vector<std::string> model_names(const NodeService::Status& status);
/// Returns a few lines for a client that opens the node's address: what it is, and the URLs for
/// other clients. Browsers get the page (page.h), if the build has one. `address` is the URL as it
/// was opened, such as http://127.0.0.1:8411.
[[nodiscard]] Response front_page(const NodeService::Status& status, std::string_view address);
/// GET /v1/models. `created_s`: Unix time.
[[nodiscard]] Response models_response(const NodeService::Status& status, std::int64_t created_s);
/// GET /v1/models/NAME, where NAME is percent-encoded; 404 if there is no such model.
[[nodiscard]] Response model_response(const NodeService::Status& status, std::int64_t created_s,
                                      std::string_view path);
inline constexpr std::string_view kModelPrefix = "/v1/models/";
/// Returns a 404 that lists the available models.
[[nodiscard]] openai::ApiError model_not_found(const NodeService::Status& status);
/// GET /health: 200 if the node accepts prompts, 503 while it is loading, draining or without an
/// engine. A node that has no model accepts prompts while a peer is up. Both include the node's
/// status.
[[nodiscard]] Response health_response(const NodeService::Status& status);
/// The same for clients that need a key and have none: only whether the node accepts prompts.
[[nodiscard]] Response short_health_response(const NodeService::Status& status);

/// Answers Ollama's GET /api/version, /api/tags and /api/ps, and POST /api/show and /api/pull.
/// `unknown_model` is as in chat.h: unless it is empty, every model can be shown. `started_s`: Unix
/// time. /api/tags also lists each model under those of the `pulled` names that mean it.
[[nodiscard]] Response ollama_info(const Request& request, const NodeService::Status& status,
                                   const std::string& unknown_model, std::int64_t started_s,
                                   const std::vector<std::string>& pulled = {});
/// Returns the model that the body of such a POST names.
[[nodiscard]] std::string ollama_model_in(const openai::Field& body);
/// Returns a hash by which Ollama's clients tell models apart.
[[nodiscard]] std::string digest_of(const std::string& name);

}  // namespace murmur::http
