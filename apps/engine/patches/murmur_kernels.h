// Chooses among Murmur's kernels for an operation. Only ggml's traits.cpp includes this file, once
// for each instruction set. It is C++17.
#pragma once

#include <ggml-cpu/common.h>
#include <ggml-cpu/ops.h>
#include <ggml-cpu/repack.h>
#include <ggml-cpu/vec.h>
// These need ggml's headers above.
#include <murmur_attention.h>
#include <murmur_few_tokens.h>
#include <murmur_recurrent.h>

namespace murmur::products {

/// Returns false if the operation is left to the layout of its weights, or to compute_last().
inline bool compute_first([[maybe_unused]] ggml_compute_params* thread,
                          [[maybe_unused]] ggml_tensor* op) {
#ifdef MURMUR_ATTENTION
  if (!thread->use_ref && with_attention(op, [&](auto it) { it.compute(thread); })) { return true; }
#endif
#ifdef MURMUR_AVX2
  const ggml_backend_buffer* const place = op->op == GGML_OP_MUL_MAT ? op->src[0]->buffer : nullptr;
  if (place != nullptr && place->buft == ggml_backend_cpu_repack_buffer_type()) {
    return multiply_repacked(thread, op);
  }
#endif
  return false;
}

/// Returns false if the operation is left to ggml's plain kernels.
inline bool compute_last(ggml_compute_params* thread, ggml_tensor* op) {
#ifdef MURMUR_AVX2
  if (!thread->use_ref && (multiply_plain(thread, op) || compute_recurrent(thread, *op))) {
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
#ifdef MURMUR_ATTENTION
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
