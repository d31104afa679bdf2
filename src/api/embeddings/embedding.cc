#include "api/embeddings/embedding.h"

#include <cmath>
#include <cstdint>
#include <cstring>
#include <string>

#include "base/base64.h"

namespace murmur::openai {
namespace {

constexpr std::size_t kNumbersMax = 1'000'000;

std::vector<double> from_bytes(std::string_view bytes) {
  std::vector<double> values;
  for (std::size_t at = 0; at + 4 <= bytes.size(); at += 4) {
    std::uint32_t bits = 0;
    for (std::size_t i = 0; i < 4; ++i) {
      bits |= std::uint32_t{static_cast<unsigned char>(bytes[at + i])} << (8 * i);
    }
    float value = 0;
    std::memcpy(&value, &bits, sizeof(value));
    values.push_back(value);
  }
  return values;
}

std::string to_bytes(const std::vector<float>& vector) {
  std::string bytes;
  bytes.reserve(vector.size() * 4);
  for (const float value : vector) {
    std::uint32_t bits = 0;
    std::memcpy(&bits, &value, sizeof(bits));
    for (int shift = 0; shift < 32; shift += 8) { bytes += static_cast<char>(bits >> shift); }
  }
  return bytes;
}

}  // namespace

std::vector<double> read_embedding(const Field& embedding) {
  if (embedding.is_text()) { return from_bytes(from_base64(*embedding.text()).value_or("")); }
  std::vector<double> values;
  for (const Field& value : embedding.items(kNumbersMax)) {
    values.push_back(value.if_number().value_or(0));
  }
  return values;
}

void write_embedding(JsonWriter& out, const std::vector<float>& embedding, bool is_base64) {
  if (is_base64) {
    out.value(to_base64(to_bytes(embedding)));
    return;
  }
  out.begin_array();
  for (const float value : embedding) { out.value(double{value}); }
  out.end_array();
}

std::vector<float> normalized(const std::vector<double>& vector) {
  double squares = 0;
  for (const double value : vector) { squares += value * value; }
  const double length = squares > 0 ? std::sqrt(squares) : 1;
  std::vector<float> unit;
  unit.reserve(vector.size());
  for (const double value : vector) { unit.push_back(static_cast<float>(value / length)); }
  return unit;
}

}  // namespace murmur::openai
