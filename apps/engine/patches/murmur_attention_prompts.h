// Attention for a prompt, in integers, with AVX2 or AVX-512. This file is C++17.
//
// A tile of the cache is rounded once, for hundreds of rows. Each lane of a vector belongs to a
// row, and each key and each value has its own scale. So the threads do not change a bit.
#pragma once

#include <murmur_attention.h>

#ifdef MURMUR_AVX2

namespace murmur::products {

/// Puts the nearest integers of `Count` vectors side by side in each lane. They must fit.
template <int Count, bool IsSigned = true>
Ints in_words(const Floats* numbers) {
  constexpr int kBits = 32 / Count;
  Ints all = MURMUR_WIDE(slli_epi32)(nearest(numbers[Count - 1]), 32 - kBits);
  for (int i = 0; i < Count - 1; ++i) {
    const Ints own =
        nearest(numbers[i]) & MURMUR_WIDE(set1_epi32)(IsSigned ? (1 << kBits) - 1 : -1);
    all |= MURMUR_WIDE(slli_epi32)(own, i * kBits);
  }
  return all;
}

/// Returns the logarithm of a positive number, within 2e-6.
inline Floats log2_of(Floats it) {
  const Words whole = (Words(it) - 0x3F3504F3) >> 23;  // leaves a rest between 0.71 and 1.41
  const Floats rest = Floats(Words(it) - (whole << 23));
  const Floats ratio = (rest - 1) / (rest + 1);
  const Floats square = ratio * ratio;
  return floats(whole) + (ratio * (2.88539F + (square * (0.961471F + (square * 0.598979F)))));
}

/// A word holds `InWord` numbers of a key, or one number each of as many values: 2, or with VNNI 4.
template <class Cache, int InWord>
class PromptAttention : public AttentionLayer {
 public:
  using AttentionLayer::AttentionLayer;

  [[nodiscard]] std::size_t work_bytes(int threads) const {
    return 64 + (sizeof(Floats) * threads * own_size_);
  }

  void compute(const ggml_compute_params* thread) {
    states_ = scratch_of<Floats>(thread) + (thread->ith * own_size_);
    key_tile_ = reinterpret_cast<std::int32_t*>(states_ + (kTaskRows / kLanes * state_size_));
    value_tile_ = key_tile_ + (kTile * key_words_);
    meet(thread);

    // A task has enough rows to pay for the rounding, but few tokens, which see nearly the same
    // cells.
    Size rows = std::min(std::max<Size>(columns_ / 16, 64) * sharing_, kTaskRows);
    const auto count = [&] { return streams_ * heads_ * parts(rows_, rows); };
    rows = up(parts(rows_, parts(rows_, rows)), kVectors * kLanes);
    while (count() < thread->nth && rows > Size{kLanes}) { rows = up(rows / 2, kLanes); }
    take_turns(thread, count(), [&](Size task) {
      const Size first = task / heads_ / streams_ * rows;
      run({task / heads_ % streams_, task % heads_, first, std::min(first + rows, rows_)});
    });
  }

 private:
  static constexpr Size kTaskRows = 1056;
  static constexpr Size kTile = 128;
  // A pass has kVectors times kSums sums, which fit the registers.
  static constexpr int kVectors = kRegisters == 32 ? 3 : 2;
  static constexpr int kSums = kRegisters / 4;
  // A tile's weights times its values must fit 31 bits. A weight is at most 2 to this power.
  static constexpr float kWeightBits = InWord == 4 ? 7.99F : 11.99F;
  static constexpr float kValueMax = InWord == 4 ? 127 : 4095;

  // The state of a vector of rows: their highest score; relative to that, the sums of their weights
  // and of their weighted values; and their rounded queries.
  static constexpr Size kHighest = 0;
  static constexpr Size kWeight = 1;
  static constexpr Size kScale = 2;  // of the queries
  static constexpr Size kStart = 3;  // of a score's sum
  static constexpr Size kValues = 4;

