// The vectors of Murmur's kernels, which have 64 bytes with AVX-512, 32 with AVX2, and 16 with
// NEON. NEON has only the floats. This file is C++17.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <initializer_list>

namespace murmur::products {
/// Lets a test see that ggml still comes here.
inline thread_local bool has_run = false;
}  // namespace murmur::products

#if defined(__AVX2__) && defined(__FMA__) && defined(__F16C__)
#define MURMUR_AVX2

#include <immintrin.h>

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
inline Floats spread_four(const float* at) { return _mm512_broadcast_f32x4(_mm_loadu_ps(at)); }
inline Floats halves_at(const std::uint16_t* at) { return _mm512_cvtph_ps(load32(at)); }
inline Floats spread_half(std::uint16_t it) { return _mm512_cvtph_ps(_mm256_set1_epi16(it)); }
inline Ints bytes_at(const std::int8_t* at) { return _mm512_cvtepi8_epi32(load16(at)); }
inline Floats permuted(Floats it, Ints places) { return _mm512_permutexvar_ps(places, it); }
inline Floats rounded(Floats it) { return _mm512_roundscale_ps(it, _MM_FROUND_NO_EXC); }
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
inline Floats spread_four(const float* at) {
  return _mm256_broadcast_ps(reinterpret_cast<const __m128*>(at));
}
inline Floats halves_at(const std::uint16_t* at) { return _mm256_cvtph_ps(load16(at)); }
inline Floats spread_half(std::uint16_t it) { return _mm256_cvtph_ps(_mm_set1_epi16(it)); }
inline Ints bytes_at(const std::int8_t* at) { return _mm256_cvtepi8_epi32(_mm_loadu_si64(at)); }
inline Floats permuted(Floats it, Ints places) { return _mm256_permutevar8x32_ps(it, places); }
inline Floats rounded(Floats it) { return _mm256_round_ps(it, _MM_FROUND_NO_EXC); }
inline Ints with_signs(Ints bytes, Ints signs) { return _mm256_sign_epi8(bytes, signs); }
inline void split_groups(const void* first, const void* /*second*/, Ints* halves) {
  const __m256 a = _mm256_castsi256_ps(load32(first));
  const __m256 b = _mm256_castsi256_ps(load32(static_cast<const char*>(first) + 32));
  halves[0] = _mm256_permute4x64_epi64(_mm256_castps_si256(_mm256_shuffle_ps(a, b, 0x88)), 0xD8);
  halves[1] = _mm256_permute4x64_epi64(_mm256_castps_si256(_mm256_shuffle_ps(a, b, 0xDD)), 0xD8);
}

#endif

