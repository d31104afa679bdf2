// Products of quantised weights with many tokens, for processors that have AVX2 but no VNNI. They
// are most of the time that a prompt takes. ggml includes this after its repack.h; it is C++17.
//
// Weights are unpacked once for up to 64 tokens. They stay unsigned, so their products need no
// signs and can be added in 16 bits. Their offset is taken off through each token's sum.
#pragma once

namespace murmur::products {
/// Lets a test see that ggml still comes here.
inline thread_local bool has_run = false;
}  // namespace murmur::products

#if defined(__AVX2__) && defined(__FMA__) && defined(__F16C__) && !defined(__AVX512F__) && \
    !defined(__AVXVNNI__)
#define MURMUR_PRODUCTS

#include <immintrin.h>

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

/// The weights of eight outputs for such a run. A weight is its byte * scale - offset.
template <int Quads>
struct Weights {
  __m256i quads[Quads];
  __m256 scale;
  __m256 offset;
};

inline __m128i load16(const void* at) { return _mm_loadu_si128(static_cast<const __m128i*>(at)); }
inline __m256i load32(const void* at) {
  return _mm256_loadu_si256(static_cast<const __m256i*>(at));
}
inline __m256i bits(__m256i bytes, int shift, char mask) {
  return _mm256_and_si256(_mm256_srli_epi16(bytes, shift), _mm256_set1_epi8(mask));
}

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

/// Turns eight groups of eight bytes into their first halves and their second halves.
inline void split_groups(const void* groups, __m256i* halves) {
  const __m256 a = _mm256_castsi256_ps(load32(groups));
  const __m256 b = _mm256_castsi256_ps(load32(static_cast<const char*>(groups) + 32));
  halves[0] = _mm256_permute4x64_epi64(_mm256_castps_si256(_mm256_shuffle_ps(a, b, 0x88)), 0xD8);
  halves[1] = _mm256_permute4x64_epi64(_mm256_castps_si256(_mm256_shuffle_ps(a, b, 0xDD)), 0xD8);
}

/// Turns 16 bytes of each of eight rows into four quads.
inline void transpose(const std::uint8_t* row, std::size_t stride, __m256i* quads) {
  __m256i pairs[4];
  for (int i = 0; i < 4; ++i, row += stride) {
    pairs[i] = _mm256_set_m128i(load16(row + (4 * stride)), load16(row));
  }
  const __m256i low[2]{_mm256_unpacklo_epi32(pairs[0], pairs[1]),
                       _mm256_unpacklo_epi32(pairs[2], pairs[3])};
  const __m256i high[2]{_mm256_unpackhi_epi32(pairs[0], pairs[1]),
                        _mm256_unpackhi_epi32(pairs[2], pairs[3])};
  quads[0] = _mm256_unpacklo_epi64(low[0], low[1]);
  quads[1] = _mm256_unpackhi_epi64(low[0], low[1]);
  quads[2] = _mm256_unpacklo_epi64(high[0], high[1]);
  quads[3] = _mm256_unpackhi_epi64(high[0], high[1]);
}

/// `InSixteenBits` quads can be added before their sum may overflow.
template <int Quads, int InSixteenBits>
inline __m256 add_run(const Weights<Quads>& weights, const Inputs<Quads>& inputs, __m256 total) {
  __m256i wide = _mm256_setzero_si256();
  for (int first = 0; first < Quads; first += InSixteenBits) {
    __m256i narrow = _mm256_setzero_si256();
    for (int i = first; i < first + InSixteenBits; ++i) {
      narrow = _mm256_add_epi16(
          narrow, _mm256_maddubs_epi16(weights.quads[i], _mm256_set1_epi32(inputs.quads[i])));
    }
    wide = _mm256_add_epi32(wide, _mm256_madd_epi16(narrow, _mm256_set1_epi16(1)));
  }
  total = _mm256_fnmadd_ps(weights.offset, _mm256_set1_ps(inputs.sum), total);
  return _mm256_fmadd_ps(_mm256_cvtepi32_ps(wide),
                         _mm256_mul_ps(weights.scale, _mm256_set1_ps(inputs.scale)), total);
}

struct Product {
  std::size_t width;    ///< the inputs of a token
  std::size_t outputs;  ///< a multiple of 8
  std::size_t tokens;
  float* result;
  std::size_t stride;  ///< from one token's results to the next one's
};

/// A token's result does not depend on the other tokens, or on their number.
template <int Quads, int InSixteenBits, class GetInputs, class GetWeights>
void multiply(const Product& product, GetInputs inputs_of, GetWeights weights_of) {
  constexpr std::size_t kTile = 64;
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
    for (std::size_t group = 0; group < product.outputs / 8; ++group) {
      __m256 totals[kTile];
      for (std::size_t i = 0; i < tokens; ++i) { totals[i] = _mm256_setzero_ps(); }
      const Inputs<Quads>* inputs = tile.data();
      for (std::size_t run = 0; run < runs; ++run) {
        const Weights<Quads> weights = weights_of(group, run);
        for (std::size_t i = 0; i < tokens; ++i) {
          totals[i] = add_run<Quads, InSixteenBits>(weights, *inputs++, totals[i]);
        }
      }
      for (std::size_t i = 0; i < tokens; ++i) {
        _mm256_storeu_ps(product.result + ((first + i) * product.stride) + (8 * group), totals[i]);
      }
    }
  }
}

