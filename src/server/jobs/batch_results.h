#pragma once

#include "server/jobs/job_call.h"

namespace murmur::http {

/// Sends a batch's results so far, in the order of its input: for a task in the input's format, and
/// otherwise as the lines of its output and error files. Returns whether the connection can
/// continue.
[[nodiscard]] asio::awaitable<bool> get_batch_results(JobCall& call);

}  // namespace murmur::http
