#include "cluster/gossip/join_token.h"

#include <array>
#include <cstdint>
#include <optional>

#include "base/big_endian.h"
#include "base/mime.h"
#include "base/result.h"
#include "base/text.h"
#include "cluster/gossip/byte_fields.h"
#include "cluster/gossip/datagram.h"

namespace murmur::gossip {
namespace {

constexpr std::string_view kPrefix = "murmur-";
constexpr std::string_view kDigits = "0123456789abcdefghjkmnpqrstvwxyz";
constexpr std::uint8_t kVersion = 1;
constexpr std::size_t kTokenChecksumBytes = 4;
constexpr std::size_t kHeadBytes = 3;  // version, length of the key, number of seeds

std::string to_base32(std::string_view bytes) {
  std::string text;
  std::uint32_t bits = 0;
  int held = 0;
  for (const char byte : bytes) {
    bits = bits << 8U | static_cast<std::uint8_t>(byte);
    for (held += 8; held >= 5; held -= 5) { text += kDigits[bits >> (held - 5) & 31U]; }
  }
  if (held > 0) { text += kDigits[bits << (5 - held) & 31U]; }
  return text;
}

std::optional<std::uint32_t> digit_value(char c) {
  if (c >= 'A' && c <= 'Z') { c = static_cast<char>(c - 'A' + 'a'); }
  if (c == 'o') { c = '0'; }
  if (c == 'i' || c == 'l') { c = '1'; }
  const std::size_t value = kDigits.find(c);
  if (value == std::string_view::npos) { return std::nullopt; }
  return static_cast<std::uint32_t>(value);
}

/// Decodes the bytes. Spare bits of the last digit are padding; a whole spare digit is a mistake.
std::optional<std::string> from_base32(std::string_view text) {
  std::string bytes;
  std::uint32_t bits = 0;
  int held = 0;
  for (const char c : text) {
    const auto value = digit_value(c);
    if (!value) { return std::nullopt; }
    bits = bits << 5U | *value;
    held += 5;
    if (held >= 8) {
      held -= 8;
      bytes += static_cast<char>(bits >> held & 255U);
    }
  }
  if (held >= 5) { return std::nullopt; }
  return bytes;
}

Error mistyped() {
  return Error{
      "this join token is incomplete or mistyped; copy all of it, from murmur- to the end"};
}

}  // namespace

std::string to_text(const JoinToken& token) {
  MURMUR_ASSERT(token.seeds.size() <= JoinToken::kSeedsMax);
  std::string bytes;
  bytes += static_cast<char>(kVersion);
  bytes += static_cast<char>(token.key.bytes().size());
  bytes += static_cast<char>(token.seeds.size());
  bytes += token.key.bytes();
  for (const Endpoint& seed : token.seeds) { append_endpoint(seed, bytes); }
  append_big_endian(crc32(bytes), kTokenChecksumBytes, bytes);
  return std::string(kPrefix) + to_base32(bytes);
}

Result<JoinToken> parse_join_token(std::string_view text) {
  text = trimmed(text);
  if (header_token(text.substr(0, kPrefix.size())) != kPrefix) {
    return Error{
        "this is not a join token: a token starts with murmur-, and `murmur up` prints it"};
  }
  const auto decoded = from_base32(text.substr(kPrefix.size()));
  if (!decoded || decoded->size() < kHeadBytes + kTokenChecksumBytes) { return mistyped(); }
  std::string summed = decoded->substr(0, decoded->size() - kTokenChecksumBytes);
  ByteReader reader(std::string_view(*decoded).substr(0, summed.size()));
  append_big_endian(crc32(summed), kTokenChecksumBytes, summed);
  if (summed != *decoded) { return mistyped(); }

  if (reader.number(1) != kVersion) {
    return Error{"this join token was made by a later version of Murmur; update this device"};
  }
  const std::size_t key_bytes = reader.number(1);
  std::vector<Endpoint> seeds(reader.count(JoinToken::kSeedsMax));
  const auto key = Key::from_bytes(reader.take(key_bytes));
  for (Endpoint& seed : seeds) { seed = reader.endpoint(); }
  if (!key || !reader.is_good()) { return mistyped(); }
  return JoinToken{*key, seeds};
}

}  // namespace murmur::gossip
