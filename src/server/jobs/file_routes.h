#pragma once

#include <optional>
#include <vector>

#include "api/attachments/file_parts.h"
#include "server/attachments/file_loader.h"
#include "server/http/route_family.h"
#include "server/jobs/job_call.h"

// OpenAI's Files API (docs/api/batches.md).

namespace murmur::http {

/// Writes the form's file to the store as it arrives. Leaves nothing behind if it fails.
[[nodiscard]] asio::awaitable<Response> post_file(JobCall& call);
[[nodiscard]] asio::awaitable<Response> get_files(JobCall& call);
[[nodiscard]] asio::awaitable<Response> get_file(JobCall& call);
[[nodiscard]] asio::awaitable<Response> remove_file(JobCall& call);
/// Returns whether the connection can continue.
[[nodiscard]] asio::awaitable<bool> get_file_content(JobCall& call);

/// Gives the bytes to those of a request's files that it names by an id from /v1/files, and adds
/// them to `memory`. Returns the error for the client, if any. All
/// arguments must outlive the coroutine.
[[nodiscard]] asio::awaitable<std::optional<Response>> load_stored_files(
    std::vector<openai::AttachedFile>& files, const Request& request, Connection& connection,
    FileMemory& memory);

}  // namespace murmur::http
