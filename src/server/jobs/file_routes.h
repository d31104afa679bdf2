#pragma once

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

}  // namespace murmur::http
