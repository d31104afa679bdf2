// Attention for a step of a few tokens, with AVX2, AVX-512 or NEON. It multiplies a tile of the
// cache with four rows at a time. This file is C++17.
//
// Neither the step's size, the threads nor hidden cells change a bit:
// - a row adds its cells in their order, and a hidden one adds zero;
// - weights are only ever rescaled by powers of two, so it does not matter where a tile ends;
// - threads divide the cache into chunks, whose bounds depend on nothing but a cell's index.
#pragma once

#include <murmur_attention.h>
#include <murmur_attention_tiles.h>

#ifdef MURMUR_FLOATS

namespace murmur::products {

template <class CacheTile>
class StepAttention : public AttentionLayer {
 public:
  using AttentionLayer::AttentionLayer;

  [[nodiscard]] std::size_t work_bytes(int threads) const {
    const Size states = chunks_ * state_size_ * sizeof(Floats);
    return 64 + (threads * tile_size_ * sizeof(Floats)) +
           (all_groups_ * (states + (key_parts_ * kGroup * sizeof(Query))));
  }

  void compute(const ggml_compute_params* thread) {
    cache_.room = scratch_of<Floats>(thread) + (thread->ith * tile_size_);
    states_ = scratch_of<Floats>(thread) + (thread->nth * tile_size_);
    packed_ = reinterpret_cast<Query*>(state_of(0, chunks_));
    const auto [begin, end] = part_of(thread, all_groups_);
    for (Size group = begin; group < end; ++group) { pack(group); }
    meet(thread);

    // A task takes all heads if it can, since they lie side by side in the cache.
    Size heads = heads_;
    Size groups = groups_;
    const auto count = [&](Size chunks) {
      return streams_ * chunks * parts(heads_, heads) * parts(groups_, groups);
    };
    const Size chunks_seen = chunks_of(columns_);
    while (count(chunks_seen) < 3 * thread->nth && heads > 1) { heads = parts(heads, 2); }
    while (count(chunks_seen) < thread->nth && groups > 1) { groups = parts(groups, 2); }
    // A thread goes on to the next chunk, which it has fetched at the end of the last one.
    share(thread, count(chunks_), [&](Size rest) {
      const auto digit = [&](Size base) { return std::exchange(rest, rest / base) % base; };
      const Size head = digit(parts(heads_, heads)) * heads;
      const Size row = digit(parts(groups_, groups)) * groups * kGroup;
      const Size chunk = digit(chunks_);
      run({rest, head, row, std::min(row + (groups * kGroup), rows_)},
          std::min(heads, heads_ - head), chunk);
    });
    ggml_barrier(thread->threadpool);
    for (Size group = begin; group < end; ++group) { finish(group); }
  }

 private:
  using Query = typename CacheTile::Query;

  static constexpr Size kTile = kStepTile;
  static constexpr Size kCellsInVector = kLanes / kGroup;

  // The state of a group in a chunk: its highest scores as whole numbers, and relative to those the
  // sums of its weights and of its weighted values. The rows' values take turns, vector by vector.
  static constexpr Size kHighest = 0;
  static constexpr Size kWeight = 1;
  static constexpr Size kValues = 2;

  /// Chunks grow with the cache, so that their states stay small beside it.
  static Size chunk_start(Size chunk) {
    return chunk < 16 ? chunk * 128 : (8 + (chunk % 8)) * 64 << (chunk / 8);
  }
  static Size chunks_of(Size cells) {
    Size count = 1;
    while (chunk_start(count) < cells) { ++count; }
    return count;
  }
  Size first_column(Size chunk, const std::int32_t* list) const {
    const Size cell = chunk_start(chunk);
    if (chunk == chunks_) { return columns_; }
    if (list == nullptr) { return cell; }
    const auto is_before = [&](std::int32_t it) { return it >= 0 && it < cell; };
    return std::partition_point(list, list + columns_, is_before) - list;
  }

  Floats* state_of(Size group, Size chunk) const {
    return states_ + (((chunk * all_groups_) + group) * state_size_);
  }
  Rows rows_of(Size group) const {
    const Size first = group % groups_ * kGroup;
    return {group / groups_ / heads_, group / groups_ % heads_, first,
            std::min(first + kGroup, rows_)};
  }

