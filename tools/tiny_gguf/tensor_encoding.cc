#include "tiny_gguf/tensor_encoding.h"

namespace murmur::tiny_gguf {
namespace {

using models::kQ8BlockBytes;
using models::kQ8BlockValues;

template <class Number>
void append_little_endian(Number number, std::string& out) {
  out.append(reinterpret_cast<const char*>(&number), sizeof number);  // see gguf_head.h
}

}  // namespace

std::string_view type_name(TensorType type) {
  switch (type) {
    case TensorType::F32: return "f32";
    case TensorType::F16: return "f16";
    case TensorType::Q8_0: return "q8_0";
  }
  return "?";
}

std::size_t column_multiple(TensorType type) {
  return type == TensorType::Q8_0 ? kQ8BlockValues : 1;
}

std::uint64_t row_bytes(TensorType type, std::uint64_t columns) {
  switch (type) {
    case TensorType::F32: return columns * sizeof(float);
    case TensorType::F16: return columns * sizeof(std::uint16_t);
    case TensorType::Q8_0: return columns / kQ8BlockValues * kQ8BlockBytes;
  }
  return 0;
}

void append_row(TensorType type, std::span<const float> row, std::string& out) {
  switch (type) {
    case TensorType::F32:
      for (const float value : row) { append_little_endian(value, out); }
      return;
    case TensorType::F16:
      for (const float value : row) { append_little_endian(models::to_half(value), out); }
      return;
    case TensorType::Q8_0: out += models::to_q8(row); return;
  }
}

}  // namespace murmur::tiny_gguf