inline void compute(const Product& product, const block_q4_0x8* all, const block_q8_0x4* tokens) {
  const std::size_t blocks = product.width / QK4_0;
  const auto inputs_of = [&](std::size_t token, std::size_t run) {
    const block_q8_0x4& block = tokens[(token / 4 * blocks) + run];
    return inputs_at<8>(block.qs + (token % 4 * 8), 32, _cvtsh_ss(block.d[token % 4]));
  };
  multiply<8, 8>(product, inputs_of, [&](std::size_t group, std::size_t run) {
    const block_q4_0x8& block = all[(group * blocks) + run];
    Weights<8> weights;
    split_groups(block.qs, weights.quads);
    split_groups(block.qs + 64, weights.quads + 2);
    for (int i = 0; i < 4; ++i) {
      // Repacking has made both halves of each byte signed.
      const __m256i bytes = _mm256_xor_si256(weights.quads[i], _mm256_set1_epi8('\x88'));
      weights.quads[i] = bits(bytes, 0, 15);
      weights.quads[i + 4] = bits(bytes, 4, 15);
    }
    weights.scale = _mm256_cvtph_ps(load16(block.d));
    weights.offset = _mm256_mul_ps(weights.scale, _mm256_set1_ps(8));
    return weights;
  });
}

inline void compute(const Product& product, const block_q4_Kx8* all, const block_q8_Kx4* tokens) {
  const std::size_t blocks = product.width / QK_K;
  const auto inputs_of = [&](std::size_t token, std::size_t run) {
    const block_q8_Kx4& block = tokens[(token / 4 * blocks) + (run / 8)];
    return inputs_at<8>(block.qs + (run % 8 * 128) + (token % 4 * 8), 32, block.d[token % 4]);
  };
  // Eight factors of six bits: four bytes have the first four, and the top bits of the others.
  const auto scaled = [](const ggml_half* units, std::uint64_t four, std::uint64_t rest) {
    const std::uint64_t others = (rest & 0x0F0F0F0F) | ((four >> 2) & 0x30303030);
    const std::uint64_t factors = (four & 0x3F3F3F3F) | (others << 32);
    return _mm256_mul_ps(_mm256_cvtph_ps(load16(units)),
                         _mm256_cvtepi32_ps(_mm256_cvtepu8_epi32(_mm_loadu_si64(&factors))));
  };
  multiply<8, 8>(product, inputs_of, [&](std::size_t group, std::size_t run) {
    const block_q4_Kx8& block = all[(group * blocks) + (run / 8)];
    Weights<8> weights;
    for (std::size_t i = 0; i < 4; ++i) {
      split_groups(block.qs + (run % 8 / 2 * 256) + (64 * i), weights.quads + (2 * i));
    }
    for (__m256i& quad : weights.quads) { quad = bits(quad, static_cast<int>(run % 2 * 4), 15); }
    std::uint32_t packed[3];
    std::memcpy(packed, block.scales + (run % 8 * sizeof packed), sizeof packed);
    weights.scale = scaled(block.d, packed[0], packed[2]);
    weights.offset = scaled(block.dmin, packed[1], packed[2] >> 4);
    return weights;
  });
}

/// These weights are not repacked: each output has its own row of blocks.
inline void compute(const Product& product, const block_q6_K* all, const block_q8_K* tokens) {
  const std::size_t blocks = product.width / QK_K;
  const auto inputs_of = [&](std::size_t token, std::size_t run) {
    const block_q8_K& block = tokens[(token * blocks) + (run / 16)];
    return inputs_at<4>(block.qs + (run % 16 * 16), 8, block.d);
  };
  multiply<4, 2>(product, inputs_of, [&](std::size_t group, std::size_t run) {
    const block_q6_K* const block = all + (8 * group * blocks) + (run / 16);
    const std::size_t half = run % 16 / 8;
    const auto quarter = static_cast<int>(run % 8 / 2);
    Weights<4> weights;
    __m256i tops[4];
    transpose(block->ql + (64 * half) + (run % 4 * 16), blocks * sizeof *block, weights.quads);
    transpose(block->qh + (32 * half) + (run % 2 * 16), blocks * sizeof *block, tops);
    for (int i = 0; i < 4; ++i) {
      weights.quads[i] = _mm256_or_si256(bits(weights.quads[i], quarter / 2 * 4, 15),
                                         _mm256_slli_epi16(bits(tops[i], 2 * quarter, 3), 4));
    }
    ggml_half units[8];
    std::int16_t factors[8];
    for (std::size_t i = 0; i < 8; ++i) {
      units[i] = block[i * blocks].d;
      factors[i] = block[i * blocks].scales[run % 16];
    }
    weights.scale = _mm256_mul_ps(_mm256_cvtph_ps(load16(units)),
                                  _mm256_cvtepi32_ps(_mm256_cvtepi16_epi32(load16(factors))));
    weights.offset = _mm256_mul_ps(weights.scale, _mm256_set1_ps(32));
    return weights;
  });
}

}  // namespace murmur::products

#endif
