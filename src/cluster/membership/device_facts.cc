#include "cluster/membership/device_facts.h"

#include <algorithm>
#include <array>
#include <span>

#include "base/big_endian.h"
#include "base/encoding.h"
#include "base/numbers.h"
#include "base/text.h"
#include "cluster/gossip/byte_fields.h"

namespace murmur::membership {
namespace {

/// A range of characters. UTF-8 sorts as the code points do.
struct Characters {
  std::string_view first;
  std::string_view last;
};

constexpr auto kSpaces = std::to_array<Characters>({{" ", " "},
                                                    {"\u00A0", "\u00A0"},
                                                    {"\u1680", "\u1680"},
                                                    {"\u2000", "\u200A"},
                                                    {"\u202F", "\u202F"},
                                                    {"\u205F", "\u205F"},
                                                    {"\u2800", "\u2800"},
                                                    {"\u3000", "\u3000"}});

/// Characters that printable() accepts although they hide something: the soft hyphen, marks of
/// direction, fillers and spaces without width. U+FFFD stands for a character that was lost.
constexpr auto kHidden = std::to_array<Characters>({{"\u00AD", "\u00AD"},
                                                    {"\xD8\x9C", "\xD8\x9C"},  // U+061C
                                                    {"\u115F", "\u1160"},
                                                    {"\u200B", "\u200B"},
                                                    {"\xE2\x80\x8E", "\xE2\x80\x8F"},  // U+200E, F
                                                    {"\u2060", "\u206F"},
                                                    {"\u3164", "\u3164"},
                                                    {"\uFEFF", "\uFEFF"},
                                                    {"\uFFA0", "\uFFA0"},
                                                    {"\uFFF0", "\uFFFF"}});

/// Characters that only change their neighbours: accents, joiners, variation selectors and tags.
constexpr auto kModifiers = std::to_array<Characters>({{"\u0300", "\u036F"},
                                                       {"\u180B", "\u180F"},
                                                       {"\u200C", "\u200D"},
                                                       {"\uFE00", "\uFE0F"},
                                                       {"\U000E0000", "\U000E0FFF"}});

bool is_among(std::span<const Characters> ranges, std::string_view character) {
  return std::ranges::any_of(ranges, [&](const Characters& range) {
    return range.first <= character && character <= range.last;
  });
}

}  // namespace

Result<std::string, NameFault> to_display_name(std::string_view text) {
  if (!is_valid_utf8(text) || printable(text) != text) { return NameFault::NotPrintable; }
  std::string name;
  std::size_t bytes = 0;  // without the spaces at the end
  bool is_visible = false;
  while (!text.empty()) {
    const std::string_view character = text.substr(0, first_code_point(text).size);
    text.remove_prefix(character.size());
    if (is_among(kHidden, character)) { return NameFault::NotPrintable; }
    const bool is_space = is_among(kSpaces, character);
    if (!is_space || !name.empty()) { name += character; }
    if (is_space) { continue; }
    bytes = name.size();
    if (bytes > DeviceFacts::kNameBytesMax) { return NameFault::TooLong; }
    is_visible = is_visible || !is_among(kModifiers, character);
  }
  name.resize(bytes);
  if (!name.empty() && !is_visible) { return NameFault::NotPrintable; }
  return name;
}

namespace {

// The tag is base64 of big-endian numbers, whose widths in bytes are:
//   flags 1, missing MiB or kept layers 3, offered MiB 3, speed 2,
//   and with kHasLease: head 4, layers 2, held MiB 3.

constexpr std::uint64_t kLends = 1;
constexpr std::uint64_t kHasLease = 2;
constexpr std::uint64_t kLacksMemory = 4;

constexpr std::size_t kHeadBytes = LeaseFacts::kHeadDigits / 2;
constexpr std::uint64_t kSizeStep = 1U << 20U;
constexpr std::uint64_t kSpeedStep = 10'000'000;

void put_number(std::string& bytes, std::uint64_t number, std::size_t width) {
  append_big_endian(std::min(number, (std::uint64_t{1} << (8 * width)) - 1), width, bytes);
}

std::uint64_t steps_above(std::uint64_t number, std::uint64_t step) {
  return (number / step) + (number % step == 0 ? 0 : 1);
}

std::uint64_t head_number(std::string_view fingerprint) {
  return number_or<std::uint64_t>(fingerprint.substr(0, LeaseFacts::kHeadDigits), 0, 16);
}

}  // namespace

std::string encode_memory_facts(const MemoryFacts& facts) {
  if (facts == MemoryFacts{.gpu = facts.gpu}) { return {}; }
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
  if (!decoded) { return {}; }
  gossip::ByteReader reader(*decoded);
  const std::uint64_t flags = reader.number(1);
  MemoryFacts facts;
  const std::uint64_t of_split = reader.number(3);
  if ((flags & kLacksMemory) != 0) {
    facts.split.missing_bytes = of_split * kSizeStep;
  } else {
    facts.split.kept_layers = static_cast<std::uint32_t>(of_split);
  }
  facts.lending.lends = (flags & kLends) != 0;
  facts.lending.offer_bytes = reader.number(3) * kSizeStep;
  facts.lending.bytes_per_s = reader.number(2) * kSpeedStep;
  if ((flags & kHasLease) != 0) {
    LeaseFacts& lease = facts.lending.lease.emplace();
    lease.head = to_hex(reader.take(kHeadBytes));
    lease.layers = static_cast<std::uint32_t>(reader.number(2));
    lease.bytes = reader.number(3) * kSizeStep;
  }
  return reader.is_good() ? facts : MemoryFacts();
}

}  // namespace murmur::membership
