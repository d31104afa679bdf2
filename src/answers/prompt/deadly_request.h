#pragma once

#include <string_view>

namespace murmur::prompt {

/// The words with which a node refuses a request that has ended its engine. The node that asked
/// recognises them, and spares further engines.
inline constexpr std::string_view kEngineDiedTwice = "the engine died twice on this request";

}  // namespace murmur::prompt
