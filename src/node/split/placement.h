#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "node/split/model_shape.h"
#include "node/split/speeds.h"

namespace murmur::split {

/// A device that can hold a part of a model.
struct Device {
  std::string name;
  std::uint64_t bytes = 0;  ///< the most that its part may take
  Speeds speeds;            ///< empty: not measured
  double round_trip_s = 0;  ///< from the head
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
  std::vector<Share> shares;  ///< in the order of their layers; the first is the head's
  double tokens_per_s = 0;    ///< predicted; 0: a device was not measured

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
/// stays there. Otherwise the result has the fewest devices that write nearly as fast as any choice
/// does. The head always keeps the model's ends. Lenders have the weights of an `earlier`
/// placement in their caches, so that one wins if it still fits and is nearly as fast.
[[nodiscard]] std::variant<Placement, Shortfall> place(const ModelShape& model,
                                                       std::uint64_t tokens, const Device& head,
                                                       std::vector<Device> lenders,
                                                       const std::vector<Share>& earlier = {});

}  // namespace murmur::split
