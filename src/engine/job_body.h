#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "base/failure.h"
#include "base/result.h"
#include "engine/engine_job.h"
#include "engine/prompt_fitting.h"
#include "engine/server_traits.h"

namespace murmur::engine {

/// Returns the body to send to the server for a job's next answer, fitted into the context: without
/// the oldest turns if its client allows that, and with shortened proposals. Notes in the job what
/// was left out. `job` must outlive the coroutine.
[[nodiscard]] boost::asio::awaitable<Result<std::string, Failure>> body_for(EngineJob& job,
                                                                            ServerTraits traits,
                                                                            FittingContext context);

}  // namespace murmur::engine
