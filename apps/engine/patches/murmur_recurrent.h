// The recurrent layers of Qwen3.5, with AVX2. Neither the step's size nor the threads
// change a bit. This file is C++17.
#pragma once

#include <murmur_vectors.h>

#ifdef MURMUR_AVX2

#include <murmur_sharing.h>

#include <algorithm>
#include <cmath>

namespace murmur::products {

/// Applies one token of the gated delta rule to four rows of a head's state. Returns their outputs.
inline __m128 delta_rule(const float* from, float* to, std::int64_t size, const float* query,
                         const float* key, __m128 values, float decay, float beta) {
  Floats recalled[4]{};
  for (std::int64_t at = 0; at < size; at += kLanes) {
    for (int i = 0; i < 4; ++i) {
      recalled[i] = MURMUR_WIDE(fmadd_ps)(floats_at(from + (i * size) + at), floats_at(key + at),
                                          recalled[i]);
    }
  }
  const __m128 deltas = _mm_fnmadd_ps(sums_of_four(recalled), _mm_set1_ps(decay), values) * beta;
  Floats outputs[4]{};
  for (std::int64_t at = 0; at < size; at += kLanes) {
    const Floats keys = floats_at(key + at);
    const Floats queries = floats_at(query + at);
    for (int i = 0; i < 4; ++i) {
      const Floats state =
          MURMUR_WIDE(fmadd_ps)(keys, spread(deltas[i]), floats_at(from + (i * size) + at) * decay);
      __builtin_prefetch(to + ((i + 8) * size) + at, 1, 2);
      MURMUR_WIDE(storeu_ps)(to + (i * size) + at, state);
      outputs[i] = MURMUR_WIDE(fmadd_ps)(state, queries, outputs[i]);
    }
  }
  return sums_of_four(outputs);
}

/// Computes GATED_DELTA_NET. `states` gets a row for each sequence, and a plane for each of the
/// last tokens, the latest first.
inline void delta_net(const ggml_compute_params* thread, const ggml_tensor& op,
                      const ggml_tensor& states) {
  constexpr std::int64_t kRows = 32;  // they stay in the first cache from token to token
  const std::int64_t* const ne = op.src[2]->ne;
  const std::int64_t size = ne[0];
  const float scale = 1 / std::sqrt(static_cast<float>(size));
  meet(thread);
  share(thread, ne[1] * ne[3] * size / kRows, [&](std::int64_t strip) {
    const std::int64_t first = strip * kRows % size;
    const std::int64_t head = strip * kRows / size % ne[1];
    const std::int64_t sequence = strip * kRows / size / ne[1];
    const float* in[5];  // query, key, values, the decay's logarithm, beta
    for (int i = 0; i < 5; ++i) {
      const ggml_tensor& it = *op.src[i];
      in[i] = row_of<float>(it, head % it.ne[1], 0, sequence * it.ne[3] / ne[3]);
    }
    const float* from = row_of<float>(*op.src[5], first, head, sequence);
    for (std::int64_t token = 0; token < ne[2]; ++token) {
      const std::int64_t plane = std::min(ne[2] - token, states.ne[2]) - 1;
      float* const to = row_of<float>(states, sequence, plane, 0) + ((head * size + first) * size);
      float* const out = row_of<float>(op, (sequence * ne[2]) + token, 0, 0) + (head * size);
      const float decay = std::exp(*in[3]);
      for (std::int64_t row = 0; row < kRows; row += 4) {
        for (int i = 0; i < 3; ++i) { __builtin_prefetch(in[i] + op.src[i]->nb[2] / 2 + 4 * row); }
        _mm_storeu_ps(out + first + row,
                      scale * delta_rule(from + (row * size), to + (row * size), size, in[0], in[1],
                                         _mm_loadu_ps(in[2] + first + row), decay, *in[4]));
      }
      from = to;
      for (int i = 0; i < 5; ++i) { in[i] += op.src[i]->nb[2] / sizeof(float); }
    }
  });
}

inline bool is_delta_net(const ggml_tensor& op) {
  return op.op == GGML_OP_GATED_DELTA_NET && op.src[2]->ne[0] % 32 == 0 && op.src[3]->ne[0] == 1;
}

/// Returns the states as they lie in the operation's own result, after the outputs.
inline ggml_tensor states_in(const ggml_tensor& op) {
  const std::int64_t* const ne = op.src[2]->ne;
  ggml_tensor states = op;
  states.data = row_of<float>(op, ne[2] * ne[3], 0, 0);
  states.ne[0] = ne[0] * ne[0] * ne[1];
  states.ne[1] = ne[3];
  states.ne[2] = std::min<std::int64_t>(ne[2], ggml_get_op_params_i32(&op, 0));
  states.nb[1] = states.ne[0] * sizeof(float);
  states.nb[2] = states.nb[1] * ne[3];
  return states;
}

/// Writes the states straight to the cache if the next operation would copy them there; no other
/// reads them. Returns the further operations that are then done, or 0 if it did nothing.
inline int delta_net_into_cache(const ggml_compute_params* thread, const ggml_cgraph& graph,
                                int at) {
  const ggml_tensor& op = *graph.nodes[at];
  if (!is_delta_net(op)) { return 0; }
  int next = at + 1;
  while (next < graph.n_nodes && ggml_op_is_empty(graph.nodes[next]->op)) { ++next; }
  const ggml_tensor& copy = *graph.nodes[std::min(next, graph.n_nodes - 1)];
  const ggml_tensor states = states_in(op);
  if (copy.op != GGML_OP_CPY || copy.src[0]->data != states.data || copy.type != GGML_TYPE_F32 ||
      !ggml_are_same_shape(&copy, &states) || !ggml_is_contiguous(copy.src[0])) {
    return 0;
  }
  delta_net(thread, op, copy);
  return next - at;
}

/// Computes SSM_CONV over four tokens, for 16 channels at a time.
inline void convolve(const ggml_compute_params* thread, const ggml_tensor& op) {
  const auto [begin, end] = part_of(thread, op.ne[0] / 16);
  const std::int64_t stride = op.src[0]->ne[0];
  for (std::int64_t sequence = 0; sequence < op.ne[2]; ++sequence) {
    for (std::int64_t channel = 16 * begin; channel < 16 * end; channel += 16) {
      const float* const weights = row_of<float>(*op.src[1], channel, 0, 0);
      const float* inputs = row_of<float>(*op.src[0], channel, sequence, 0);
      for (std::int64_t token = 0; token < op.ne[1]; ++token, ++inputs) {
        const auto terms = [&](int i) {
          return _mm256_loadu2_m128(inputs + ((i + 4) * stride), inputs + (i * stride)) *
                 _mm256_loadu2_m128(weights + ((i + 4) * 4), weights + (i * 4));
        };
        for (int i = 0; i < 16; i += 8) {
          _mm256_storeu_ps(row_of<float>(op, token, sequence, 0) + channel + i,
                           _mm256_hadd_ps(_mm256_hadd_ps(terms(i), terms(i + 1)),
                                          _mm256_hadd_ps(terms(i + 2), terms(i + 3))));
        }
      }
    }
  }
}

/// Computes the SET_ROWS that keeps each channel's last three inputs, without a call for each.
inline void keep_windows(const ggml_compute_params* thread, const ggml_tensor op) {
  const ggml_tensor from = *op.src[0];
  const auto [begin, end] = part_of(thread, op.ne[2]);
  for (std::int64_t i = 0; i < from.ne[1] * from.ne[3]; ++i) {
    const std::int64_t row = *(row_of<std::int32_t>(*op.src[1], 0, 0, 0) + (i % from.ne[1]));
    GGML_ASSERT(row >= 0 && row < op.ne[1]);
    for (std::int64_t channel = begin; channel < end; ++channel) {
      std::memcpy(row_of<float>(op, row, channel, i / from.ne[1]),
                  row_of<float>(from, i % from.ne[1], channel, i / from.ne[1]), 3 * sizeof(float));
    }
  }
}

/// Computes the GET_ROWS of one state with all threads.
inline void fetch_state(const ggml_compute_params* thread, const ggml_tensor& op) {
  const auto [begin, end] = part_of(thread, op.ne[0]);
  const std::int64_t row = *row_of<std::int32_t>(*op.src[1], 0, 0, 0);
  GGML_ASSERT(row >= 0 && row < op.src[0]->ne[1]);
  std::copy_n(row_at(*op.src[0], row) + begin, end - begin, row_at(op, 0) + begin);
}

/// Returns false if ggml must compute the operation.
inline bool compute_recurrent(const ggml_compute_params* thread, const ggml_tensor& op) {
  const auto moves_floats = [&](ggml_op kind) {
    return op.op == kind && op.type == GGML_TYPE_F32 && op.src[0]->type == GGML_TYPE_F32 &&
           op.src[1]->type == GGML_TYPE_I32 && ggml_is_vector(op.src[1]);
  };
  if (is_delta_net(op)) {
    delta_net(thread, op, states_in(op));
  } else if (op.op == GGML_OP_SSM_CONV && op.src[1]->ne[0] == 4 && op.ne[0] % 16 == 0) {
    convolve(thread, op);
  } else if (moves_floats(GGML_OP_SET_ROWS) && op.ne[0] == 3) {
    keep_windows(thread, op);
  } else if (moves_floats(GGML_OP_GET_ROWS) && ggml_is_vector(&op)) {
    fetch_state(thread, op);
  } else {
    return false;
  }
  return true;
}

}  // namespace murmur::products

#endif
