// How a small step's attention reads a tile of one head, from each kind of cache. This file is
// C++17.
#pragma once

#include <murmur_attention.h>
#include <murmur_products.h>

#ifdef MURMUR_FLOATS

namespace murmur::products {

inline constexpr Size kStepTile = 32;  ///< cells
inline constexpr Size kGroup = 4;      ///< the rows that are multiplied together

/// A group's scores, cell by cell.
union StepScores {
  Floats vectors[kStepTile * kGroup / kLanes];
  Four fours[kStepTile];
  float numbers[kStepTile][kGroup];
};

/// The keys or the values of a tile.
struct CacheSide {
  const char* start;
  Size places[kStepTile];  ///< of the cells, in bytes from `start`
  Size width;
  const char* later;  ///< what to fetch meanwhile for a later tile
  Size later_step;    ///< for each cell of this one

  const char* at(Size cell) const { return start + places[cell]; }
  const char* later_at(Size cell) const { return later + (cell * later_step); }
};

/// Multiplies 16-bit floats where they lie.
struct HalfTile {
  using Query = Floats;  ///< a part of a row's query
  static constexpr Size kPartWidth = kLanes;

  static Size room_for(Size /*key_width*/) { return 0; }
  static Query query(const float* at) { return floats_at(at); }
  void take(Size /*count*/) const {}

  template <int Rows>
  [[gnu::flatten, gnu::noinline]] void score(Size count, const Query* queries, float scale,
                                             StepScores& __restrict to) const {
    for (Size cell = 0; cell < count; cell += 2) {
      Floats sums[2][kGroup]{};
      fetch_cell(keys.later_at(cell), 2 * keys.width);
      fetch_cell(keys.later_at(cell + 1), 2 * keys.width);
      const Query* query = queries;
#pragma GCC unroll 2
      for (Size at = 0; at < keys.width; at += kLanes, query += kGroup) {
        for (int i = 0; i < 2; ++i) {
          const Floats key = HalfCache::numbers(keys.at(cell + i), at);
          for (int row = 0; row < Rows; ++row) {
            sums[i][row] = fused(key, query[row], sums[i][row]);
          }
        }
      }
      for (int i = 0; i < 2; ++i) { to.fours[cell + i] = sums_of_four(sums[i]) * scale; }
    }
  }

  void fetch_value(Size cell, Size at, Size width) const {
    fetch_cell(values.later_at(cell) + (2 * at), 2 * width);
  }
  /// Returns vector `i` of those that begin with the number `at`.
  Floats value(Size cell, Size at, Size i) const {
    return HalfCache::numbers(values.at(cell), at + (i * kLanes));
  }

  CacheSide keys;
  CacheSide values;
  Floats* room;
};

#ifdef MURMUR_AVX2

/// Gives each lane its own key in Q8_0, which it multiplies in integers. It multiplies the values
/// where they lie, as floats.
struct ByteTile {
  struct Query {
    std::int32_t quads[8];
    std::int32_t start;
    float scale;
  };
  static constexpr Size kPartWidth = QK8_0;

  static Size room_for(Size key_width) {
    return kStepTile / kLanes * key_width / QK8_0 * sizeof(Weights) / sizeof(Floats);
  }
  static Query query(const float* at) {
    block_q8_0 block;
    ggml_get_type_traits_cpu(GGML_TYPE_Q8_0)->from_float(at, &block, QK8_0);
    Query it{{}, kHasVnni ? -128 * sum_of_bytes<QK8_0>(block.qs, 8) : 0, _cvtsh_ss(block.d)};
    std::memcpy(it.quads, block.qs, QK8_0);
    return it;
  }

  [[gnu::flatten, gnu::noinline]] void take(Size count) const {
    auto* __restrict key = reinterpret_cast<Weights*>(room);
    const Size bytes = ByteCache::bytes_of(keys.width);
    for (Size first = 0; first < count; first += kLanes) {
      for (Size at = 0; at < bytes; at += sizeof(block_q8_0)) {
        const char* start = keys.start + at;
        // With this order, score() gets the cells in theirs.
        *key++ = side_by_side([&](std::size_t lane) {
          Size place = keys.places[first + (lane % 4 * (kLanes / 4)) + (lane / 4)];
          __asm__("" : "+r"(place));  // or a compiler would compute the addresses in vectors
          return reinterpret_cast<const block_q8_0*>(start + place);
        });
#pragma GCC unroll 16
        for (std::size_t i = 0; i < kLanes; ++i) { fetch<1>(keys.later_at(first + i) + at); }
      }
    }
  }

  template <int Rows>
  [[gnu::flatten, gnu::noinline]] void score(Size count, const Query* queries, float scale,
                                             StepScores& __restrict to) const {
    const auto* key = reinterpret_cast<const Weights*>(room);
    const Query* const end = queries + (keys.width / QK8_0 * kGroup);
    for (Floats* scores = to.vectors; count > 0; count -= kLanes, scores += kGroup) {
      Floats totals[kGroup]{};
#pragma GCC unroll 2
      for (const Query* query = queries; query < end; query += kGroup, ++key) {
#pragma GCC unroll 4
        for (int row = 0; row < Rows; ++row) {
          Words sum = Words{} + query[row].start;
#pragma GCC unroll 8
          for (int i = 0; i < 8; ++i) {
            sum = add_signed(sum, key->quads[i], spread_word(query[row].quads + i));
          }
          totals[row] = fused(floats(sum), key->scale * query[row].scale, totals[row]);
        }
      }
      transpose_fours(totals);
      for (int i = 0; i < kGroup; ++i) { scores[i] = totals[i] * scale; }
    }
  }

  void fetch_value(Size cell, Size at, Size width) const {
    const char* const later = values.later_at(cell) + ByteCache::bytes_of(at);
    fetch<1>(later);
    if (width > QK8_0) { fetch<1>(later + sizeof(block_q8_0)); }
  }
  Floats value(Size cell, std::size_t at, std::size_t i) const {
    const char* const first = values.start + ByteCache::bytes_of(at);
    const auto* const block =
        reinterpret_cast<const block_q8_0*>(first + values.places[cell]) + (i * kLanes / QK8_0);
    return floats(bytes_at(block->qs + (at % QK8_0) + (i * kLanes % QK8_0))) *
           spread_half(block->d);
  }

  CacheSide keys;
  CacheSide values;
  Floats* room;  ///< room_for() vectors of this thread's own
};

#endif

}  // namespace murmur::products

#endif
