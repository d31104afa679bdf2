#pragma once

#include <string>

#include "base/result.h"
#include "daemon/process/node_config.h"

namespace murmur::cli {

/// Replaces the name in `config.reranker` by its file, which it pulls if necessary. The error is
/// the exit code, and was reported.
[[nodiscard]] Result<void, int> get_reranker(const std::string& command,
                                             daemon::NodeConfig& config);

}  // namespace murmur::cli
