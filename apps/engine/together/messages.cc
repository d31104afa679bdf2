#include "messages.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <span>

namespace murmur::together {
namespace {

static_assert(std::endian::native == std::endian::little, "numbers are sent as they are stored");

using Words = std::vector<std::uint32_t>;
constexpr std::size_t kWordBytes = 4;
constexpr std::uint32_t kStreamsMax = 64;

std::string packed(const Words& words) {
  std::string bytes(words.size() * kWordBytes, '\0');
  std::memcpy(bytes.data(), words.data(), bytes.size());
  return bytes;
}

Words unpacked(std::string_view bytes) {
  if (bytes.empty() || bytes.size() % kWordBytes != 0) { return {}; }
  Words words(bytes.size() / kWordBytes);
  std::memcpy(words.data(), bytes.data(), bytes.size());
  return words;
}

}  // namespace

std::string head_of(Kind kind, std::size_t bytes) {
  return packed({static_cast<std::uint32_t>(kind), static_cast<std::uint32_t>(bytes)});
}

std::optional<std::string> read_message(const ReadBytes& read, Kind kind, std::size_t bytes_min,
                                        std::size_t bytes_max) {
  std::array<char, 2 * kWordBytes> raw{};
  if (!read(raw.data(), raw.size())) { return std::nullopt; }
  const Words head = unpacked({raw.data(), raw.size()});
  if (head[0] != static_cast<std::uint32_t>(kind) || head[1] < bytes_min || head[1] > bytes_max) {
    return std::nullopt;
  }
  std::string bytes(head[1], '\0');
  if (!read(bytes.data(), bytes.size())) { return std::nullopt; }
  return bytes;
}

std::string bytes_of(const Offer& offer) {
  return packed(
      {static_cast<std::uint32_t>(std::clamp(offer.layer_s * 1e9, 1.0, 4e9)), offer.spare_mib});
}

std::optional<Offer> parse_offer(std::string_view bytes) {
  const Words words = unpacked(bytes);
  if (words.size() != 2 || words[0] == 0) { return std::nullopt; }
  return Offer{words[0] * 1e-9, words[1]};
}

std::string bytes_of(const Order& order) {
  Words words{order.layers.begin, order.layers.end, order.streams, order.begin,
              static_cast<std::uint32_t>(order.ends.size())};
  words.insert(words.end(), order.ends.begin(), order.ends.end());
  words.insert(words.end(), order.tokens.begin(), order.tokens.end());
  return packed(words);
}

std::optional<Order> parse_order(std::string_view bytes, const OrderLimits& limits) {
  constexpr std::size_t kFields = 5;
  const Words words = unpacked(bytes);
  if (words.size() <= kFields || words[4] > words.size() - kFields) { return std::nullopt; }
  const auto ends = std::span(words).subspan(kFields, words[4]);
  const auto tokens = std::span(words).subspan(kFields + ends.size());
  Order order{{words[0], words[1]},
              words[2],
              words[3],
              {ends.begin(), ends.end()},
              {tokens.begin(), tokens.end()}};
  std::uint32_t at = order.begin;
  for (const std::uint32_t end : ends) {
    if (end <= at || end - at > kStepMax) { return std::nullopt; }
    at = end;
  }
  const bool fits = order.layers.begin < order.layers.end && order.layers.end < limits.layers &&
                    order.streams >= 1 && order.streams <= kStreamsMax && at <= limits.context &&
                    tokens.size() == at - order.begin &&
                    std::ranges::all_of(tokens, [&](auto it) { return it < limits.vocabulary; });
  if (!fits) { return std::nullopt; }
  return order;
}

}  // namespace murmur::together
