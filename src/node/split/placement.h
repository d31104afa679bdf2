#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace murmur::split {

/// The number by which ggml and GGUF name a way to store weights, such as 12 for Q4_K.
using WeightType = std::uint32_t;

/// Weights that stay together on one device.
struct ModelPart {
  std::uint64_t bytes = 0;
  /// The bytes that each token reads. With experts, they are fewer than all.
  std::map<WeightType, std::uint64_t> read;
  std::uint64_t cache_bytes = 0;   ///< for one token of the context
  std::uint64_t expert_bytes = 0;  ///< among `bytes`
  std::uint64_t state_bytes = 0;   ///< of a recurrent layer, which each token rewrites
  std::uint64_t attention = 0;     ///< the multiplications of a token for each earlier one
};

/// The sizes of a model that decide its memory and its speed.
struct ModelShape {
  std::vector<ModelPart> layers;
  ModelPart ends;           ///< the table of tokens, the output layer and all the rest
  std::uint64_t width = 0;  ///< numbers that pass from one layer to the next for a token
  std::uint64_t vocabulary = 0;
  /// So many last layers share a cache. Across a cut, all of it would travel with each token.
  std::size_t tied_layers = 0;
  /// The head keeps these beside the weights: copies of recurrent states.
  std::uint64_t extra_bytes = 0;
  double share_of_experts = 1;   ///< that a token uses
  bool has_tied_output = false;  ///< the table of tokens is the output layer too

  [[nodiscard]] bool may_cut_after(std::size_t count) const {
    return count + tied_layers <= layers.size() || count == layers.size();
  }
};

/// Returns the bytes that all layers keep for one token of the context.
[[nodiscard]] std::uint64_t cache_bytes(const ModelShape& model);

/// Returns the memory of a layer with a context of `tokens`.
[[nodiscard]] inline std::uint64_t layer_bytes(const ModelPart& layer, std::uint64_t tokens) {
  return layer.bytes + layer.cache_bytes * tokens;
}

/// Returns the memory that an engine needs for the model's ends and its first `layers` layers,
/// with a context of `tokens` in all slots together.
[[nodiscard]] std::uint64_t head_bytes(const ModelShape& model, std::uint64_t tokens,
                                       std::size_t layers);

/// Returns the memory that a worker needs for `count` layers from `first` on.
[[nodiscard]] std::uint64_t lender_bytes(const ModelShape& model, std::uint64_t tokens,
                                         std::size_t first, std::size_t count);

/// Returns the memory that the model needs on one device.
[[nodiscard]] inline std::uint64_t whole_bytes(const ModelShape& model, std::uint64_t tokens) {
  return head_bytes(model, tokens, model.layers.size());
}

/// The bytes of weights that a device multiplies in a second while it writes, as measured.
using Speeds = std::map<WeightType, double>;
/// Added to a type, it names the speed during prefill, where each token counts the weights again.
inline constexpr WeightType kPrefill = 1000;
inline constexpr WeightType kUsualType = 12;  ///< Q4_K
/// Stands for a type: the multiplications that attention does in a second of prefill.
inline constexpr WeightType kAttention = kPrefill + 999;
inline constexpr double kPageTokens = 600;

/// Returns the time that a token takes in this part. A type that was not measured counts as the
/// median of the others. Requires a measured type.
[[nodiscard]] double seconds_for(const ModelPart& part, const Speeds& speeds);

/// Besides its products, a layer attends, normalises, and lets its threads meet. With a short
/// prompt that takes about as long as so many bytes of weights, which matters for small models.
inline constexpr double kLayerOverheadBytes = 2e6;

/// A GPU that the engine uses.
struct Card {
  std::string name = {};          ///< the driver's
  std::string device = {};        ///< llama.cpp's, such as "Vulkan0"
  std::uint64_t bytes = 0;        ///< the most that models may take
  std::uint64_t spare_bytes = 0;  ///< stay free beside those
  Speeds speeds = {};
  bool shares_memory = false;  ///< with the processor
  bool is_required = false;    ///< by its owner, even if it is slow
};

/// A device that can hold a part of a model.
struct Device {
  std::string name;
  std::uint64_t bytes = 0;        ///< the most that its part may take
  Speeds speeds;                  ///< empty: not measured
  double round_trip_s = 0;        ///< from the head
  std::optional<Card> card = {};  ///< counts only on the head
};

/// The part of the head's share that is on its card: the model's last layers and its output layer.
struct CardShare {
  std::uint32_t layers = 0;
  std::uint32_t without_experts = 0;  ///< the first so many leave their experts to the processor
  std::uint64_t bytes = 0;

  friend bool operator==(const CardShare&, const CardShare&) = default;
};

/// The part of a model on one device.
struct Share {
  std::string device;
  std::uint32_t layers = 0;
  std::uint64_t bytes = 0;

  friend bool operator==(const Share&, const Share&) = default;
};

/// The devices on which a model stands.
struct Placement {
  std::vector<Share> shares;       ///< in the order of their layers; the first is the head's
  double tokens_per_s = 0;         ///< predicted; 0: a device was not measured
  double prompt_tokens_per_s = 0;  ///< likewise, for kPageTokens
  CardShare card = {};
  double ten_pages_s = 0;  ///< likewise; attention makes that longer than ten single pages

  [[nodiscard]] bool is_split() const { return shares.size() > 1; }
  friend bool operator==(const Placement&, const Placement&) = default;
};

/// The memory that a model lacks.
struct Shortfall {
  std::uint64_t bytes = 0;  ///< the model fits if one more device lends so much
  /// The head itself lacks `bytes` for the model's ends, so no lender helps.
  bool on_head = false;

  friend bool operator==(const Shortfall&, const Shortfall&) = default;
};

/// Places a model with a context of `tokens` in all slots together. A model that fits the head
/// stays there. Otherwise the result has the fewest devices that read and write nearly as fast as
/// any choice. The head keeps the model's ends. Lenders have the weights of an `earlier`
/// placement in their caches, so that one wins if it still fits and is nearly as fast.
[[nodiscard]] std::variant<Placement, Shortfall> place(const ModelShape& model,
                                                       std::uint64_t tokens, const Device& head,
                                                       std::vector<Device> lenders,
                                                       const std::vector<Share>& earlier = {});
/// Returns nothing if the device's memory and card cannot hold the model.
[[nodiscard]] std::optional<Placement> place_alone(const ModelShape& model, std::uint64_t tokens,
                                                   const Device& device);

}  // namespace murmur::split
