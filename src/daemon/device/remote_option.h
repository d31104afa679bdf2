#pragma once

#include "base/result.h"
#include "daemon/process/node_config.h"
#include "engine/remote_engine.h"

namespace murmur::daemon {

/// Returns the server given by `--engine` and the related flags, without its prompt templates.
/// Reads the key's file, which only its owner may read; sends a key to another machine only over
/// TLS. The error is one line that names the flag.
[[nodiscard]] Result<engine::RemoteConfig> remote_config(const NodeConfig& config);

}  // namespace murmur::daemon
