#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/result.h"
#include "base/time.h"
#include "cli/ask/ask_node.h"

namespace murmur::cli {

/// How long a node of `murmur run` waits for another question before it stops.
inline constexpr Duration kBackgroundIdle = std::chrono::minutes(5);

/// Returns the address of a ready node on this device that runs the model file. If there is none,
/// starts one in the background, at the usual port, or at any free one if that is taken; it
/// outlives this process. Shows on the terminal that it waits. The error says why there is no node,
/// or that the user cancelled.
///
/// With `context_tokens`, a background node that has fewer is replaced after its answers are done.
/// Any other node that has fewer is an error.
[[nodiscard]] Result<std::string> node_with(const std::string& model_path,
                                            std::optional<std::uint32_t> context_tokens,
                                            AskPlace place);

}  // namespace murmur::cli
