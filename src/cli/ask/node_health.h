#pragma once

#include <cstdint>
#include <string>

#include "cli/ask/ask_node.h"
#include "cli/ask/node_address.h"

namespace murmur::cli {

/// A node's answer at /health.
struct NodeHealth {
  std::string status;      ///< "ok", "loading", "draining", "engine_lost"; empty: no answer
  std::string model;       ///< empty: unknown
  std::string name;        ///< the node's, as others see it; empty: unknown
  std::uint64_t jobs = 0;  ///< running and waiting
  std::uint64_t context_tokens = 0;  ///< 0: unknown
};
[[nodiscard]] NodeHealth fetch_health(AskPlace place, const NodeAddress& node);

}  // namespace murmur::cli
