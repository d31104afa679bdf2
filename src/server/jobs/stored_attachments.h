#pragma once

#include <optional>
#include <vector>

#include "api/documents/attached_file.h"
#include "server/documents/intake.h"
#include "server/http/route_family.h"

namespace murmur::http {

/// Gives the bytes to those of a request's files that it names by an id from /v1/files, and adds
/// them to `memory`. Returns the error for the client, if any. All
/// arguments must outlive the coroutine.
[[nodiscard]] asio::awaitable<std::optional<Response>> load_stored_files(
    std::vector<openai::AttachedFile>& files, const Request& request, Connection& connection,
    FileMemory& memory);

}  // namespace murmur::http