  /// Rounds a key or a query, and returns its scale. `numbers_at` gives a vector of its numbers.
  template <class Get>
  float round_key(Get numbers_at, Ints raise, std::int32_t* to) const {
    const Size width = keys_.ne[0];
    Floats sizes[4]{};
    for (Size at = 0; at < width; at += kLanes) {
      const Floats it = numbers_at(at);
      sizes[0] = InWord == 4 ? higher(sizes[0], size_of(it)) : fused(it, it, sizes[0]);
    }
    // With 16 bits its length is what counts, since no score exceeds the product of two lengths.
    const float scale =
        InWord == 4 ? highest_of(sizes[0]) / 127 : std::sqrt(sums_of_four(sizes)[0]) / 32700;
    const float factor = scale > 1e-30F ? 1 / scale : 0;
    for (Size word = 0; word < key_words_; word += kLanes) {
      Floats numbers[InWord];
      for (int i = 0; i < InWord; ++i) {
        const Size at = (word * InWord) + (i * kLanes);
        numbers[i] = at < width ? numbers_at(at) * factor : Floats{};
      }
      const Ints words = in_words<InWord>(numbers) ^ raise;
      std::memcpy(to + word, &words, sizeof words);
    }
    return scale;
  }

  void begin(const Rows& rows, Floats* state) const {
    std::memset(state, 0, state_size_ * sizeof(Floats));
    state[kHighest] = spread(kNone);
    auto* const words = reinterpret_cast<Words*>(state + queries_at_);
    for (Size row = rows.first, lane = 0; row < rows.end; ++row, ++lane) {
      const auto numbers_at = [query = query_of(rows, row)](Size at) {
        return floats_at(query + at);
      };
      state[kScale][lane] = scale_ * round_key(numbers_at, Ints{}, key_tile_);
      for (Size i = 0; i < key_words_; ++i) { words[i][lane] = key_tile_[i]; }
    }
    Words start{};
    for (Size i = 0; InWord == 4 && i < key_words_; ++i) { start += start_for(Ints(words[i])); }
    state[kStart] = Floats(start);
  }

  void finish(const Rows& rows, Floats* state) const {
    Floats sinks = spread(kNone);
    for (Size row = rows.first; row < rows.end; ++row) { sinks[row % kLanes] = sink_of(rows, row); }
    const Floats weight = state[kWeight] + two_to(-higher(state[kHighest] - sinks, spread(-100)));
    const Floats share = 1 / weight;
    for (Size i = 0; i < values_.ne[0]; ++i) { state[kValues + i] *= share; }
    for (Size row = rows.first, lane = 0; row < rows.end; ++row, ++lane) {
      float* const result = result_of(rows, row);
      for (Size i = 0; i < op_.ne[0]; ++i) { result[i] = state[kValues + i][lane]; }
    }
  }

  void run(const Rows& rows) {
    const auto for_vectors = [&](Size count, auto use) {
      Floats* state = states_;
      for (Size row = rows.first; row < rows.end; row += count * kLanes) {
        const Size end = std::min<Size>(row + (count * kLanes), rows.end);
        use(Rows{rows.stream, rows.head, row, end},
            std::exchange(state, state + (count * state_size_)));
      }
    };
    for_vectors(1, [&](const Rows& some, Floats* state) { begin(some, state); });
    for (Size first = 0; first < columns_; first += kTile) {
      find_cells(rows, first, columns_, tile_);
      if (tile_.count == 0) { continue; }
      round_keys(start_of(keys_, rows));
      round_values(start_of(values_, rows));
      for_vectors(kVectors, [&](const Rows& some, Floats* state) {
        with_constant(parts(some.end - some.first, kLanes), [&](auto vectors) {
          attend<std::min<int>(vectors(), kVectors)>(some, state);
        });
      });
    }
    for_vectors(1, [&](const Rows& some, Floats* state) { finish(some, state); });
  }

  /// Returns a cell's key or value, and fetches that of the next tile.
  const char* take(const ggml_tensor& cache, const char* start, Size cell) const {
    const char* const it = start + (tile_.cells[cell].index * cache.nb[1]);
    fetch_cell(it + (kTile * cache.nb[1]), Cache::bytes_of(cache.ne[0]) + 63);
    return it;
  }

