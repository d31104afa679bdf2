#pragma once

#include <string>

#include "daemon/process/node_config.h"

namespace murmur::daemon {

/// Returns the absolute path of the node's model or script, or its engine's URL.
[[nodiscard]] std::string model_source(const NodeConfig& config);

/// Returns the hash by which other nodes recognise equal models. It is empty for another server's
/// model and for a file that cannot be read; then they compare names.
[[nodiscard]] std::string hash_of_model_source(const NodeConfig& config);

}  // namespace murmur::daemon
