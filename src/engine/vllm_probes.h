#pragma once

#include <boost/asio/awaitable.hpp>

#include "engine/remote_server.h"
#include "net/http_client.h"

namespace murmur::engine {

/// Adds to `server` what a vLLM can do with tools, thoughts and pictures. That depends on its flags
/// and on its model's template, which it does not tell. So it is tried, which generates two tokens.
[[nodiscard]] boost::asio::awaitable<void> probe_vllm(net::HttpClient& client,
                                                      RemoteServer& server);

}  // namespace murmur::engine