  [[gnu::flatten, gnu::noinline]] void round_keys(const char* start) {
    const Ints raise = MURMUR_WIDE(set1_epi8)(InWord == 4 ? -128 : 0);
    for (Size cell = 0; cell < tile_.count; ++cell) {
      const auto numbers_at = [key = take(keys_, start, cell)](Size at) {
        return Cache::numbers(key, at);
      };
      key_scales_[cell] = round_key(numbers_at, raise, key_tile_ + (cell * key_words_));
    }
  }

  /// A value's scale becomes a factor of its weight, and so a bias of its score.
  [[gnu::flatten, gnu::noinline]] void round_values(const char* start) {
    const Size width = values_.ne[0];
    for (Size first = 0; first < tile_.count; first += InWord) {
      const char* values[InWord];
      for (int i = 0; i < InWord; ++i) {
        values[i] = take(values_, start, std::min(first + i, tile_.count - 1));
        Floats sizes = spread(1e-6F);
        for (Size at = 0; at < width; at += kLanes) {
          sizes = higher(sizes, size_of(Cache::numbers(values[i], at)));
        }
        value_factors_[first + i] = kValueMax / highest_of(sizes);
      }
      for (Size at = 0; at < width; at += kLanes) {
        Floats numbers[InWord];
        for (int i = 0; i < InWord; ++i) {
          numbers[i] = Cache::numbers(values[i], at) * value_factors_[first + i];
        }
        const Ints words = in_words<InWord>(numbers);
        std::memcpy(value_tile_ + (first / InWord * value_stride_) + at, &words, sizeof words);
      }
    }
    for (Size cell = 0; cell < tile_.count; cell += kLanes) {
      store(-log2_of(floats_at(value_factors_ + cell)), value_biases_ + cell);
    }
  }

  /// Adds `steps` products to each sum. Sum [i][j] takes the words from `tile` + i * `across`, in
  /// steps of `along`, and the vectors from `vectors` + j * `apart`.
  template <int Vectors, class Add>
  [[gnu::always_inline]] static void multiply(Words (&sums)[kSums][Vectors], Size steps,
                                              const std::int32_t* tile, Size across, Size along,
                                              const Floats* vectors, Size apart, Add add) {
    const Floats* const end = vectors + steps;
    do {
#pragma GCC unroll 8
      for (int i = 0; i < kSums; ++i) {
        const Ints word = spread_word(tile + (i * across));
        for (int j = 0; j < Vectors; ++j) {
          sums[i][j] = add(sums[i][j], word, Ints(vectors[j * apart]));
        }
      }
      tile += along;
    } while (++vectors < end);
  }

  template <int Vectors>
  [[gnu::flatten, gnu::noinline]] void attend(const Rows& rows, Floats* state) {
    const Size size = state_size_;
    const Size count = tile_.count;
    Floats scores[Vectors][kTile];
    for (Size cell = 0; cell < count; cell += kSums) {
      Words sums[kSums][Vectors];
#pragma GCC unroll 24
      for (int i = 0; i < kSums * Vectors; ++i) {
        sums[i / Vectors][i % Vectors] = Words(state[(i % Vectors * size) + kStart]);
      }
      multiply(sums, key_words_, key_tile_ + (cell * key_words_), key_words_, 1,
               state + queries_at_, size, [](Words sum, Ints key, Ints queries) {
                 return add_products<InWord>(sum, key, queries);
               });
#pragma GCC unroll 24
      for (int i = 0; i < kSums * Vectors; ++i) {
        const int own = i / Vectors;
        const int j = i % Vectors;
        scores[j][cell + own] =
            fused(floats(sums[own][j]) * key_scales_[cell + own], state[(j * size) + kScale],
                  spread(value_biases_[cell + own]));
      }
    }
    Floats kept[Vectors];
    Floats added[Vectors];
    for (int j = 0; j < Vectors; ++j) {
      apply_mask(rows, rows.first + (j * kLanes), scores[j]);
      weigh(scores[j], state + (j * size), kept[j], added[j]);
    }
    for (Size at = 0, width = values_.ne[0]; at < width; at += kSums) {
      Words sums[kSums][Vectors]{};
      multiply(sums, parts(count, InWord), value_tile_ + at, 1, value_stride_, scores[0], kTile,
               [](Words sum, Ints values, Ints weights) {
                 return add_products<InWord>(sum, weights, values);
               });
#pragma GCC unroll 24
      for (int i = 0; i < kSums * Vectors; ++i) {
        const int j = i % Vectors;
        Floats& value = state[(j * size) + kValues + at + (i / Vectors)];
        value = fused(floats(sums[i / Vectors][j]), added[j], value * kept[j]);
      }
    }
  }

