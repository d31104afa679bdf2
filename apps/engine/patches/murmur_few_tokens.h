// Products of Q8_0 and Q6_K as in their file with a few tokens, with AVX2. Such a step waits for
// memory, so it costs little more than one token. A token's results have the same bits in a step of
// any such size, and with any number of threads. ggml includes this after its repack.h; it is
// C++17.
#pragma once

#include <murmur_products.h>

#ifdef MURMUR_AVX2

namespace murmur::products {

/// The blocks of Q8_0 that fill a vector.
struct Q8Blocks {
  block_q8_0 parts[kParts];

  struct Unpacked {
    Ints bytes;
    Floats scales;
    Words start;  ///< for add_signed()
  };
  Unpacked unpacked() const {
    const block_q8_0& second = parts[kParts - 1];
    const Ints bytes = joined(load32(parts[0].qs), load32(second.qs));
    return {bytes, scales_of(parts[0].d, second.d), start_for(bytes)};
  }
};

template <int Tokens>
inline void add_block(const Q8Blocks& block, const Q8Blocks::Unpacked* inputs, Floats* totals) {
  const Q8Blocks::Unpacked weights = block.unpacked();
  for (int i = 0; i < Tokens; ++i) {
    const Words sums = add_signed(inputs[i].start, weights.bytes, inputs[i].bytes);
    totals[i] = fused(floats(sums), weights.scales * inputs[i].scales, totals[i]);
  }
}

/// A block of Q8_K, aligned.
struct KInputs {
  Ints bytes[QK_K / sizeof(Ints)];
  Ints sums;  ///< of each 16 bytes, in the first part
  float scale;
};

template <int Tokens>
inline void add_block(const block_q6_K& block, const KInputs* inputs, Floats* totals) {
  const Ints offsets =
      twice(_mm256_mullo_epi16(_mm256_cvtepi8_epi16(load16(block.scales)), _mm256_set1_epi16(-32)));
  // For a run of 32 weights: the places of its two factors among eight.
  const auto places_of = [](int run) {
    return _mm256_set_m128i(_mm_set1_epi16(static_cast<short>(0x0302 + (0x0404 * run))),
                            _mm_set1_epi16(static_cast<short>(0x0100 + (0x0404 * run))));
  };
  Words sums[Tokens];
  for (int i = 0; i < Tokens; ++i) {
    sums[i] = Words(MURMUR_WIDE(madd_epi16)(offsets, inputs[i].sums));
  }
#pragma GCC unroll 2
  for (int half = 0; half < 2; ++half) {
    const __m256i top_bytes = load32(block.qh + (32 * half));
    const Ints tops = joined(top_bytes, _mm256_srli_epi16(top_bytes, 2));
    const Ints factors = twice(
        _mm256_cvtepi8_epi16(_mm_broadcastq_epi64(_mm_loadu_si64(block.scales + (8 * half)))));
#pragma GCC unroll 4
    for (int run = 0; run < 4; run += kParts) {
      const Ints weights = bits(load(block.ql + (64 * half) + (run % 2 * 32)), run / 2 * 4, 15) |
                           bits(tops, (2 * run) - 4, 0x30);
      const Ints factor =
          MURMUR_WIDE(shuffle_epi8)(factors, joined(places_of(run), places_of(run + 1)));
      for (int i = 0; i < Tokens; ++i) {
        const Ints pairs =
            MURMUR_WIDE(maddubs_epi16)(weights, inputs[i].bytes[((4 * half) + run) / kParts]);
        sums[i] = add_pairs(sums[i], pairs, factor);
      }
    }
  }
  const Floats scale = scales_of(block.d, block.d);
  for (int i = 0; i < Tokens; ++i) {
    totals[i] = MURMUR_WIDE(fmadd_ps)(floats(sums[i]), scale * inputs[i].scale, totals[i]);
  }
}

/// One thread's part in a product. All threads of the graph must create it.
class FewTokens {
 public:
  FewTokens(const ggml_compute_params* thread, ggml_tensor* op)
      : thread_(thread),
        op_(op),
        product_(product_of(*op)) {
    has_run = true;
  }

