#pragma once

#include <string>

#include "net/endpoint.h"
#include "net/http_client.h"

namespace murmur::net {

/// Returns the bytes of a request. Requires headers without line breaks: they are our own.
/// The caller sends `more_bytes` of the body after them.
[[nodiscard]] std::string request_text(const HttpRequest& request, const Endpoint& endpoint,
                                       std::size_t more_bytes = 0);

}  // namespace murmur::net
