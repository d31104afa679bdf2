// Products of quantised weights with many tokens, for processors that have AVX2 but no VNNI. They
// are most of the time that a prompt takes. ggml includes this after its repack.h; it is C++17.
//
// Weights are unpacked once for up to 64 tokens. They stay unsigned, so their products need no
// signs and can be added in 16 bits. Their offset is taken off through each token's sum.
#pragma once

#include <murmur_vectors.h>

namespace murmur::products {
/// Lets a test see that ggml still comes here.
inline thread_local bool has_run = false;
}  // namespace murmur::products

#ifdef MURMUR_AVX2
#if !defined(__AVX512VNNI__) && !defined(__AVXVNNI__)
#define MURMUR_PRODUCTS
#endif

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <vector>

namespace murmur::products {

/// A run of 4 * Quads inputs of one token.
template <int Quads>
struct Inputs {
  std::int32_t quads[Quads];  ///< four signed bytes each
  float scale;
  float sum;  ///< of the scaled inputs
};

/// The weights for such a run, of eight outputs in each part. A weight is its byte * scale -
/// offset.
template <int Quads>
struct Weights {
  Ints quads[Quads];
  Floats scale;
  Floats offset;
};

/// Collects inputs that lie in groups of eight, `stride` bytes apart.
template <int Quads>
Inputs<Quads> inputs_at(const std::int8_t* bytes, int stride, float scale) {
  Inputs<Quads> inputs;
  __m128i sum = _mm_setzero_si128();
  for (int i = 0; i < Quads; i += 2, bytes += stride) {
    std::memcpy(inputs.quads + i, bytes, 8);
    const __m128i raised = _mm_xor_si128(_mm_loadu_si64(bytes), _mm_set1_epi8(-128));
    sum = _mm_add_epi32(sum, _mm_sad_epu8(raised, _mm_setzero_si128()));
  }
  inputs.scale = scale;
  inputs.sum = scale * static_cast<float>(_mm_cvtsi128_si32(sum) - (128 * 4 * Quads));
  return inputs;
}

/// Turns 16 bytes of each of eight rows into four quads.
inline void transpose(const std::uint8_t* first, const std::uint8_t* second, std::size_t stride,
                      Ints* quads) {
  Ints pairs[4];
  for (int i = 0; i < 4; ++i, first += stride, second += stride) {
    pairs[i] = joined(_mm256_set_m128i(load16(first + (4 * stride)), load16(first)),
                      _mm256_set_m128i(load16(second + (4 * stride)), load16(second)));
  }
  const Ints low[2]{MURMUR_WIDE(unpacklo_epi32)(pairs[0], pairs[1]),
                    MURMUR_WIDE(unpacklo_epi32)(pairs[2], pairs[3])};
  const Ints high[2]{MURMUR_WIDE(unpackhi_epi32)(pairs[0], pairs[1]),
                     MURMUR_WIDE(unpackhi_epi32)(pairs[2], pairs[3])};
  quads[0] = MURMUR_WIDE(unpacklo_epi64)(low[0], low[1]);
  quads[1] = MURMUR_WIDE(unpackhi_epi64)(low[0], low[1]);
  quads[2] = MURMUR_WIDE(unpacklo_epi64)(high[0], high[1]);
  quads[3] = MURMUR_WIDE(unpackhi_epi64)(high[0], high[1]);
}

/// `InSixteenBits` quads can be added before their sum may overflow.
template <int Quads, int InSixteenBits>
inline Floats add_run(const Weights<Quads>& weights, const Inputs<Quads>& inputs, Floats total) {
  Ints wide{};
  for (int first = 0; first < Quads; first += InSixteenBits) {
    Ints narrow{};
    for (int i = first; i < first + InSixteenBits; ++i) {
      const Ints quad = MURMUR_WIDE(set1_epi32)(inputs.quads[i]);
      narrow = in_order(
          MURMUR_WIDE(add_epi16)(narrow, MURMUR_WIDE(maddubs_epi16)(weights.quads[i], quad)));
    }
    wide = MURMUR_WIDE(add_epi32)(wide, widened(narrow));
  }
  total = MURMUR_WIDE(fnmadd_ps)(weights.offset, spread(inputs.sum), total);
  return MURMUR_WIDE(fmadd_ps)(floats(wide), weights.scale * inputs.scale, total);
}

struct Product {
  std::size_t width;    ///< the inputs of a token
  std::size_t outputs;  ///< a multiple of 8
  std::size_t tokens;
  float* result;
  std::size_t stride;  ///< from one token's results to the next one's
};

inline constexpr std::size_t kTile = 64;

/// Returns the number of passes over the inputs. Each computes kParts groups of eight outputs.
inline std::size_t passes_of(const Product& product) {
  return ((product.outputs / 8) + kParts - 1) / kParts;
}

/// A pass's groups lie far apart, so that the next pass continues both in memory.
template <int Quads, int InSixteenBits, std::size_t Room = kTile, class Count, class GetWeights>
[[gnu::flatten]] void multiply_pass(const Product& product, std::size_t pass,
                                    const Inputs<Quads>* inputs, Count tokens,
                                    GetWeights weights_of) {
  const std::size_t groups[2]{pass, std::min(pass + passes_of(product), (product.outputs / 8) - 1)};
  Floats totals[Room];
  for (std::size_t i = 0; i < tokens; ++i) { totals[i] = Floats{}; }
  const std::size_t runs = product.width / (4 * Quads);
  const auto add = [&](std::size_t run) {
    const Weights<Quads> weights = weights_of(groups[0], groups[kParts - 1], run);
#pragma GCC unroll 4
    for (std::size_t i = 0; i < tokens; ++i) {
      totals[i] = add_run<Quads, InSixteenBits>(weights, *inputs++, totals[i]);
    }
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

/// A token's result does not depend on the other tokens, or on their number.
template <int Quads, int InSixteenBits, class GetInputs, class GetWeights>
void multiply(const Product& product, GetInputs inputs_of, GetWeights weights_of) {
  has_run = true;
  const std::size_t runs = product.width / (4 * Quads);
  std::vector<Inputs<Quads>> tile;
  tile.reserve(runs * std::min(kTile, product.tokens));
  for (std::size_t first = 0; first < product.tokens; first += kTile) {
    const std::size_t tokens = std::min(kTile, product.tokens - first);
    tile.clear();
    for (std::size_t run = 0; run < runs; ++run) {
      for (std::size_t i = 0; i < tokens; ++i) { tile.push_back(inputs_of(first + i, run)); }
    }
    Product rest = product;
    rest.result += first * product.stride;
    for (std::size_t pass = 0; pass < passes_of(product); ++pass) {
      multiply_pass<Quads, InSixteenBits>(rest, pass, tile.data(), tokens, weights_of);
    }
  }
}

inline auto weights_in(const block_q4_0x8* all, std::size_t width) {
  return [all, blocks = width / QK4_0](std::size_t group, std::size_t other, std::size_t run) {
    const block_q4_0x8& first = all[(group * blocks) + run];
    const block_q4_0x8& second = all[(other * blocks) + run];
    fetch_ahead<sizeof first>(&first);
    fetch_ahead<(kParts - 1) * sizeof first>(&second);
    Weights<8> weights;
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

inline void compute(const Product& product, const block_q4_0x8* all, const block_q8_0x4* tokens) {
  const std::size_t blocks = product.width / QK4_0;
  const auto inputs_of = [&](std::size_t token, std::size_t run) {
    const block_q8_0x4& block = tokens[(token / 4 * blocks) + run];
    return inputs_at<8>(block.qs + (token % 4 * 8), 32, _cvtsh_ss(block.d[token % 4]));
  };
  multiply<8, 8>(product, inputs_of, weights_in(all, product.width));
}

inline auto weights_in(const block_q4_Kx8* all, std::size_t width) {
  return [all, blocks = width / QK_K](std::size_t group, std::size_t other, std::size_t run) {
    const block_q4_Kx8& first = all[(group * blocks) + (run / 8)];
    const block_q4_Kx8& second = all[(other * blocks) + (run / 8)];
    constexpr std::size_t kRunBytes = sizeof first / 8;
    fetch_ahead<kRunBytes>(first.qs + (run % 8 * kRunBytes));
    fetch_ahead<(kParts - 1) * kRunBytes>(second.qs + (run % 8 * kRunBytes));
    Weights<8> weights;
    for (std::size_t i = 0, at = run % 8 / 2 * 256; i < 8; i += 2, at += 64) {
      split_groups(first.qs + at, second.qs + at, weights.quads + i);
    }
    for (Ints& quad : weights.quads) { quad = bits(quad, static_cast<int>(run % 2 * 4), 15); }
    // Twelve bytes have a scale and an offset of six bits for each output. The last four outputs
    // have their top bits in the bytes of the first four. Each output gets its low and top bytes.
    const Ints bytes = MURMUR_WIDE(shuffle_epi8)(
        joined(_mm256_broadcastsi128_si256(load16(first.scales + (run % 8 * 12))),
               _mm256_broadcastsi128_si256(load16(second.scales + (run % 8 * 12)))),
        twice(_mm256_setr_epi8(0, -1, 4, -1, 1, -1, 5, -1, 2, -1, 6, -1, 3, -1, 7, -1,  //
                               8, 0, 8, 4, 9, 1, 9, 5, 10, 2, 10, 6, 11, 3, 11, 7)));
    const auto by_fours = [](int a, int b) {
      return twice(_mm256_setr_epi32(a, a, a, a, b, b, b, b));
    };
    const auto factors = [&](Ints low, Ints top) {
      return floats((low & by_fours(63, 15)) | (top & MURMUR_WIDE(set1_epi32)(0x30)));
    };
    weights.scale = from_halves(load16(first.d), load16(second.d)) *
                    factors(bytes, MURMUR_WIDE(srli_epi32)(bytes, 10));
    weights.offset = from_halves(load16(first.dmin), load16(second.dmin)) *
                     factors(MURMUR_WIDE(srlv_epi32)(bytes, by_fours(16, 20)),
                             MURMUR_WIDE(srli_epi32)(bytes, 26));
    return weights;
  };
}

inline void compute(const Product& product, const block_q4_Kx8* all, const block_q8_Kx4* tokens) {
  const std::size_t blocks = product.width / QK_K;
  const auto inputs_of = [&](std::size_t token, std::size_t run) {
    const block_q8_Kx4& block = tokens[(token / 4 * blocks) + (run / 8)];
    return inputs_at<8>(block.qs + (run % 8 * 128) + (token % 4 * 8), 32, block.d[token % 4]);
  };
  multiply<8, 8>(product, inputs_of, weights_in(all, product.width));
}

/// These weights are not repacked: each output has its own row of blocks.
inline void compute(const Product& product, const block_q6_K* all, const block_q8_K* tokens) {
  const std::size_t blocks = product.width / QK_K;
  const auto inputs_of = [&](std::size_t token, std::size_t run) {
    const block_q8_K& block = tokens[(token * blocks) + (run / 16)];
    return inputs_at<4>(block.qs + (run % 16 * 16), 8, block.d);
  };
  multiply<4, 2>(product, inputs_of, [&](std::size_t group, std::size_t other, std::size_t run) {
    const block_q6_K* const first = all + (8 * group * blocks) + (run / 16);
    const block_q6_K* const second = all + (8 * other * blocks) + (run / 16);
    const std::size_t low = (run % 16 / 8 * 64) + (run % 4 * 16);
    const std::size_t top = (run % 16 / 8 * 32) + (run % 2 * 16);
    const auto quarter = static_cast<int>(run % 8 / 2);
    Weights<4> weights;
    Ints tops[4];
    transpose(first->ql + low, second->ql + low, blocks * sizeof *first, weights.quads);
    transpose(first->qh + top, second->qh + top, blocks * sizeof *first, tops);
    for (int i = 0; i < 4; ++i) {
      weights.quads[i] = bits(weights.quads[i], quarter / 2 * 4, 15) |
                         MURMUR_WIDE(slli_epi16)(bits(tops[i], 2 * quarter, 3), 4);
    }
    ggml_half units[16]{};
    std::int32_t factors[8 * kParts];
    for (std::size_t i = 0; i < 8 * kParts; ++i) {
      const block_q6_K& block = (i < 8 ? first : second)[i % 8 * blocks];
      units[i] = block.d;
      factors[i] = block.scales[run % 16];
    }
    weights.scale = from_halves(load16(units), load16(units + 8)) * floats(load(factors));
    weights.offset = weights.scale * 32;
    return weights;
  });
}

}  // namespace murmur::products

#endif
