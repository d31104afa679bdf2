// Products with weights in runs of 32, with AVX2: Q4_0 in any step, and with VNNI Q8_0 in prompts.
// A token's results do not depend on the other tokens, or on the threads. ggml includes this after
// its repack.h; it is C++17.
//
// Weights are unpacked once for up to 64 tokens. They become unsigned, so their products need no
// signs. Their offset is taken off through each token's sum.
#pragma once

#include <murmur_vectors.h>

#ifdef MURMUR_AVX2

#include <murmur_sharing.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <vector>

namespace murmur::products {

/// A run of 32 inputs of one token.
struct Inputs {
  std::int32_t quads[8];  ///< four signed bytes each
  float scale;
  float sum;  ///< of the scaled inputs
};

/// The weights for such a run, of eight outputs in each part. A weight is its byte * scale -
/// offset.
struct Weights {
  Ints quads[8];
  Floats scale;
  Floats offset;
};

/// Collects inputs that lie in groups of eight, `stride` bytes apart.
inline Inputs inputs_at(const std::int8_t* bytes, int stride, float scale) {
  Inputs inputs;
  for (int i = 0; i < 4; ++i) { std::memcpy(inputs.quads + (2 * i), bytes + (i * stride), 8); }
  inputs.scale = scale;
  inputs.sum = scale * static_cast<float>(sum_of_bytes<32>(bytes, stride));
  return inputs;
}

inline Floats add_run(const Weights& weights, const Inputs& inputs, Floats total) {
  ByteSums sums;
  for (int i = 0; i < 8; ++i) { sums.add(weights.quads[i], spread_word(inputs.quads + i)); }
  total = MURMUR_WIDE(fnmadd_ps)(weights.offset, spread(inputs.sum), total);
  return MURMUR_WIDE(fmadd_ps)(floats(sums.whole()), weights.scale * inputs.scale, total);
}

struct Product {
  std::size_t width;    ///< the inputs of a token
  std::size_t outputs;  ///< a multiple of 8
  std::size_t tokens;
  float* result;
  std::size_t stride;  ///< from one token's results to the next one's

