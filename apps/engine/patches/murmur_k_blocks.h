// The layout of weights in blocks of 256: Q3_K, Q4_K, Q5_K, Q6_K and IQ4_XS. This file is C++17.
//
// The rows are interleaved in words of four bytes, so each lane of a vector computes one output.
#pragma once

#include <murmur_vectors.h>

#ifdef MURMUR_AVX2

#include <type_traits>

namespace murmur::products {

/// Interleaves each kLanes rows. They stay within the bytes that they had.
template <class Block>
void interleave(const Block* from, std::size_t rows, std::size_t blocks, char* to) {
  constexpr std::size_t kRest = sizeof(Block) % 4;
  for (std::size_t i = 0; i < rows / kLanes * blocks; ++i) {
    const Block* const first = from + (i / blocks * blocks * kLanes) + (i % blocks);
    const auto copy = [&](std::size_t at, std::size_t size) {
      for (std::size_t lane = 0; lane < kLanes; ++lane, to += size) {
        std::memcpy(to, reinterpret_cast<const char*>(first + (lane * blocks)) + at, size);
      }
    };
    for (std::size_t at = 0; at + 4 <= sizeof(Block); at += 4) { copy(at, 4); }
    copy(sizeof(Block) - kRest, kRest);
  }
}

/// One block of kLanes rows. A weight is scale * its run's factor * its byte, less
/// offset_scale * its run's offset.
template <class Block>
class Interleaved {
  template <class Other>
  static constexpr bool kIs = std::is_same_v<Block, Other>;
  // The other types have signed factors, which are their offsets too.
  static constexpr bool kHasOffsets = kIs<block_q4_K> || kIs<block_q5_K>;

 public:
  static constexpr int kBits = kIs<block_iq4_xs> ? 8 : 8 * sizeof(Block) / QK_K;  ///< of a byte
  static constexpr int kRuns = kIs<block_q3_K> || kIs<block_q6_K> ? 16 : 8;
  static constexpr int kQuads = QK_K / 4 / kRuns;  ///< in a run
  static constexpr int kInSixteenBits = kBits > 4 ? kQuads / 2 : kQuads;

  explicit Interleaved(const char* bytes) : bytes_(bytes) {
    if constexpr (sizeof(Block) % 4 == 0) {
      scale = from_low_halves(word(0, 0));
    } else {
      const char* const halves = bytes + (offsetof(Block, d) * kLanes);
      scale = from_halves(load16(halves), load16(halves + (16 * (kParts - 1))));
    }
    offset_scale = kHasOffsets ? from_low_halves(MURMUR_WIDE(srli_epi32)(word(0, 0), 16))
                               : scale * float{1 << (kBits - 1)};
    for (int i = 0; i < 4; ++i) { factors_[i] = four_factors(i); }
  }

  /// Returns the bytes of four neighbouring weights.
  Ints quad(int i) const {
    if constexpr (kIs<block_q6_K>) {
      return bits(word(offsetof(Block, ql), (i / 32 * 16) + (i % 16)), i / 16 % 2 * 4, 15) |
             bits(word(offsetof(Block, qh), (i / 32 * 8) + (i % 8)), (i / 8 % 4 * 2) - 4, 0x30);
    } else if constexpr (kIs<block_q3_K>) {
      return bits(word(offsetof(Block, qs), (i / 32 * 8) + (i % 8)), i / 8 % 4 * 2, 3) |
             bits(word(offsetof(Block, hmask), i % 8), (i / 8) - 2, 4);
    } else if constexpr (kIs<block_iq4_xs>) {
      const __m128i levels = _mm_setr_epi8(1, 24, 45, 63, 79, 93, 106, 118, -127, -115, -103, -90,
                                           -75, -59, -39, -15);  // those of the type, plus 128
      return MURMUR_WIDE(shuffle_epi8)(
          repeated(levels), bits(word(offsetof(Block, qs), (i / 8 * 4) + (i % 4)), i & 4, 15));
    } else {
      Ints low = bits(word(offsetof(Block, qs), (i / 16 * 8) + (i % 8)), i / 8 % 2 * 4, 15);
      if constexpr (kBits == 5) { low |= bits(word(offsetof(Block, qh), i % 8), i / 8 - 4, 16); }
      return low;
    }
  }
  Ints factor(int run) const { return as_factor(pair_of(run, run)); }
  /// Returns the offsets of two neighbouring runs, in 16 bits each.
  Ints offsets(int pair) const { return pair_of(kOffsets + (2 * pair), kOffsets + (2 * pair) + 1); }

  /// A run's weights are step * byte + base.
  Floats step(int run) const { return scale * number(run); }
  Floats base(int run) const { return -offset_scale * number(kOffsets + run); }

  Floats scale;
  Floats offset_scale;

 private:
  static constexpr int kOffsets = kHasOffsets ? 8 : 0;  // their place among the factors

  Ints word(std::size_t field, int i) const { return load(bytes_ + ((field + (4 * i)) * kLanes)); }

