// Products of weights in Q4_0 with many tokens, for processors that have AVX2 but no VNNI. They
// are most of the time that a prompt takes. ggml includes this after its repack.h; it is C++17.
//
// Weights are unpacked once for up to 64 tokens. They stay unsigned, so their products need no
// signs and can be added in 16 bits. Their offset is taken off through each token's sum.
#pragma once

#include <murmur_vectors.h>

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

/// A token's result does not depend on the other tokens, or on their number.
template <class GetInputs, class GetWeights>
void multiply(const Product& product, GetInputs inputs_of, GetWeights weights_of) {
  has_run = true;
  const std::size_t runs = product.width / QK4_0;
  std::vector<Inputs> tile;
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
      multiply_pass(rest, pass, tile.data(), tokens, weights_of);
    }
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

inline void compute(const Product& product, const block_q4_0x8* all, const block_q8_0x4* tokens) {
  const std::size_t blocks = product.width / QK4_0;
  const auto inputs_of = [&](std::size_t token, std::size_t run) {
    const block_q8_0x4& block = tokens[(token / 4 * blocks) + run];
    return inputs_at(block.qs + (token % 4 * 8), 32, _cvtsh_ss(block.d[token % 4]));
  };
  multiply(product, inputs_of, weights_in(all, product.width));
}

}  // namespace murmur::products

#endif
