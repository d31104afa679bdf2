// Chooses among Murmur's kernels for an operation. Only ggml's traits.cpp includes this file, once
// for each instruction set. It is C++17.
#pragma once

#include <ggml-cpu/common.h>
#include <ggml-cpu/ops.h>
#include <ggml-cpu/repack.h>
#include <ggml-cpu/vec.h>
// These need ggml's headers above.
#include <murmur_attention_prompts.h>
#include <murmur_attention_steps.h>
#include <murmur_few_tokens.h>
#include <murmur_recurrent.h>
#include <murmur_rotation.h>

namespace murmur::products {

#ifdef MURMUR_FLOATS

/// Calls `use` with the kernel for `op`, if there is one. Position biases and other kinds of cache
/// are left to ggml.
template <class Use>
bool with_attention(const ggml_tensor* op, Use use) {
  ggml_tensor* const* const src = op->src;
  if (op->op != GGML_OP_FLASH_ATTN_EXT || src[0]->type != GGML_TYPE_F32 ||
      src[1]->ne[2] != src[2]->ne[2] || (src[3] && src[3]->ne[2] != 1) ||
      ggml_get_op_params_f32(op, 1) != 0) {
    return false;
  }
  const auto has_cache = [&](ggml_type type, Size width) {
    return std::all_of(src + 1, src + 3, [&](const ggml_tensor* it) {
      return it->type == type && it->ne[0] % width == 0;
    });
  };
  const Size tokens = src[0]->ne[1];
#ifdef MURMUR_AVX2
  const bool is_few = tokens <= kFewTokens;
  if (has_cache(GGML_TYPE_Q8_0, 64)) {
    is_few ? use(StepAttention<ByteTile>(*op))
           : use(PromptAttention < ByteCache, kHasVnni ? 4 : 2 > (*op));
    return true;
  }
  if (!has_cache(GGML_TYPE_F16, 16)) { return false; }
  is_few ? use(StepAttention<HalfTile>(*op)) : use(PromptAttention<HalfCache, 2>(*op));
#else
  // Here it needs over two thirds of ggml's instructions; see research/attention_steps.py.
  const bool is_lone = tokens * src[0]->ne[2] == src[1]->ne[2];
  if (tokens >= 64 || is_lone || !has_cache(GGML_TYPE_F16, 16)) { return false; }
  use(StepAttention<HalfTile>(*op));
#endif
  return true;
}

#endif
#ifdef MURMUR_AVX2

inline bool goes_in_runs(const ggml_tensor& op) {
  if (!is_plain_product(op)) { return false; }
  const ggml_tensor& weights = *op.src[0];
  if (weights.buffer != nullptr && weights.buffer->buft == ggml_backend_cpu_repack_buffer_type()) {
    return weights.type == GGML_TYPE_Q4_0;
  }
  return kHasVnni && weights.type == GGML_TYPE_Q8_0 && op.ne[0] % 8 == 0 &&
         ggml_nrows(&op) > kFewTokens;
}

#endif

/// Returns false if the operation is left to the layout of its weights, or to compute_last().
inline bool compute_first([[maybe_unused]] ggml_compute_params* thread,
                          [[maybe_unused]] ggml_tensor* op) {
#ifdef MURMUR_FLOATS
  if (!thread->use_ref && with_attention(op, [&](auto it) { it.compute(thread); })) { return true; }
#endif
#ifdef MURMUR_AVX2
  if (!thread->use_ref && goes_in_runs(*op)) {
    op->src[0]->type == GGML_TYPE_Q4_0 ? multiply_in_runs<block_q4_0x8>(thread, *op)
                                       : multiply_in_runs<block_q8_0>(thread, *op);
    return true;
  }
#endif
  return false;
}

/// Returns false if the operation is left to ggml's plain kernels.
inline bool compute_last(ggml_compute_params* thread, ggml_tensor* op) {
#ifdef MURMUR_AVX2
  if (!thread->use_ref &&
      (multiply_plain(thread, op) || rotate(thread, *op) || compute_recurrent(thread, *op))) {
    return true;
  }
#endif
  if (op->op != GGML_OP_FLASH_ATTN_EXT || op->src[0]->ne[1] != 1 || !ggml_cpu_has_avx2()) {
    return false;
  }
  ggml_compute_params as_for_several = *thread;  // a single token would be split among the threads
  as_for_several.use_ref = true;
  ggml_compute_forward_flash_attn_ext(&as_for_several, op);
  return true;
}

/// Returns false if ggml knows how much scratch memory the operation needs.
inline bool find_work_size([[maybe_unused]] int threads, [[maybe_unused]] const ggml_tensor* op,
                           [[maybe_unused]] std::size_t& bytes) {
#ifdef MURMUR_AVX2
  if (goes_in_runs(*op)) {
    bytes = bytes_of_runs(*op);
    return true;
  }
#endif
#ifdef MURMUR_FLOATS
  return with_attention(op, [&](auto it) { bytes = it.work_bytes(threads); });
#else
  return false;
#endif
}

}  // namespace murmur::products

/// Returns how many of the following nodes it has computed together with a gated delta rule.
// NOLINTNEXTLINE(misc-definitions-in-headers): ggml-cpu.c calls it, and one file includes it
extern "C" int murmur_fuse_delta_net([[maybe_unused]] const ggml_compute_params* thread,
                                     [[maybe_unused]] const ggml_cgraph* graph,
                                     [[maybe_unused]] int node) {
#ifdef MURMUR_AVX2
  return murmur::products::delta_net_into_cache(thread, *graph, node);
#else
  return 0;
#endif
}
