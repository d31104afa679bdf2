#pragma once

#include <string>

#include "api/chat/chat_request.h"
#include "server/http/service.h"

namespace murmur::http {

/// Returns the name under which the node lists the model that a client has `named`. Capitals do not
/// count, and Ollama's clients may add the tag "latest". An unknown name is returned without that
/// tag.
[[nodiscard]] std::string listed_name(const std::string& named, openai::ApiFormat api_format,
                                      const NodeService::Status& status);
[[nodiscard]] bool is_listed(const std::string& named, const NodeService::Status& status);

/// Returns the best offer of the model with this listed name, or with `here` that of this device.
/// Returns null if there is none.
[[nodiscard]] const wire::ModelOffer* offer_of(std::string_view name,
                                               const NodeService::Status& status,
                                               bool here = false);
/// Does the same, but returns null for the node's own model unless that is set aside.
[[nodiscard]] const wire::ModelOffer* on_demand(std::string_view name,
                                                const NodeService::Status& status);

}  // namespace murmur::http