  Product from(std::size_t token) const {
    return {width, outputs, tokens - token, result + (token * stride), stride};
  }
};

inline constexpr std::size_t kTile = 64;

/// Returns the number of passes over the inputs. Each computes kParts groups of eight outputs.
inline std::size_t passes_of(const Product& product) {
  return ((product.outputs / 8) + kParts - 1) / kParts;
}

/// A pass's groups lie far apart, so that the next pass continues both in memory.
template <std::size_t Room = kTile, class Count, class GetWeights>
[[gnu::flatten]] void multiply_pass(const Product& product, std::size_t pass, const Inputs* inputs,
                                    Count tokens, GetWeights weights_of) {
  const std::size_t groups[2]{pass, std::min(pass + passes_of(product), (product.outputs / 8) - 1)};
  Floats totals[Room];
  for (std::size_t i = 0; i < tokens; ++i) { totals[i] = Floats{}; }
  const std::size_t runs = product.width / QK4_0;
  const auto add = [&](std::size_t run) {
    const Weights weights = weights_of(groups[0], groups[kParts - 1], run);
#pragma GCC unroll 4
    for (std::size_t i = 0; i < tokens; ++i) { totals[i] = add_run(weights, *inputs++, totals[i]); }
  };
  // Two runs may share their bytes.
  for (std::size_t pair = 0; pair < runs / 2; ++pair) {
    add(2 * pair);
    add((2 * pair) + 1);
  }
  if (runs % 2 != 0) { add(runs - 1); }
  const bool has_second = groups[1] == pass + passes_of(product);
#pragma GCC unroll 4
  for (std::size_t i = 0; i < tokens; ++i) {
    float total[16];
    MURMUR_WIDE(storeu_ps)(total, totals[i]);
    float* const results = product.result + (i * product.stride);
    std::copy_n(total, 8, results + (8 * pass));
    if (kParts > 1 && has_second) { std::copy_n(total + 8, 8, results + (8 * groups[1])); }
  }
}

inline auto weights_in(const block_q4_0x8* all, std::size_t width) {
  return [all, blocks = width / QK4_0](std::size_t group, std::size_t other, std::size_t run) {
    const block_q4_0x8& first = all[(group * blocks) + run];
    const block_q4_0x8& second = all[(other * blocks) + run];
    fetch_ahead<sizeof first>(&first);
    fetch_ahead<(kParts - 1) * sizeof first>(&second);
    Weights weights;
    split_groups(first.qs, second.qs, weights.quads);
    split_groups(first.qs + 64, second.qs + 64, weights.quads + 2);
    for (int i = 0; i < 4; ++i) {
      // Repacking has made both halves of each byte signed.
      const Ints bytes = weights.quads[i] ^ MURMUR_WIDE(set1_epi8)('\x88');
      weights.quads[i] = bits(bytes, 0, 15);
      weights.quads[i + 4] = bits(bytes, 4, 15);
    }
    weights.scale = from_halves(load16(first.d), load16(second.d));
    weights.offset = weights.scale * 8;
    return weights;
  };
}

/// Gives each lane its own block of Q8_0. The bytes stay signed, so there is no offset.
template <class GetBlock>
[[gnu::always_inline]] inline Weights side_by_side(GetBlock block_of) {
  Weights weights;
#pragma GCC unroll 2
  for (int half = 0; half < 2; ++half) {
    const auto two = [&](std::size_t lane) {
      return _mm256_set_m128i(load16(block_of(lane + 4)->qs + (16 * half)),
                              load16(block_of(lane)->qs + (16 * half)));
    };
    Floats four[4];
#pragma GCC unroll 4
    for (int i = 0; i < 4; ++i) { four[i] = Floats(joined(two(i), two((i + 8) % kLanes))); }
    transpose_fours(four);
    for (int i = 0; i < 4; ++i) { weights.quads[(4 * half) + i] = Ints(four[i]); }
  }
  const auto scales = [&](std::size_t lane) {
    const auto of = [&](int i) { return static_cast<short>(block_of(lane + i)->d); };
    return _mm_setr_epi16(of(0), of(1), of(2), of(3), of(4), of(5), of(6), of(7));
  };
  weights.scale = from_halves(scales(0), scales(8 % kLanes));
  weights.offset = Floats{};
  return weights;
}

/// These weights lie as in their file. Their bytes are too large for sums of 16 bits.
inline auto weights_in(const block_q8_0* all, std::size_t width) {
  return [all, blocks = width / QK8_0](std::size_t group, std::size_t other, std::size_t run) {
    const auto block_of = [&](std::size_t lane) {
      return all + ((((lane < 8 ? group : other) * 8) + (lane % 8)) * blocks) + run;
    };
    Weights weights = side_by_side(block_of);
    for (Ints& quad : weights.quads) { quad ^= MURMUR_WIDE(set1_epi8)(-128); }
    for (std::size_t lane = 0; lane < kLanes; ++lane) { fetch<1>(block_of(lane) + (8 * blocks)); }
    weights.offset = weights.scale * 128;
    return weights;
  };
}

/// Multiplies an expert with the tokens that ggml has gathered and rounded.
inline void compute(const Product& product, const block_q4_0x8* all, const block_q8_0x4* tokens) {
  has_run = true;
  const std::size_t runs = product.width / QK4_0;
  std::vector<Inputs> tile;
  for (std::size_t first = 0; first < product.tokens; first += kTile) {
    const std::size_t count = std::min(kTile, product.tokens - first);
    tile.clear();
    for (std::size_t run = 0; run < runs; ++run) {
      for (std::size_t token = first; token < first + count; ++token) {
        const block_q8_0x4& block = tokens[(token / 4 * runs) + run];
        tile.push_back(inputs_at(block.qs + (token % 4 * 8), 32, _cvtsh_ss(block.d[token % 4])));
      }
    }
    for (std::size_t pass = 0; pass < passes_of(product); ++pass) {
      multiply_pass(product.from(first), pass, tile.data(), count, weights_in(all, product.width));
    }
  }
}

inline bool is_plain_product(const ggml_tensor& op) {
  return op.op == GGML_OP_MUL_MAT && ggml_get_op_params_i32(&op, 1) == 0 &&
         ggml_is_contiguous(&op) && ggml_is_matrix(op.src[0]) && ggml_is_contiguous(op.src[0]) &&
         op.src[1]->type == GGML_TYPE_F32;
}
inline Product product_of(const ggml_tensor& op) {
  const std::size_t outputs = op.ne[0];
  return {std::size_t(op.src[0]->ne[0]), outputs, std::size_t(ggml_nrows(&op)),
          static_cast<float*>(op.data), outputs};
}

/// Returns the scratch memory for multiply_in_runs().
inline std::size_t bytes_of_runs(const ggml_tensor& op) {
  return ggml_nelements(op.src[1]) / QK8_0 * sizeof(Inputs);
}

/// All threads of the graph must call this.
template <class Block>
void multiply_in_runs(const ggml_compute_params* thread, const ggml_tensor& op) {
  has_run = true;
  const Product product = product_of(op);
  const std::size_t runs = product.width / QK8_0;
  const auto tokens_from = [&](std::size_t first) {
    return std::min(kTile, product.tokens - first);
  };
  // In each tile, the first run of every token comes first, then the second, and so on.
  auto* const inputs = static_cast<Inputs*>(thread->wdata);
  std::vector<block_q8_0> blocks(runs);
  for (auto [token, end] = part_of(thread, product.tokens); token < end; ++token) {
    ggml_get_type_traits_cpu(GGML_TYPE_Q8_0)
        ->from_float(row_at(*op.src[1], token), blocks.data(), product.width);
    const std::size_t first = token / kTile * kTile;
    for (std::size_t run = 0; run < runs; ++run) {
      inputs[(first * runs) + (run * tokens_from(first)) + (token - first)] =
          inputs_at(blocks[run].qs, 8, _cvtsh_ss(blocks[run].d));
    }
  }
  meet(thread);
  const auto weights = weights_in(static_cast<const Block*>(op.src[0]->data), product.width);
  const std::size_t passes = passes_of(product);
  share(thread, parts(product.tokens, kTile) * passes, [&](std::size_t i) {
    const std::size_t first = i / passes * kTile;
    if (product.tokens > 4) {
      return multiply_pass(product.from(first), i % passes, inputs + (first * runs),
                           tokens_from(first), weights);
    }
    with_constant(product.tokens, [&](auto tokens) {
      multiply_pass<decltype(tokens)::value>(product, i, inputs, tokens, weights);
    });
  });
}

}  // namespace murmur::products

#endif