  void apply_mask(const Rows& rows, Size first_row, Floats* scores) const {
    for (Size cell = 0; cap_ != 0 && cell < tile_.count; ++cell) {
      scores[cell] = capped(scores[cell] - value_biases_[cell]) + value_biases_[cell];
    }
    for (Size cell = tile_.count; cell % InWord != 0; ++cell) { scores[cell] = spread(-INFINITY); }
    if (!tile_.is_masked) { return; }
    Words tokens;
    for (std::size_t lane = 0; lane < kLanes; ++lane) {
      tokens[lane] = std::min<Size>(first_row + lane, rows.end - 1) / sharing_;
    }
    for (std::int32_t token = tokens[0]; token <= tokens[kLanes - 1]; ++token) {
      for_biases(tile_, token, rows.stream, [&](Size cell, float bias) {
        const Floats biased = bias == -INFINITY ? spread(bias) : scores[cell] + bias;
        scores[cell] = tokens == token ? biased : scores[cell];
      });
    }
  }

  /// Turns the scores into words of weights, which each row rounds against its highest in this
  /// tile. Sets the factors for the earlier sums, and for those of this tile.
  void weigh(Floats* scores, Floats* state, Floats& kept, Floats& added) const {
    const Size count = tile_.count;
    Floats tops[InWord];
    std::fill_n(tops, InWord, spread(kNone));
    for (Size cell = 0; cell < count; cell += InWord) {
      for (int i = 0; i < InWord; ++i) { tops[i] = higher(tops[i], scores[cell + i]); }
    }
    for (const Floats& it : tops) { tops[0] = higher(tops[0], it); }
    const Floats top = tops[0] - kWeightBits;
    Floats sum{};
    for (Size cell = 0; cell < count; cell += InWord) {
      Floats weights[InWord];
      for (int i = 0; i < InWord; ++i) {
        weights[i] = two_to<InWord == 4>(scores[cell + i] - top);
        sum = fused(weights[i], spread(value_factors_[cell + i]), sum);
      }
      scores[std::size_t(cell) / InWord] = Floats(in_words<InWord, false>(weights));
    }
    const Floats highest = higher(top, state[kHighest]);
    kept = two_to(state[kHighest] - highest);
    added = two_to(top - highest);
    state[kHighest] = highest;
    state[kWeight] = fused(sum, added, state[kWeight] * kept);
  }

  const Size key_words_ = up(keys_.ne[0] / InWord, kLanes);
  const Size queries_at_ = kValues + values_.ne[0];
  const Size state_size_ = queries_at_ + key_words_;
  // With the padding, a tile's words fall into different sets of the processor's cache.
  const Size value_stride_ = values_.ne[0] + 16;
  const Size own_size_ =
      ((kTaskRows * state_size_) + (kTile * (key_words_ + value_stride_))) / kLanes;

  // This thread's task and tile:
  Floats* states_ = nullptr;
  std::int32_t* key_tile_ = nullptr;
  std::int32_t* value_tile_ = nullptr;
  Tile<kTile> tile_;
  float key_scales_[kTile]{};
  float value_factors_[kTile]{};
  float value_biases_[kTile]{};
};

}  // namespace murmur::products

#endif