/// A loop must keep its sums in this type. g++ would hold a sum of `Ints` in two registers.
using Words = std::int32_t __attribute__((vector_size(sizeof(Ints))));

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
inline Floats floats(Words numbers) { return floats(Ints(numbers)); }
inline Ints nearest(Floats numbers) { return MURMUR_WIDE(cvtps_epi32)(numbers); }
inline Floats fused(Floats a, Floats b, Floats sum) { return MURMUR_WIDE(fmadd_ps)(a, b, sum); }
inline Floats higher(Floats a, Floats b) { return MURMUR_WIDE(max_ps)(a, b); }
inline __m128 sum_of_fours(Floats it) {
  return _mm256_castps256_ps128(folded(it)) + _mm256_extractf128_ps(folded(it), 1);
}
/// Gives each part the scale of its block.
inline Floats scales_of(std::uint16_t first, std::uint16_t second) {
  return from_halves(_mm_set1_epi16(static_cast<short>(first)),
                     _mm_set1_epi16(static_cast<short>(second)));
}
inline Ints spread_word(const void* at) {
  std::int32_t word;
  std::memcpy(&word, at, sizeof word);
  return MURMUR_WIDE(set1_epi32)(word);
}
/// Returns the lanes of four vectors as bytes, in their order.
inline Ints narrowed(Ints a, Ints b, Ints c, Ints d) {
  Words places;
  for (int i = 0; i < int{sizeof(Ints) / 4}; ++i) {
    places[i] = (i % (2 * kParts) * 4) + (i / (2 * kParts));
  }
  const Ints all =
      MURMUR_WIDE(packs_epi16)(MURMUR_WIDE(packs_epi32)(a, b), MURMUR_WIDE(packs_epi32)(c, d));
  return Ints(permuted(Floats(all), Ints(places)));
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
template <class Vector>
Vector in_order(Vector sum) {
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
// - add_signed() does the same for signed weights. Its sum must begin with start_for(inputs).
// - as_factor() takes a number that stands in both halves of its lane, for added_to().
#ifdef MURMUR_VNNI

inline constexpr bool kHasVnni = true;
inline Words add_pairs(Words sum, Ints a, Ints b) {
  return Words(MURMUR_VNNI(dpwssd)(Ints(sum), a, b));
}
inline Ints as_factor(Ints pair) { return MURMUR_WIDE(srai_epi32)(pair, 16); }
struct ByteSums {
  Ints sums{};
  void add(Ints weights, Ints inputs) { sums = MURMUR_VNNI(dpbusd)(sums, weights, inputs); }
  Ints whole() const { return sums; }
  Words added_to(Words sum, Ints factor) const {
    return in_order(sum + (Words(sums) * Words(factor)));
  }
};
inline Words add_signed(Words sum, Ints weights, Ints inputs) {
  return Words(MURMUR_VNNI(dpbusd)(Ints(sum), weights ^ MURMUR_WIDE(set1_epi8)(-128), inputs));
}

#else

inline constexpr bool kHasVnni = false;
inline Words add_pairs(Words sum, Ints a, Ints b) {
  return in_order(sum + Words(MURMUR_WIDE(madd_epi16)(a, b)));
}
inline Ints as_factor(Ints pair) { return pair; }
struct ByteSums {
  Ints sums{};
  void add(Ints weights, Ints inputs) {
    sums = in_order(MURMUR_WIDE(add_epi16)(sums, MURMUR_WIDE(maddubs_epi16)(weights, inputs)));
  }
  Ints whole() const { return MURMUR_WIDE(madd_epi16)(sums, MURMUR_WIDE(set1_epi16)(1)); }
  Words added_to(Words sum, Ints factor) const { return add_pairs(sum, sums, factor); }
};
inline Words add_signed(Words sum, Ints weights, Ints inputs) {
  ByteSums sums;
  sums.add(MURMUR_WIDE(abs_epi8)(weights), with_signs(inputs, weights));
  return sum + Words(sums.whole());
}

#endif

/// VNNI takes only unsigned weights, so signed ones are raised by 128. This makes up for it.
inline Words start_for(Ints inputs) { return -add_signed(Words{}, Ints{}, inputs); }

/// Adds each lane's products of `Count` numbers: two signed ones, or with VNNI four bytes.
template <int Count>
Words add_products(Words sum, Ints unsigned_bytes, Ints signed_bytes) {
  static_assert(Count == 2 || (Count == 4 && kHasVnni));
  if constexpr (Count == 2) { return add_pairs(sum, unsigned_bytes, signed_bytes); }
  ByteSums sums{Ints(sum)};
  sums.add(unsigned_bytes, signed_bytes);
  return Words(sums.sums);
}

}  // namespace murmur::products

#elif defined(__aarch64__)

#include <arm_neon.h>

namespace murmur::products {

using Floats = float32x4_t;
using Words = int32x4_t;
inline Floats spread(float number) { return vdupq_n_f32(number); }
inline Floats spread_four(const float* at) { return vld1q_f32(at); }
inline Floats halves_at(const std::uint16_t* at) {
  return vcvt_f32_f16(vreinterpret_f16_u16(vld1_u16(at)));
}
inline Floats fused(Floats a, Floats b, Floats sum) { return vfmaq_f32(sum, a, b); }
inline Floats higher(Floats a, Floats b) { return vmaxq_f32(a, b); }
inline Floats rounded(Floats it) { return vrndnq_f32(it); }
inline Floats sum_of_fours(Floats it) { return it; }

}  // namespace murmur::products

#endif

#if defined(MURMUR_AVX2) || defined(__aarch64__)
#define MURMUR_FLOATS

namespace murmur::products {

inline constexpr std::size_t kLanes = sizeof(Floats) / 4;
inline constexpr int kRegisters = kLanes == 8 ? 16 : 32;

using Four = float __attribute__((vector_size(16)));

inline Floats floats_at(const float* at) {
  Floats numbers;
  std::memcpy(&numbers, at, sizeof numbers);
  return numbers;
}
inline void store(Floats numbers, float* to) { std::memcpy(to, &numbers, sizeof numbers); }
inline Floats size_of(Floats it) { return Floats(Words(it) & INT32_MAX); }

template <std::size_t Bytes, int Nearness = 2>
[[gnu::always_inline]] inline void fetch(const void* start) {
  for (std::size_t at = 0; at < Bytes; at += 64) {
    __builtin_prefetch(static_cast<const char*>(start) + at, 0, Nearness);
  }
}
/// A processor does not fetch across pages by itself, nor far enough while it computes.
template <std::size_t Bytes>
[[gnu::always_inline]] inline void fetch_ahead(const void* weights) {
  fetch<Bytes>(static_cast<const char*>(weights) + 4096);
}

/// In each group of four lanes, lanes 0 to 3 are those of `a`, and 4 to 7 those of `b`.
template <int... Places>
Floats mixed(Floats a, Floats b) {
#define MURMUR_FOUR(first) (first + (Places % 4) + (Places / 4 * kLanes))...
#ifdef __AVX512BW__
  return __builtin_shufflevector(a, b, MURMUR_FOUR(0), MURMUR_FOUR(4), MURMUR_FOUR(8),
                                 MURMUR_FOUR(12));
#elif defined(MURMUR_AVX2)
  return __builtin_shufflevector(a, b, MURMUR_FOUR(0), MURMUR_FOUR(4));
#else
  return __builtin_shufflevector(a, b, MURMUR_FOUR(0));
#endif
#undef MURMUR_FOUR
}

/// Transposes each group of four lanes of four vectors.
inline void transpose_fours(Floats* it) {
  const Floats pairs[]{mixed<0, 4, 1, 5>(it[0], it[1]), mixed<2, 6, 3, 7>(it[0], it[1]),
                       mixed<0, 4, 1, 5>(it[2], it[3]), mixed<2, 6, 3, 7>(it[2], it[3])};
  for (int i = 0; i < 2; ++i) {
    it[2 * i] = mixed<0, 1, 4, 5>(pairs[i], pairs[i + 2]);
    it[(2 * i) + 1] = mixed<2, 3, 6, 7>(pairs[i], pairs[i + 2]);
  }
}

/// Returns the sum of each of four vectors. Its bits do not depend on the vector's place.
inline Four sums_of_four(const Floats* it) {
  const auto pairs = [](Floats a, Floats b) {
    return mixed<0, 2, 4, 6>(a, b) + mixed<1, 3, 5, 7>(a, b);
  };
  return sum_of_fours(pairs(pairs(it[0], it[1]), pairs(it[2], it[3])));
}

/// Returns the highest number at each place of the groups of four lanes.
inline Four highest_of_fours(Floats it) {
  Four fours[kLanes / 4];
  std::memcpy(fours, &it, sizeof it);
  for (const Four& other : fours) { fours[0] = fours[0] > other ? fours[0] : other; }
  return fours[0];
}
inline float highest_of(Floats it) {
  it = higher(it, mixed<1, 0, 3, 2>(it, it));
  return highest_of_fours(higher(it, mixed<2, 3, 0, 1>(it, it)))[0];
}

/// Multiplies by a whole power of two. What is far too small for any sum becomes zero, since
/// processors are slow with the smallest numbers.
inline Floats shifted(Floats it, Floats power) {
  constexpr float kPowerMin = -80;
#ifdef __AVX512BW__
  return _mm512_maskz_scalef_ps(_mm512_cmp_ps_mask(power, spread(kPowerMin), _CMP_NLT_UQ), it,
                                power);
#else
  const Words exponent = __builtin_convertvector(power, Words) << 23;
  return Floats((Words(it) + exponent) & (power >= kPowerMin));
#endif
}

/// Returns 2 to the power of `it` - `whole`, within 3e-6, or roughly within 0.002. Its digits do
/// not depend on `whole`.
template <bool IsRough = false>
Floats two_to(Floats it, Floats whole = Floats{}) {
  const Floats near = rounded(it);
  if constexpr (IsRough) {
    const Floats sum = fused(spread(0.2384289F), it - near, spread(0.703448F));
    return shifted(fused(sum, it - near, spread(1.000443F)), near - whole);
  }
  Floats sum = spread(0.009582853F);
  for (const float factor : {0.05590642F, 0.24024099F, 0.69312419F, 1.0F}) {
    sum = fused(sum, it - near, spread(factor));
  }
  return shifted(sum, near - whole);
}

}  // namespace murmur::products

#endif
