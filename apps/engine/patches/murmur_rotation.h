// The Hadamard rotation that llama.cpp gives the queries, keys and values of an 8-bit cache. ggml's
// own takes its first passes number by number. This file is C++17.
#pragma once

#include <murmur_vectors.h>

#ifdef MURMUR_AVX2

#include <murmur_sharing.h>

#include <cmath>

namespace murmur::products {

inline void rotate_row(const float* from, float* to, std::size_t width) {
  Words lanes;
  for (std::size_t i = 0; i < kLanes; ++i) { lanes[i] = i; }
  const float scale = 1 / std::sqrt(static_cast<float>(width));
  for (std::size_t at = 0; at < width; at += kLanes) {
    Floats it = floats_at(from + at) * scale;
#pragma GCC unroll 4
    for (int apart = 1; apart < int{kLanes}; apart *= 2) {
      it = fused(it, (lanes & apart) == 0 ? spread(1) : spread(-1),
                 permuted(it, Ints(lanes ^ apart)));
    }
    store(it, to + at);
  }
  for (std::size_t apart = kLanes; apart < width; apart *= 2) {
    for (std::size_t at = 0; at < width; at = (at + kLanes + apart) & ~apart) {
      const Floats first = floats_at(to + at);
      const Floats second = floats_at(to + at + apart);
      store(first + second, to + at);
      store(first - second, to + at + apart);
    }
  }
}

/// Returns false if the operation is no such rotation.
inline bool rotate(const ggml_compute_params* thread, const ggml_tensor& op) {
  if (op.op != GGML_OP_MUL_MAT || ggml_get_op_params_i32(&op, 1) != GGML_HINT_SRC0_IS_HADAMARD) {
    return false;
  }
  const ggml_tensor& from = *op.src[1];
  if (from.type != GGML_TYPE_F32 || !ggml_is_contiguous(&from) || op.ne[0] < Size{kLanes}) {
    return false;
  }
  has_run = true;
  for (auto [row, end] = part_of(thread, ggml_nrows(&op)); row < end; ++row) {
    rotate_row(ggml_get_data_f32(&from) + (row * op.ne[0]),
               ggml_get_data_f32(&op) + (row * op.ne[0]), op.ne[0]);
  }
  return true;
}

}  // namespace murmur::products

#endif
