#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "engine/gguf_check.h"
#include "node/split/placement.h"

namespace murmur::engine {

/// A recurrent state cannot step back, so each slot keeps at least this many copies of it. Further
/// ones may take half as much memory as the prompt cache (apps/engine/checkpoints.h).
inline constexpr std::uint64_t kCheckpoints = 4;
/// The guesses that one step of such a model can check. Each needs one more copy of the state.
inline constexpr std::uint32_t kRecurrentGuesses = 3;

/// Returns the memory of a projector with a file of this size, while it reads a picture.
[[nodiscard]] constexpr std::uint64_t memory_to_see(std::uint64_t projector_bytes) {
  return projector_bytes == 0 ? 0 : projector_bytes + 250'000'000;
}

/// Returns the shape of a model whose tensors are all in `summary`. A recurrent layer keeps a state
/// for each of the `slots`, which counts with its weights.
[[nodiscard]] split::ModelShape shape_of(const GgufSummary& summary, std::uint32_t slots = 1);

/// Reads the shape of a model from the heads of its files. Errors are those of check_gguf().
[[nodiscard]] Result<split::ModelShape> read_shape(const std::string& path,
                                                   std::uint32_t slots = 1);

}  // namespace murmur::engine
