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

}  // namespace murmur::http
