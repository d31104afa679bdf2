// The vectors of Murmur's kernels: 64 bytes with AVX-512, or else 32. This file is C++17.
#pragma once

#if defined(__AVX2__) && defined(__FMA__) && defined(__F16C__)
#define MURMUR_AVX2

#include <immintrin.h>

#include <cstddef>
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

inline Ints load(const void* at) {
  Ints bytes;
  std::memcpy(&bytes, at, sizeof bytes);
  return bytes;
}
inline Ints twice(__m256i part) { return joined(part, part); }
inline Floats spread(float number) { return MURMUR_WIDE(set1_ps)(number); }
inline Floats floats(Ints numbers) { return MURMUR_WIDE(cvtepi32_ps)(numbers); }
inline Ints bits(Ints bytes, int shift, char mask) {
  return MURMUR_WIDE(srli_epi16)(bytes, shift) & MURMUR_WIDE(set1_epi8)(mask);
}
/// Adds each two neighbours of 16 bits.
inline Ints widened(Ints pairs) {
  return MURMUR_WIDE(madd_epi16)(pairs, MURMUR_WIDE(set1_epi16)(1));
}

/// Keeps a compiler from regrouping a sum, for whose terms it would have too few registers.
inline Ints in_order(Ints sum) {
  __asm__("" : "+v"(sum));
  return sum;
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
