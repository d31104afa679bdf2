#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace murmur::together {

/// The fast attention of earlier releases needs this many tokens in a step.
inline constexpr std::uint32_t kStepMin = 64;
inline constexpr std::uint32_t kStepMax = 256;

/// The layers from `begin` to before `end`.
struct Layers {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
  [[nodiscard]] bool has(std::uint32_t layer) const { return layer >= begin && layer < end; }
};

/// The bytes that a model's layers leave behind. Last layers that keep nothing are not listed.
struct Shape {
  struct Layer {
    std::size_t token_bytes = 0;  ///< keys and values
    std::size_t state_bytes = 0;  ///< a recurrent state, whatever the number of tokens
  };
  std::vector<Layer> layers;
  std::size_t activation_bytes = 0;  ///< of one token

  [[nodiscard]] std::uint32_t count() const { return static_cast<std::uint32_t>(layers.size()); }
  /// Returns the size of a step's result: the activations, then all that these layers keep.
  [[nodiscard]] std::size_t result_bytes(Layers some, std::size_t tokens) const;
  /// Returns the most that a partner needs for its cache and the writer's prefix, in MiB.
  [[nodiscard]] std::size_t needed_mib(std::size_t tokens, std::size_t streams) const {
    return (result_bytes({0, count()}, tokens) * (streams + 1) >> 20U) + 1;
  }
};

struct Speed {
  double layer_s = 0;  ///< for one token in one layer; > 0
  double bytes_per_s = 0;
};

struct Work {
  std::uint32_t tokens = 0;
  std::size_t prefix_bytes = 0;  ///< the writer's cache, which each partner needs first
  double layer_s = 0;            ///< the writer's
};

struct Plan {
  struct Share {
    std::size_t partner = 0;  ///< an index into the speeds
    Layers layers;
  };
  std::vector<Share> shares;  ///< in the order of their layers; the writer has the rest
  std::uint32_t step_tokens = 0;
  double first_result_s = 0;  ///< the time until the writer can begin
  double gain = 0;            ///< the time alone, divided by the time together
};

/// Returns the fastest pipeline with at least one partner, even if it gains nothing. Returns
/// nothing without a partner, or with fewer than two layers.
[[nodiscard]] std::optional<Plan> best_plan(const Shape& shape, const Work& work,
                                            std::span<const Speed> partners);

/// Returns where the steps from `begin` to `end` end. No step crosses one of `stops`, or has more
/// than kStepMax tokens.
[[nodiscard]] std::vector<std::uint32_t> step_ends(std::uint32_t begin, std::uint32_t end,
                                                   std::uint32_t step_tokens,
                                                   std::span<const std::int32_t> stops);

}  // namespace murmur::together
