#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace murmur::models {

/// A small, well-tested instruct model with a short name.
struct KnownModel {
  std::string_view name;
  std::string_view repo;  ///< on the hub
  std::string_view quant;
  std::uint64_t file_bytes;  ///< approximate
  /// The approximate memory for a node with 4,096 tokens of context: the file, the context's cache
  /// (16 bits for each number), and kOtherBytes. Calculated, not measured.
  std::uint64_t memory_bytes;
};

/// Buffers of the engine and the node itself, as part of `memory_bytes`.
inline constexpr std::uint64_t kOtherBytes = 300'000'000;

/// Returns the models, small ones first.
[[nodiscard]] std::span<const KnownModel> catalogue();
/// Returns the recommended reranker, which is not among them. Its `file_bytes` are those of the
/// download, and its `memory_bytes` come on top of the node's.
[[nodiscard]] const KnownModel& known_reranker();
/// Finds either kind, and ignores case. Returns null if there is no such model.
[[nodiscard]] const KnownModel* find_known(std::string_view name);

}  // namespace murmur::models
