#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "engine/gguf_check.h"
#include "node/split/placement.h"

namespace murmur::engine {

/// Returns the shape of a model whose tensors are all in `summary`. A recurrent layer keeps a state
/// for each of the `slots`, which counts with its weights.
[[nodiscard]] split::ModelShape shape_of(const GgufSummary& summary, std::uint32_t slots = 1);

/// Reads the shape of a model from the heads of its files. Errors are those of check_gguf().
[[nodiscard]] Result<split::ModelShape> read_shape(const std::string& path,
                                                   std::uint32_t slots = 1);

}  // namespace murmur::engine
