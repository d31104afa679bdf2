#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "base/result.h"
#include "daemon/core/engine_links.h"

namespace murmur::daemon {

/// Asks a model that has just loaded a few questions which every working model can answer. The
/// error, "model_failed_trial", quotes a wrong answer. An engine that is too slow to tell passes.
[[nodiscard]] boost::asio::awaitable<Result<void>> try_model(EngineLink& link);

}  // namespace murmur::daemon
