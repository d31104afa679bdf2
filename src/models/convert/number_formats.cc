#include "models/convert/number_formats.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>

#include "base/assert.h"

namespace murmur::models {
namespace {

static_assert(std::endian::native == std::endian::little);

constexpr unsigned kHalfSign = 0x8000;
constexpr unsigned kHalfFractions = 1024;
constexpr float kHalfMax = 65504;

void append_q8_block(std::span<const float> block, std::string& out) {
  float largest = 0;
  for (const float weight : block) { largest = std::max(largest, std::fabs(weight)); }
  const float scale = largest / 127;
  const std::uint16_t bits = to_half(scale);
  out += static_cast<char>(bits & 0xffU);
  out += static_cast<char>(bits >> 8U);
  const float inverse = bits == 0 ? 0 : 1 / scale;
  for (const float weight : block) { out += static_cast<char>(std::lround(weight * inverse)); }
}

}  // namespace

float from_half(std::uint16_t bits) {
  const auto exponent = static_cast<int>((bits & ~kHalfSign) / kHalfFractions);
  const auto fraction = static_cast<float>(bits % kHalfFractions);
  if (exponent == 31) { return std::numeric_limits<float>::quiet_NaN(); }  // or infinite
  const float size =
      exponent == 0 ? std::ldexp(fraction, -24) : std::ldexp(fraction + 1024, exponent - 25);
  return (bits & kHalfSign) != 0 ? -size : size;
}

std::uint16_t to_half(float number) {
  const float size = std::min(std::fabs(number), kHalfMax);
  const int exponent = size == 0 ? -14 : std::max(std::ilogb(size), -14);
  // The leading one of a normal number, and a carry from rounding, go into the exponent's bits.
  const auto fraction = static_cast<unsigned>(std::nearbyint(std::ldexp(size, 10 - exponent)));
  const unsigned bits = static_cast<unsigned>(exponent + 14) * kHalfFractions + fraction;
  return static_cast<std::uint16_t>(number < 0 ? bits | kHalfSign : bits);
}

std::string to_q8(std::span<const float> weights) {
  MURMUR_ASSERT(weights.size() % kQ8BlockValues == 0);
  std::string out;
  out.reserve(weights.size() / kQ8BlockValues * kQ8BlockBytes);
  for (std::size_t at = 0; at < weights.size(); at += kQ8BlockValues) {
    append_q8_block(weights.subspan(at, kQ8BlockValues), out);
  }
  return out;
}

}  // namespace murmur::models
