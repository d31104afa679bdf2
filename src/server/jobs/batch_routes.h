#pragma once

#include "server/jobs/job_call.h"

// OpenAI's Batch API, and DELETE for a batch (docs/api/batches.md).

namespace murmur::http {

/// Answers once the batch is safe on the disk. A request whose Request::work_id has made a batch
/// already gets that batch.
[[nodiscard]] asio::awaitable<Response> post_batch(JobCall& call);
/// Shows how a task would read the start of a file, and keeps nothing.
[[nodiscard]] asio::awaitable<Response> post_batch_preview(JobCall& call);
[[nodiscard]] asio::awaitable<Response> get_batches(JobCall& call);
[[nodiscard]] asio::awaitable<Response> get_batch(JobCall& call);
[[nodiscard]] asio::awaitable<Response> post_batch_cancel(JobCall& call);
[[nodiscard]] asio::awaitable<Response> remove_batch(JobCall& call);

/// Sends a batch's results so far, in the order of its input: for a task in the input's format, and
/// otherwise as the lines of its output and error files. Returns whether the connection can
/// continue.
[[nodiscard]] asio::awaitable<bool> get_batch_results(JobCall& call);

}  // namespace murmur::http