  void pack(Size group) const {
    const Rows rows = rows_of(group);
    for (Size row = rows.first; row < rows.end; ++row) {
      const float* const query = query_of(rows, row);
      for (Size i = 0; i < key_parts_; ++i) {
        packed_[(((group * key_parts_) + i) * kGroup) + (row % kGroup)] =
            CacheTile::query(query + (i * CacheTile::kPartWidth));
      }
    }
  }

  /// Joins the chunks. Those that a row does not see add zero.
  void finish(Size group) const {
    Floats* const all = state_of(group, 0);
    Floats highest = all[kHighest];
    for (Size i = 1; i < chunks_; ++i) { highest = higher(highest, state_of(group, i)[kHighest]); }
    for (Size chunk = 0; chunk < chunks_; ++chunk) {
      const Floats* const part = state_of(group, chunk);
      const Floats factors = shifted(spread(1), part[kHighest] - highest);
      const auto add = [&](Size i, Floats factor) {
        all[i] = fused(part[i], factor, chunk == 0 ? Floats{} : all[i]);
      };
      add(kWeight, factors);
      for (Size i = kValues; i < state_size_; i += kGroup) {
        for (int row = 0; row < kGroup; ++row) { add(i + row, spread(factors[row])); }
      }
    }
    const Rows rows = rows_of(group);
    for (Size row = rows.first, lane = 0; row < rows.end; ++row, ++lane) {
      const Floats sink = spread(sink_of(rows, row));
      const Floats weight = all[kWeight] + two_to(sink, higher(highest, rounded(sink) - 100));
      const float factor = weight[lane] == 0 ? 0 : 1 / weight[lane];
      float* const result = result_of(rows, row);
      for (Size i = 0; i < value_parts_; ++i) {
        store(all[kValues + (i * kGroup) + lane] * factor, result + (i * kLanes));
      }
    }
  }

  void run(const Rows& rows, Size heads, Size chunk) {
    const auto for_groups = [&](Size head, auto use) {
      const Size first = ((rows.stream * heads_) + rows.head + head) * groups_;
      for (Size row = rows.first; row < rows.end; row += kGroup) {
        use(first + (row / kGroup), row);
      }
    };
    for (Size head = 0; head < heads; ++head) {
      for_groups(head, [&](Size group, Size /*row*/) {
        std::fill_n(state_of(group, chunk), state_size_, Floats{});
        state_of(group, chunk)[kHighest] = spread(kNone);
      });
    }
    const char* const starts[]{start_of(keys_, rows), start_of(values_, rows)};
    const Size end = first_column(chunk + 1, list_of(rows.stream));
    for (Size first = first_column(chunk, list_of(rows.stream)); first < end; first += kTile) {
      find_cells(rows, first, end, tile_);
      if (tile_.count == 0) { continue; }
      for (Size i = 0; i < kTile; ++i) {  // the last cell fills the rest of a tile
        const Size index = tile_.cells[std::min(i, tile_.count - 1)].index;
        cache_.keys.places[i] = index * keys_.nb[1];
        cache_.values.places[i] = index * values_.nb[1];
      }
      for (Size head = 0; head < heads; ++head) {
        aim(cache_.keys, keys_, starts[0], head, heads);
        aim(cache_.values, values_, starts[1], head, heads);
        cache_.take(tile_.count);
        for_groups(head, [&](Size group, Size row) {
          with_constant(rows.end - row, [&](auto count) {
            Floats* const state = state_of(group, chunk);
            cache_.template score<count()>(tile_.count, packed_ + (group * key_parts_ * kGroup),
                                           scale_, scores_);
            apply_mask(rows.stream, row, count());
            add_values<count()>(weigh(state), state + kValues);
          });
        });
      }
    }
  }

  /// All heads together fetch the next tile in the order of the memory, which is the quickest.
  void aim(CacheSide& side, const ggml_tensor& cache, const char* start, Size head,
           Size heads) const {
    const bool is_whole = heads == heads_;
    side.width = cache.ne[0];
    side.start = start + (head * cache.nb[2]);
    side.later = start + side.places[0] + (kTile * cache.nb[1]) +
                 (head * (is_whole ? kTile : 1) * cache.nb[2]);
    side.later_step = cache.nb[is_whole ? 2 : 1];
  }