  /// All but Q6_K pack factors of six bits, each type in its own way.
  Ints four_factors(int i) const {
    const Ints middle = MURMUR_WIDE(set1_epi8)(32);
    if constexpr (kIs<block_iq4_xs>) {
      Words all{};
      for (int run = 4 * i; i < 2 && run < 4 * (i + 1); ++run) {
        const Words low = Words(word(offsetof(Block, scales_l), 0)) >> (4 * run);
        const Words high = Words(word(0, 0)) >> (12 + (2 * run));
        all |= ((low & 15) | (high & 0x30)) << (run % 4 * 8);
      }
      return MURMUR_WIDE(sub_epi8)(Ints(all), middle);
    } else {
      const auto packed = [&](int at) { return word(offsetof(Block, scales), at); };
      if constexpr (kIs<block_q6_K>) { return packed(i); }
      if constexpr (kIs<block_q3_K>) {
        const Ints all = bits(packed(i % 2), i / 2 * 4, 15) | bits(packed(2), (2 * i) - 4, 0x30);
        return MURMUR_WIDE(sub_epi8)(all, middle);
      }
      return i % 2 == 0 ? bits(packed(i / 2), 0, 63)
                        : bits(packed(2), i / 2 * 4, 15) | bits(packed(i / 2), 2, 0x30);
    }
  }

  Ints pair_of(int first, int second) const {
    const unsigned both = (first % 4) | (second % 4 << 16);
    const int places = kHasOffsets ? both | 0x80008000 : (both << 8) | 0x00800080;
    const __m128i lanes = _mm_setr_epi32(0, 0x04040404, 0x08080808, 0x0C0C0C0C);
    const Ints pair = MURMUR_WIDE(shuffle_epi8)(factors_[first / 4],
                                                repeated(lanes) | MURMUR_WIDE(set1_epi32)(places));
    return kHasOffsets ? pair : MURMUR_WIDE(srai_epi16)(pair, 8);
  }
  Floats number(int i) const { return floats(Ints(Words(pair_of(i, i)) >> 16)); }

  const char* bytes_;
  Ints factors_[4];
};

/// The same, unpacked once for many tokens.
template <class Block, class Packed = Interleaved<Block>>
class Unpacked : public Packed {
 public:
  explicit Unpacked(const char* bytes) : Packed(bytes) {
    const Packed packed = *this;
#pragma GCC unroll 64
    for (int i = 0; i < QK_K / 4; ++i) {
      quads_[i] = packed.quad(i);
      if (i < Packed::kRuns) { factors_[i] = packed.factor(i); }
      if (i < Packed::kRuns / 2) { offsets_[i] = packed.offsets(i); }
    }
  }
  Ints quad(int i) const { return quads_[i]; }
  Ints factor(int run) const { return factors_[run]; }
  Ints offsets(int pair) const { return offsets_[pair]; }

 private:
  Ints quads_[QK_K / 4];
  Ints factors_[Packed::kRuns];
  Ints offsets_[Packed::kRuns / 2];
};

/// The same, rounded so that a weight is scale * (its byte - 128). That adds 1% to the squared
/// error of Q4_K, and spares a prompt all work for the runs.
struct RoundedToBytes {
  template <class Block>
  void set(const Interleaved<Block>& from) {
    using Packed = Interleaved<Block>;
    constexpr float kMiddle = ((1 << Packed::kBits) - 1) / 2.0F;
    const auto middle_of = [&](int run) { return (from.step(run) * kMiddle) + from.base(run); };
    Floats largest = spread(1e-30F);
#pragma GCC unroll 16
    for (int run = 0; run < Packed::kRuns; ++run) {
      largest = higher(largest, size_of(middle_of(run)) + (size_of(from.step(run)) * kMiddle));
    }
    scale = largest / 127;
    // The arithmetic has 16 bits, of which eight follow the point.
    const Floats factor = 256 / scale;
    const auto in_both_halves = [](Floats it) {
      const Words whole = Words(nearest(it));
      return Ints((whole & 0xFFFF) | (whole << 16));
    };
    const Ints low = MURMUR_WIDE(set1_epi16)(255);
#pragma GCC unroll 16
    for (int run = 0; run < Packed::kRuns; ++run) {
      const Floats whole_step = rounded(from.step(run) * factor);
      const Ints step = in_both_halves(whole_step);
      const Ints base =
          in_both_halves((middle_of(run) * factor) - (whole_step * kMiddle) + (128.5F * 256));
      const auto weights = [&](Ints bytes) {
        return MURMUR_WIDE(add_epi16)(MURMUR_WIDE(mullo_epi16)(bytes, step), base);
      };
#pragma GCC unroll 8
      for (int k = 0; k < Packed::kQuads; ++k) {
        const Ints quad = from.quad((run * Packed::kQuads) + k);
        quads[(run * Packed::kQuads) + k] = MURMUR_WIDE(srli_epi16)(weights(quad & low), 8) |
                                            (weights(MURMUR_WIDE(srli_epi16)(quad, 8)) & ~low);
      }
    }
  }

  Ints quads[QK_K / 4];
  Floats scale;
};

}  // namespace murmur::products

#endif
