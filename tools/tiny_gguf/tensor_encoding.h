#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "models/gguf/gguf_head.h"

namespace murmur::tiny_gguf {

/// How a tensor's numbers are stored; the values are ggml's own type numbers (`enum ggml_type`).
enum class TensorType : std::uint32_t { F32 = 0, F16 = 1, Q8_0 = 8 };

[[nodiscard]] std::string_view type_name(TensorType type);

/// Returns the number of which a row's columns must be a multiple.
[[nodiscard]] std::size_t column_multiple(TensorType type);

/// Returns the bytes of one encoded row. Requires that `columns` is a multiple of
/// column_multiple(type).
[[nodiscard]] std::uint64_t row_bytes(TensorType type, std::uint64_t columns);

/// Appends the row in ggml's layout (little-endian). Requires finite values within f16's range
/// (except for f32), and that row.size() is a multiple of column_multiple(type).
void append_row(TensorType type, std::span<const float> row, std::string& out);

}  // namespace murmur::tiny_gguf
