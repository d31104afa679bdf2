#pragma once

#include "server/jobs/job_call.h"

// OpenAI's Batch API, and DELETE for a batch (docs/api/batches.md).
namespace murmur::http {

/// Answers once the batch is safe on the disk. A request whose Request::work_id has made a batch
/// already gets that batch.
[[nodiscard]] asio::awaitable<Response> post_batch(JobCall& call);
[[nodiscard]] asio::awaitable<Response> get_batches(JobCall& call);
[[nodiscard]] asio::awaitable<Response> get_batch(JobCall& call);
[[nodiscard]] asio::awaitable<Response> post_batch_cancel(JobCall& call);
[[nodiscard]] asio::awaitable<Response> remove_batch(JobCall& call);

}  // namespace murmur::http
