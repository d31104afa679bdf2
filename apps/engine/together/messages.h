#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "plan.h"

// The messages between two engines; docs/dev/peer_protocol.md describes them.
namespace murmur::together {

enum class Kind : std::uint8_t {
  Hello = 1,
  Filler,
  Offer,
  Order,
  Prefix,
  Input,
  Result,
  Text,
  Guesses
};

/// The writer measures the link by the time between two messages of this size.
inline constexpr std::size_t kFillerBytes = 384U << 10U;
inline constexpr std::size_t kHelloBytesMax = 1024;
inline constexpr std::size_t kOrderBytesMax = 8U << 20U;

/// Fills a buffer of this size, or returns false.
using ReadBytes = std::function<bool(char* into, std::size_t size)>;

[[nodiscard]] std::string head_of(Kind kind, std::size_t bytes);
/// Returns the next message, or nothing unless it has this kind and a size within these limits.
[[nodiscard]] std::optional<std::string> read_message(const ReadBytes& read, Kind kind,
                                                      std::size_t bytes_min, std::size_t bytes_max);

struct Offer {
  double layer_s = 0;           ///< see Speed
  std::uint32_t spare_mib = 0;  ///< for a cache
};

[[nodiscard]] std::string bytes_of(const Offer& offer);
[[nodiscard]] std::optional<Offer> parse_offer(std::string_view bytes);

/// A partner's part of a prompt.
struct Order {
  Layers layers;
  std::uint32_t streams = 1;        ///< of the writer's cache, whose saved form depends on them
  std::uint32_t begin = 0;          ///< the position of the first of `tokens`
  std::vector<std::uint32_t> ends;  ///< the position after each step
  std::vector<std::int32_t> tokens;
};

struct OrderLimits {
  std::uint32_t layers = 0;
  std::uint32_t vocabulary = 0;
  std::uint32_t context = 0;
};

[[nodiscard]] std::string bytes_of(const Order& order);
/// Returns nothing unless a model with these limits can compute every step.
[[nodiscard]] std::optional<Order> parse_order(std::string_view bytes, const OrderLimits& limits);

}  // namespace murmur::together
