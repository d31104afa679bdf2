#include "cluster/membership/lending_facts.h"

#include <algorithm>
#include <charconv>

#include "base/base64.h"
#include "base/hex.h"

// The tag is base64 of big-endian numbers, whose widths in bytes are:
//   flags 1, missing MiB or kept layers 3, offered MiB 3, speed 2,
//   and with kHasLease: head 4, layers 2, held MiB 3.
namespace murmur::membership {
namespace {

constexpr std::uint64_t kLends = 1;
constexpr std::uint64_t kHasLease = 2;
constexpr std::uint64_t kLacksMemory = 4;

constexpr std::size_t kBytesWithoutLease = 9;
constexpr std::size_t kBytesWithLease = 18;
constexpr std::size_t kHeadBytes = LeaseFacts::kHeadDigits / 2;
constexpr std::uint64_t kSizeStep = 1U << 20U;
constexpr std::uint64_t kSpeedStep = 10'000'000;

void put_number(std::string& bytes, std::uint64_t number, std::size_t width) {
  number = std::min(number, (std::uint64_t{1} << (8 * width)) - 1);
  for (std::size_t i = width; i > 0; --i) {
    bytes += static_cast<char>((number >> (8 * (i - 1))) & 0xffU);
  }
}

std::uint64_t take_number(std::string_view& bytes, std::size_t width) {
  std::uint64_t number = 0;
  for (const char byte : bytes.substr(0, width)) {
    number = (number << 8U) | static_cast<unsigned char>(byte);
  }
  bytes.remove_prefix(width);
  return number;
}

std::uint64_t steps_above(std::uint64_t number, std::uint64_t step) {
  return (number / step) + (number % step == 0 ? 0 : 1);
}

std::uint64_t head_number(std::string_view fingerprint) {
  const std::string_view digits = fingerprint.substr(0, LeaseFacts::kHeadDigits);
  std::uint64_t number = 0;
  (void)std::from_chars(digits.data(), digits.data() + digits.size(), number, 16);
  return number;
}

}  // namespace

std::string encode_memory_facts(const MemoryFacts& facts) {
  if (facts == MemoryFacts{}) { return {}; }
  const LendingFacts& lending = facts.lending;
  const std::uint64_t missing = steps_above(facts.split.missing_bytes, kSizeStep);
  std::string bytes;
  put_number(bytes,
             (lending.lends ? kLends : 0) | (lending.lease ? kHasLease : 0) |
                 (missing > 0 ? kLacksMemory : 0),
             1);
  put_number(bytes, missing > 0 ? missing : facts.split.kept_layers, 3);
  put_number(bytes, lending.offer_bytes / kSizeStep, 3);
  put_number(bytes, steps_above(lending.bytes_per_s, kSpeedStep), 2);
  if (lending.lease) {
    put_number(bytes, head_number(lending.lease->head), kHeadBytes);
    put_number(bytes, lending.lease->layers, 2);
    put_number(bytes, steps_above(lending.lease->bytes, kSizeStep), 3);
  }
  return to_base64(bytes);
}

MemoryFacts decode_memory_facts(std::string_view text) {
  const std::optional<std::string> decoded = from_base64(text);
  if (!decoded || decoded->size() < kBytesWithoutLease) { return {}; }
  std::string_view bytes = *decoded;
  const std::uint64_t flags = take_number(bytes, 1);
  const bool has_lease = (flags & kHasLease) != 0;
  if (has_lease && decoded->size() < kBytesWithLease) { return {}; }
  MemoryFacts facts;
  const std::uint64_t of_split = take_number(bytes, 3);
  if ((flags & kLacksMemory) != 0) {
    facts.split.missing_bytes = of_split * kSizeStep;
  } else {
    facts.split.kept_layers = static_cast<std::uint32_t>(of_split);
  }
  facts.lending.lends = (flags & kLends) != 0;
  facts.lending.offer_bytes = take_number(bytes, 3) * kSizeStep;
  facts.lending.bytes_per_s = take_number(bytes, 2) * kSpeedStep;
  if (!has_lease) { return facts; }
  LeaseFacts& lease = facts.lending.lease.emplace();
  lease.head = to_hex(bytes.substr(0, kHeadBytes));
  bytes.remove_prefix(kHeadBytes);
  lease.layers = static_cast<std::uint32_t>(take_number(bytes, 2));
  lease.bytes = take_number(bytes, 3) * kSizeStep;
  return facts;
}

}  // namespace murmur::membership
