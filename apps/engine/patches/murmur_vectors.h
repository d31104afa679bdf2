// The vectors of Murmur's kernels, which have 64 bytes with AVX-512 or else 32.
// This file is C++17.
#pragma once

namespace murmur::products {
/// Lets a test see that ggml still comes here.
inline thread_local bool has_run = false;
}  // namespace murmur::products

#if defined(__AVX2__) && defined(__FMA__) && defined(__F16C__)
#define MURMUR_AVX2

#include <immintrin.h>
#include <murmur_sharing.h>

#include <cstddef>
#include <cstdint>
#include <cstring>

namespace murmur::products {

inline __m128i load16(const void* at) { return _mm_loadu_si128(static_cast<const __m128i*>(at)); }
inline __m256i load32(const void* at) {
  return _mm256_loadu_si256(static_cast<const __m256i*>(at));
}

// A function with a `first` and a `second` part uses the second only if a vector has room for it.
#ifdef __AVX512BW__

#define MURMUR_WIDE(name) _mm512_##name
using Ints = __m512i;
using Floats = __m512;

inline Ints joined(__m256i first, __m256i second) {
  return _mm512_inserti64x4(_mm512_castsi256_si512(first), second, 1);
}
inline Floats from_halves(__m128i first, __m128i second) {
  return _mm512_cvtph_ps(_mm256_set_m128i(second, first));
}
inline Floats from_low_halves(Ints words) { return _mm512_cvtph_ps(_mm512_cvtepi32_epi16(words)); }
inline Ints repeated(__m128i it) {
  return Ints{it[0], it[1], it[0], it[1], it[0], it[1], it[0], it[1]};
}
inline __m256 folded(Floats it) {
  return _mm512_castps512_ps256(it) + _mm512_extractf32x8_ps(it, 1);
}
inline Ints with_signs(Ints bytes, Ints signs) {
  return _mm512_mask_sub_epi8(bytes, _mm512_movepi8_mask(signs), Ints{}, bytes);
}
/// Turns eight groups of eight bytes into their first halves and their second halves.
inline void split_groups(const void* first, const void* second, Ints* halves) {
  const Ints even = _mm512_setr_epi32(0, 2, 4, 6, 8, 10, 12, 14, 16, 18, 20, 22, 24, 26, 28, 30);
  for (int i = 0; i < 2; ++i) {
    halves[i] = _mm512_permutex2var_epi32(_mm512_loadu_si512(first), even | _mm512_set1_epi32(i),
                                          _mm512_loadu_si512(second));
  }
}

#else

#define MURMUR_WIDE(name) _mm256_##name
using Ints = __m256i;
using Floats = __m256;

inline Ints joined(__m256i first, __m256i /*second*/) { return first; }
inline Floats from_halves(__m128i first, __m128i /*second*/) { return _mm256_cvtph_ps(first); }
inline Floats from_low_halves(Ints words) {
  const Ints low = words & _mm256_set1_epi32(0xFFFF);
  return _mm256_cvtph_ps(
      _mm_packus_epi32(_mm256_castsi256_si128(low), _mm256_extracti128_si256(low, 1)));
}
inline Ints repeated(__m128i it) { return Ints{it[0], it[1], it[0], it[1]}; }
inline __m256 folded(Floats it) { return it; }
inline Ints with_signs(Ints bytes, Ints signs) { return _mm256_sign_epi8(bytes, signs); }
inline void split_groups(const void* first, const void* /*second*/, Ints* halves) {
  const __m256 a = _mm256_castsi256_ps(load32(first));
  const __m256 b = _mm256_castsi256_ps(load32(static_cast<const char*>(first) + 32));
  halves[0] = _mm256_permute4x64_epi64(_mm256_castps_si256(_mm256_shuffle_ps(a, b, 0x88)), 0xD8);
  halves[1] = _mm256_permute4x64_epi64(_mm256_castps_si256(_mm256_shuffle_ps(a, b, 0xDD)), 0xD8);
}

#endif

/// The parts of 32 bytes in a vector.
inline constexpr std::size_t kParts = sizeof(Ints) / 32;
inline constexpr std::size_t kLanes = sizeof(Ints) / 4;

inline Ints load(const void* at) {
  Ints bytes;
  std::memcpy(&bytes, at, sizeof bytes);
  return bytes;
}
inline Floats floats_at(const float* at) { return MURMUR_WIDE(loadu_ps)(at); }
inline Ints twice(__m256i part) { return joined(part, part); }
inline Floats spread(float number) { return MURMUR_WIDE(set1_ps)(number); }
inline Floats floats(Ints numbers) { return MURMUR_WIDE(cvtepi32_ps)(numbers); }
inline Ints spread_word(const void* at) {
  std::int32_t word;
  std::memcpy(&word, at, sizeof word);
  return MURMUR_WIDE(set1_epi32)(word);
}
/// A negative shift goes to the left.
inline Ints bits(Ints bytes, int shift, char mask) {
  return MURMUR_WIDE(set1_epi8)(mask) & (shift < 0 ? MURMUR_WIDE(slli_epi16)(bytes, -shift)
                                                   : MURMUR_WIDE(srli_epi16)(bytes, shift));
}

/// Adds bytes that lie in groups of eight, `stride` bytes apart.
template <int Count>
int sum_of_bytes(const std::int8_t* bytes, int stride) {
  __m128i sum = _mm_setzero_si128();
  for (int i = 0; i < Count; i += 8, bytes += stride) {
    const __m128i raised = _mm_xor_si128(_mm_loadu_si64(bytes), _mm_set1_epi8(-128));
    sum = _mm_add_epi32(sum, _mm_sad_epu8(raised, _mm_setzero_si128()));
  }
  return _mm_cvtsi128_si32(sum) - (128 * Count);
}

/// Keeps a compiler from regrouping a sum, for whose terms it would have too few registers.
inline Ints in_order(Ints sum) {
  __asm__("" : "+v"(sum));
  return sum;
}

// A test defines MURMUR_VNNI itself, to emulate the instructions.
#if defined(__AVX512VNNI__)
#define MURMUR_VNNI(name) MURMUR_WIDE(name##_epi32)
#elif defined(__AVXVNNI__)
#define MURMUR_VNNI(name) _mm256_##name##_avx_epi32
#endif

// Both forms give the same integers:
// - add_pairs() adds each lane's two products of 16-bit numbers to its sum.
// - ByteSums adds each lane's four products of unsigned weights and signed inputs. Without VNNI it
//   keeps two sums of 16 bits, which the caller must not overflow.
// - as_factor() takes a number that stands in both halves of its lane, for added_to().
#ifdef MURMUR_VNNI

inline constexpr bool kHasVnni = true;
inline Ints add_pairs(Ints sum, Ints a, Ints b) { return MURMUR_VNNI(dpwssd)(sum, a, b); }
inline Ints as_factor(Ints pair) { return MURMUR_WIDE(srai_epi32)(pair, 16); }
struct ByteSums {
  Ints sums{};
  void add(Ints weights, Ints inputs) { sums = MURMUR_VNNI(dpbusd)(sums, weights, inputs); }
  Ints whole() const { return sums; }
  Ints added_to(Ints sum, Ints factor) const {
    return in_order(MURMUR_WIDE(add_epi32)(sum, MURMUR_WIDE(mullo_epi32)(sums, factor)));
  }
};

#else

inline constexpr bool kHasVnni = false;
inline Ints add_pairs(Ints sum, Ints a, Ints b) {
  return in_order(MURMUR_WIDE(add_epi32)(sum, MURMUR_WIDE(madd_epi16)(a, b)));
}
inline Ints as_factor(Ints pair) { return pair; }
struct ByteSums {
  Ints sums{};
  void add(Ints weights, Ints inputs) {
    sums = in_order(MURMUR_WIDE(add_epi16)(sums, MURMUR_WIDE(maddubs_epi16)(weights, inputs)));
  }
  Ints whole() const { return MURMUR_WIDE(madd_epi16)(sums, MURMUR_WIDE(set1_epi16)(1)); }
  Ints added_to(Ints sum, Ints factor) const { return add_pairs(sum, sums, factor); }
};

#endif

/// Returns the sum of each of four vectors.
inline __m128 sums_of(const __m256* four) {
  const __m256 halves =
      _mm256_hadd_ps(_mm256_hadd_ps(four[0], four[1]), _mm256_hadd_ps(four[2], four[3]));
  return _mm_add_ps(_mm256_castps256_ps128(halves), _mm256_extractf128_ps(halves, 1));
}
inline __m128 sums_of_four(const Floats* it) {
  const __m256 four[]{folded(it[0]), folded(it[1]), folded(it[2]), folded(it[3])};
  return sums_of(four);
}

/// A processor does not fetch across pages by itself, nor far enough while it computes.
template <std::size_t Bytes>
[[gnu::always_inline]] inline void fetch_ahead(const void* weights) {
  for (std::size_t at = 0; at < Bytes; at += 64) {
    __builtin_prefetch(static_cast<const char*>(weights) + 4096 + at, 0, 2);
  }
}

}  // namespace murmur::products

#endif