  void apply_mask(Size stream, Size first_row, Size rows) {
    for (Size i = 0; cap_ != 0 && i < parts(tile_.count, kCellsInVector); ++i) {
      scores_.vectors[i] = capped(scores_.vectors[i]);
    }
    for (Size cell = tile_.count; cell % kCellsInVector != 0; ++cell) {
      scores_.fours[cell] = Four{} - INFINITY;
    }
    for (Size row = 0; tile_.is_masked && row < rows; ++row) {
      for_biases(tile_, (first_row + row) / sharing_, stream, [&](Size cell, float bias) {
        const float score = scores_.fours[cell][row];
        scores_.fours[cell][row] = bias == -INFINITY ? bias : score + bias;
      });
    }
  }

  /// Turns the scores into weights. Returns the factors for the earlier sums.
  Floats weigh(Floats* state) {
    const Size count = tile_.count;
    const Size vectors = parts(count, kCellsInVector);
    Floats highest = state[kHighest];
    for (Size i = 0; i < vectors; ++i) { highest = higher(highest, scores_.vectors[i]); }
    const Four of_rows = highest_of_fours(highest);
    highest = rounded(spread_four(reinterpret_cast<const float*>(&of_rows)));
    const Floats kept = shifted(spread(1), state[kHighest] - highest);
    for (Size i = 0; i < vectors; ++i) { scores_.vectors[i] = two_to(scores_.vectors[i], highest); }
    Floats sum = state[kWeight] * kept;
    for (Size cell = 0; cell < count; ++cell) { sum += spread_four(scores_.numbers[cell]); }
    state[kHighest] = highest;
    state[kWeight] = sum;
    return kept;
  }

  template <int Count>
  [[gnu::flatten, gnu::noinline]] void add_values(Floats kept, Floats* state) {
    constexpr int kWide = kRegisters / 2 / kGroup;
    Size part = 0;
    for (; part + kWide <= value_parts_; part += kWide) {
      add_parts<Count, kWide>(part * kLanes, kept, state + (part * kGroup));
    }
    // Only AVX-512 can have a rest, and only with 16 bits.
    for (; part < value_parts_; ++part) {
      add_parts<Count, 1>(part * kLanes, kept, state + (part * kGroup));
    }
  }

  template <int Count, int Parts>
  void add_parts(Size at, Floats kept, Floats* state) const {
    Floats sums[Parts][Count];
#pragma GCC unroll 16
    for (int i = 0; i < Parts * Count; ++i) {
      sums[i / Count][i % Count] = state[(i / Count * kGroup) + (i % Count)] * kept[i % Count];
    }
    for (Size cell = 0, count = tile_.count; cell < count; ++cell) {
      cache_.fetch_value(cell, at, Parts * kLanes);
#pragma GCC unroll 4
      for (int i = 0; i < Parts; ++i) {
        const Floats numbers = cache_.value(cell, at, i);
        for (int row = 0; row < Count; ++row) {
          sums[i][row] = fused(numbers, spread(scores_.numbers[cell][row]), sums[i][row]);
        }
      }
    }
#pragma GCC unroll 16
    for (int i = 0; i < Parts * Count; ++i) {
      state[(i / Count * kGroup) + (i % Count)] = sums[i / Count][i % Count];
    }
  }

  const Size groups_ = parts(rows_, kGroup);  // of each head of keys
  const Size all_groups_ = groups_ * heads_ * streams_;
  const Size chunks_ = chunks_of(keys_.ne[1]);
  const Size key_parts_ = keys_.ne[0] / CacheTile::kPartWidth;
  const Size value_parts_ = values_.ne[0] / kLanes;
  const Size state_size_ = kValues + (kGroup * value_parts_);
  const Size tile_size_ = CacheTile::room_for(keys_.ne[0]);

  Floats* states_ = nullptr;
  Query* packed_ = nullptr;
  // This thread's tile:
  Tile<kTile> tile_;
  CacheTile cache_;
  StepScores scores_{};
};

}  // namespace murmur::products

#endif