  void multiply(const Q8Blocks* all) const {
    by_rows(all,
            tile_of<Q8Blocks>(GGML_TYPE_Q8_0, sizeof(Ints), [](const auto* row, std::size_t run) {
              return row[run].unpacked();
            }));
  }
  void multiply(const block_q6_K* all) const {
    by_rows(all, tile_of<block_q8_K>(GGML_TYPE_Q8_K, QK_K, [](const auto* row, std::size_t run) {
              KInputs inputs{{}, joined(load32(row[run].bsums), __m256i{}), row[run].d};
              std::memcpy(inputs.bytes, row[run].qs, QK_K);
              return inputs;
            }));
  }

 private:
  /// Rounds the inputs, and returns the first run of every token, then the second, and so on.
  template <class Block, class GetRun,
            class Run = std::invoke_result_t<GetRun, const Block*, std::size_t>>
  std::vector<Run> tile_of(ggml_type type, std::size_t run_width, GetRun run_of) const {
    const ggml_tensor& from = *op_->src[1];
    auto* const rounded = static_cast<Block*>(thread_->wdata);
    const std::size_t blocks = ggml_row_size(type, from.ne[0]) / sizeof(Block);
    for (std::size_t i = thread_->ith; i < product_.tokens; i += thread_->nth) {
      ggml_get_type_traits_cpu(type)->from_float(row_at(from, i), rounded + (i * blocks),
                                                 from.ne[0]);
    }
    meet(thread_);
    const std::size_t runs = product_.width / run_width;
    std::vector<Run> tile(runs * product_.tokens);
    for (std::size_t i = 0; i < product_.tokens; ++i) {
      for (std::size_t run = 0; run < runs; ++run) {
        tile[(run * product_.tokens) + i] = run_of(rounded + (i * blocks), run);
      }
    }
    return tile;
  }

  template <class Block, class Run>
  [[gnu::flatten]] void by_rows(const Block* all, const std::vector<Run>& tile) const {
    const std::size_t blocks = op_->src[0]->nb[1] / sizeof(Block);
    const std::size_t tokens = product_.tokens;
    share(thread_, product_.outputs, [&](std::size_t output) {
      const Block* const row = all + (output * blocks);
      for (std::size_t first = 0; first < tokens; first += 4) {
        with_constant(tokens - first, [&](auto count) {
          Floats totals[4]{};
          for (std::size_t i = 0; i < blocks; ++i) {
            fetch_ahead<sizeof(Block)>(row + i);
            add_block<decltype(count)::value>(row[i], &tile[(i * tokens) + first], totals);
          }
          const Four sums = sums_of_four(totals);
          for (int i = 0; i < count; ++i) {
            product_.result[((first + i) * product_.stride) + output] = sums[i];
          }
        });
      }
    });
  }

  const ggml_compute_params* thread_;
  const ggml_tensor* op_;
  Product product_;
};

/// Returns false if ggml must compute this product, whose weights lie as in their file.
inline bool multiply_plain(const ggml_compute_params* thread, ggml_tensor* op) {
  if (!is_plain_product(*op) || ggml_nrows(op) > kFewTokens) { return false; }
  const ggml_tensor& weights = *op->src[0];
  if (weights.type == GGML_TYPE_Q8_0 && weights.ne[0] % sizeof(Ints) == 0) {
    FewTokens(thread, op).multiply(static_cast<const Q8Blocks*>(weights.data));
  } else if (weights.type == GGML_TYPE_Q6_K) {
    FewTokens(thread, op).multiply(static_cast<const block_q6_K*>(weights.data));
  } else if (!ggml_is_quantized(weights.type)) {
    return false;  // the patch gives a single token the kernel that several have
  } else {
    ggml_compute_params token_by_token = *thread;
    token_by_token.use_ref = true;
    ggml_compute_forward_mul_mat(&token_by_token, op);
  }
  return true;
}

}  // namespace murmur::products

#endif
