#pragma once

#include "server/http/route_family.h"

namespace murmur::http {

/// Answers Ollama's POST /api/pull. It downloads a model that no device has, if the client is on
/// this machine, and stops that if the client hangs up. Returns whether the connection can go on.
[[nodiscard]] asio::awaitable<bool> answer_pull(Request request, Connection& connection);
/// Returns the names that clients have pulled, since they then look for those in the list.
[[nodiscard]] std::vector<std::string> pulled_names(const DeviceService& device);

}  // namespace murmur::http
