// Attention for steps of any size, with AVX2, AVX-512 or NEON. This file is C++17.
//
// A row is one head of one token. A tile of the cache is converted to floats once, for all rows
// that share it. The lanes of a vector belong to rows, so neither keys nor values are transposed.
//
// In steps of up to 16 tokens, neither the step's size, the threads nor hidden cells change a bit:
// - a row adds its cells in their order, and a hidden one adds zero;
// - weights are only ever rescaled by powers of two, so it does not matter where a tile ends;
// - threads divide the cache into chunks, whose bounds depend on nothing but a cell's index.
#pragma once

#include <murmur_vectors.h>

#if defined(MURMUR_AVX2) || defined(__aarch64__)
#define MURMUR_ATTENTION

#include <murmur_sharing.h>

#include <algorithm>
#include <cmath>
#include <cstring>

namespace murmur::products {

#ifdef __aarch64__

using Floats = float32x4_t;
inline constexpr std::size_t kLanes = 4;
inline Floats spread(float number) { return vdupq_n_f32(number); }
inline Floats spread_four(const float* at) { return vld1q_f32(at); }
inline Floats halves_at(const std::uint16_t* at) {
  return vcvt_f32_f16(vreinterpret_f16_u16(vld1_u16(at)));
}
inline Floats fused(Floats a, Floats b, Floats sum) { return vfmaq_f32(sum, a, b); }
inline Floats higher(Floats a, Floats b) { return vmaxq_f32(a, b); }
inline Floats rounded(Floats it) { return vrndnq_f32(it); }

#else

inline Floats fused(Floats a, Floats b, Floats sum) { return MURMUR_WIDE(fmadd_ps)(a, b, sum); }
inline Floats higher(Floats a, Floats b) { return MURMUR_WIDE(max_ps)(a, b); }
#ifdef __AVX512BW__
inline Floats spread_four(const float* at) { return _mm512_broadcast_f32x4(_mm_loadu_ps(at)); }
inline Floats halves_at(const std::uint16_t* at) { return _mm512_cvtph_ps(load32(at)); }
inline Floats rounded(Floats it) { return _mm512_roundscale_ps(it, _MM_FROUND_NO_EXC); }
#else
inline Floats spread_four(const float* at) {
  return _mm256_broadcast_ps(reinterpret_cast<const __m128*>(at));
}
inline Floats halves_at(const std::uint16_t* at) { return _mm256_cvtph_ps(load16(at)); }
inline Floats rounded(Floats it) { return _mm256_round_ps(it, _MM_FROUND_NO_EXC); }
#endif

#endif

/// In each group of four lanes, lanes 0 to 3 are those of `a`, and 4 to 7 those of `b`.
template <int... Four>
Floats mixed(Floats a, Floats b) {
#define MURMUR_FOUR(first) (first + (Four % 4) + (Four / 4 * kLanes))...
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

/// Multiplies by a whole power of two. What is far too small for any sum becomes zero, since
/// processors are slow with the smallest numbers.
inline Floats shifted(Floats it, Floats power) {
  constexpr float kPowerMin = -80;
#ifdef __AVX512BW__
  return _mm512_maskz_scalef_ps(_mm512_cmp_ps_mask(power, spread(kPowerMin), _CMP_NLT_UQ), it,
                                power);
#else
  using Words = std::int32_t __attribute__((vector_size(sizeof(Floats))));
  const Words exponent = __builtin_convertvector(power, Words) << 23;
  return Floats((Words(it) + exponent) & (power >= kPowerMin));
#endif
}

/// Returns 2 to the power of `it` - `whole`, within 3e-6. Its digits do not depend on `whole`.
inline Floats two_to(Floats it, Floats whole) {
  const Floats near = rounded(it);
  Floats sum = spread(0.009582853F);
  for (const float factor : {0.05590642F, 0.24024099F, 0.69312419F, 1.0F}) {
    sum = fused(sum, it - near, spread(factor));
  }
  return shifted(sum, near - whole);
}

/// Each row has `Each` lanes of a vector: 1 for prompts, or 4 so that a few rows fill vectors.
template <int Each>
class Attention {
 public:
  explicit Attention(const ggml_tensor& op)
      : op_(op),
        queries_(*op.src[0]),
        keys_(*op.src[1]),
        values_(*op.src[2]) {}

  [[nodiscard]] std::size_t work_bytes(int threads) const {
    return sizeof(Floats) * (1 + shared_size() + (threads * own_size()));
  }

  void compute(const ggml_compute_params* thread) {
    const auto address = reinterpret_cast<std::uintptr_t>(thread->wdata);
    packed_ = reinterpret_cast<Floats*>(up(address, sizeof(Floats)));
    states_ = packed_ + (all_vectors_ * key_steps_);
    weights_ = packed_ + shared_size() + (thread->ith * own_size());
    key_tile_ = reinterpret_cast<float*>(weights_ + (kVectorsAtOnce * kTile));
    value_tile_ = key_tile_ + (kTile * key_stride_);
    std::memset(weights_, 0, own_size() * sizeof(Floats));

    const auto [begin, end] = part_of(thread, all_vectors_);
    for (Size vector = begin; vector < end; ++vector) { pack(vector); }
    meet(thread);
    take_tasks(thread);
    ggml_barrier(thread->threadpool);
    for (Size vector = begin; vector < end; ++vector) { finish(vector); }
  }

 private:
  using Size = std::int64_t;
  using Half = std::uint16_t;

  static constexpr Size kRows = kLanes / Each;  // in a vector
  static constexpr Size kTile = Each == 1 ? 64 : 16;
  static constexpr Size kVectorsAtOnce = 3;
  static constexpr Size kBlock = 8;  // a tile's cells and a value's steps are padded to this
  static constexpr Half kHidden = 0xFC00;
  static constexpr float kNone = -1e30F;  // the highest score before there is any
  static constexpr float kToPowerOfTwo = 1.44269504F;

  // The state of a vector of rows: their highest score as a whole number, and relative to that the
  // sums of their weights and of their weighted values.
  static constexpr Size kHighest = 0;
  static constexpr Size kWeight = 1;
  static constexpr Size kValues = 2;

  /// Some vectors of some heads of keys, over some columns of the mask.
  struct Task {
    Size stream, chunk, head, heads_end, vector, vectors_end;
  };
  struct Cell {
    std::int32_t index;
    std::int32_t column;  ///< of the mask; -1 if that is zero for all the task's tokens
  };

  static constexpr Size parts(Size count, Size size) { return (count + size - 1) / size; }
  static constexpr Size up(Size count, Size size) { return parts(count, size) * size; }

  /// Chunks grow with the cache, so that their states stay small beside it.
  static Size chunk_start(Size chunk) {
    return chunk < 32 ? chunk * 128 : (16 + (chunk % 16)) * 64 << (chunk / 16);
  }
  static Size chunks_of(Size cells) {
    Size count = 1;
    while (Each > 1 && chunk_start(count) < cells) { ++count; }
    return count;
  }

  Size shared_size() const { return all_vectors_ * (key_steps_ + (chunks_ * state_size_)); }
  Size own_size() const {
    return kTile * (kVectorsAtOnce + ((key_stride_ + value_stride_) / kLanes));
  }
  Floats* state_of(Size vector, Size chunk) const {
    return states_ + (((chunk * all_vectors_) + vector) * state_size_);
  }

  /// Calls `use` with the first lane, the head, the token and the stream of each row.
  template <class Use>
  void for_rows(Size vector, Use use) const {
    const Size head = vector / vectors_;
    const Size first = vector % vectors_ * kRows;
    for (Size row = first; row < std::min(first + kRows, rows_); ++row) {
      use((row - first) * Each, (head % heads_ * sharing_) + (row % sharing_), row / sharing_,
          head / heads_);
    }
  }

  void pack(Size vector) const {
    Floats* const steps = packed_ + (vector * key_steps_);
    std::fill_n(steps, key_steps_, Floats{});
    for_rows(vector, [&](Size lane, Size head, Size token, Size stream) {
      const float* const query = row_of<float>(queries_, token, head, stream);
      for (Size i = 0; i < key_steps_; ++i) {
        std::memcpy(reinterpret_cast<float*>(steps + i) + lane, query + (i * Each), 4 * Each);
      }
    });
    const float scale = ggml_get_op_params_f32(&op_, 0) * kToPowerOfTwo;
    for (Size i = 0; i < key_steps_; ++i) { steps[i] *= scale; }
  }

  /// Joins the chunks. Those that a row does not see add zero.
  void finish(Size vector) const {
    Floats* const all = state_of(vector, 0);
    Floats highest = all[kHighest];
    for (Size i = 1; i < chunks_; ++i) { highest = higher(highest, state_of(vector, i)[kHighest]); }
    for (Size chunk = 0; chunk < chunks_; ++chunk) {
      const Floats* const part = state_of(vector, chunk);
      const Floats factor = shifted(spread(1), part[kHighest] - highest);
      for (Size i = kWeight; i < state_size_; ++i) {
        all[i] = fused(part[i], factor, chunk == 0 ? Floats{} : all[i]);
      }
    }
    Floats sinks = spread(-INFINITY);  // each takes weight like a cell whose value is zero
    for_rows(vector, [&](Size lane, Size head, Size /*token*/, Size /*stream*/) {
      for (int i = 0; op_.src[4] != nullptr && i < Each; ++i) {
        sinks[lane + i] = row_of<float>(*op_.src[4], 0, 0, 0)[head] * kToPowerOfTwo;
      }
    });
    const Floats weight = all[kWeight] + two_to(sinks, higher(highest, rounded(sinks) - 100));
    const Floats share = weight == 0 ? Floats{} : 1 / weight;
    for (Size i = kValues; i < state_size_; ++i) { all[i] *= share; }
    for_rows(vector, [&](Size lane, Size head, Size token, Size stream) {
      float* const result = row_of<float>(op_, head, token, stream);
      for (Size i = 0; i < op_.ne[0] / Each; ++i) {
        std::memcpy(result + (i * Each), reinterpret_cast<float*>(all + kValues + i) + lane,
                    4 * Each);
      }
    });
  }

  void take_tasks(const ggml_compute_params* thread) {
    // A few tokens take all heads together, which lie side by side in the cache. A prompt takes
    // enough rows to pay for the conversion, but few tokens, which then see nearly the same cells.
    Size heads = Each == 1 ? 1 : heads_;
    Size vectors = std::min<Size>(up(48 * sharing_ / kRows, kVectorsAtOnce), 384 / kRows);
    if (Each > 1 || vectors > vectors_) { vectors = vectors_; }
    const auto count = [&](Size chunks) {
      return queries_.ne[3] * chunks * parts(heads_, heads) * parts(vectors_, vectors);
    };
    const Size chunks_seen = chunks_of(columns_);
    while (count(chunks_seen) < 3 * thread->nth && heads > 1) { heads = parts(heads, 2); }
    while (count(chunks_seen) < thread->nth && vectors > 1) { vectors = parts(vectors, 2); }

    for (Size turn = thread->ith; turn < count(chunks_);
         turn = ggml_threadpool_chunk_add(thread->threadpool, 1)) {
      Size rest = count(chunks_) - 1 - turn;  // the last tokens and chunks are the most work
      const auto digit = [&](Size base) { return std::exchange(rest, rest / base) % base; };
      const Size head = digit(parts(heads_, heads)) * heads;
      const Size vector = digit(parts(vectors_, vectors)) * vectors;
      const Size chunk = digit(chunks_);
      run({rest, chunk, head, std::min(head + heads, heads_), vector,
           std::min(vector + vectors, vectors_)});
    }
  }

  const Half* mask_of(Size token, Size stream) const {
    return row_of<Half>(*op_.src[3], token, 0, stream % op_.src[3]->ne[3]);
  }

  /// With a `list`, the mask's columns stand for those cells. They ascend, and end with -1.
  Size first_column(Size chunk, const std::int32_t* list) const {
    const Size cell = chunk_start(chunk);
    if (chunk == chunks_) { return columns_; }
    if (list == nullptr) { return cell; }
    const auto is_before = [&](std::int32_t it) { return it >= 0 && it < cell; };
    return std::partition_point(list, list + columns_, is_before) - list;
  }

  /// Lists those of up to kTile columns that any of the task's tokens sees.
  Size find_cells(const Task& task, const std::int32_t* list, Size first, Size count,
                  Cell* to) const {
    Half any_bits[kTile]{};
    Half any_seen[kTile]{};
    const Size last_token = (std::min(task.vectors_end * kRows, rows_) - 1) / sharing_;
    for (Size token = task.vector * kRows / sharing_; op_.src[3] && token <= last_token; ++token) {
      const Half* const mask = mask_of(token, task.stream) + first;
      for (Size i = 0; i < count; ++i) {
        any_bits[i] |= mask[i];
        any_seen[i] |= mask[i] ^ kHidden;
      }
    }
    Size found = 0;
    for (std::int32_t i = 0, column = first; i < count; ++i, ++column) {
      to[found] = {list ? list[column] : column, any_bits[i] == 0 ? -1 : column};
      found += to[found].index >= 0 && (any_seen[i] != 0 || any_bits[i] == 0);
    }
    return found;
  }

  void run(const Task& task) {
    const auto first_of = [&](Size head) { return ((task.stream * heads_) + head) * vectors_; };
    for (Size head = task.head; head < task.heads_end; ++head) {
      for (Size vector = task.vector; vector < task.vectors_end; ++vector) {
        Floats* const state = state_of(first_of(head) + vector, task.chunk);
        std::fill_n(state, state_size_, Floats{});
        state[kHighest] = spread(kNone);
      }
    }
    const auto* const list =
        op_.src[5] ? row_of<std::int32_t>(*op_.src[5], task.stream, 0, 0) : nullptr;
    const Size end = first_column(task.chunk + 1, list);
    for (Size first = first_column(task.chunk, list); first < end; first += kTile) {
      count_ = find_cells(task, list, first, std::min(kTile, end - first), cells_);
      for (Size head = task.head; count_ > 0 && head < task.heads_end; ++head) {
        convert(keys_, task, head, key_tile_, key_stride_);
        convert(values_, task, head, value_tile_, value_stride_);
        for (Size vector = task.vector; vector < task.vectors_end; vector += kVectorsAtOnce) {
          with_constant(std::min(kVectorsAtOnce, task.vectors_end - vector), [&](auto it) {
            constexpr int kCount = std::min<int>(decltype(it)::value, kVectorsAtOnce);
            attend<kCount>(first_of(head) + vector, task.chunk);
          });
        }
      }
    }
  }

  /// Meanwhile it fetches this head's share of the task's next tile, in the order of the memory.
  void convert(const ggml_tensor& cache, const Task& task, Size head, float* to,
               Size stride) const {
    const Size stream = task.stream / (queries_.ne[3] / cache.ne[3]);
    const Half* const own = row_of<Half>(cache, 0, head, stream);
    const Half* const next = row_of<Half>(cache, kTile, task.head, stream);
    const Size width = cache.ne[0];
    const Size cell_step = cache.nb[1] / sizeof(Half);
    const Size head_step = cache.nb[2] / sizeof(Half);
    const Size heads = task.heads_end - task.head;
    const Cell* next_cell = cells_ + ((head - task.head) * count_ / heads);
    Size next_head = (head - task.head) * count_ % heads;
    for (const Cell *cell = cells_, *end = cells_ + count_; cell < end; ++cell, to += stride) {
      const Half* const from = own + (cell->index * cell_step);
      const Half* const later = next + (next_cell->index * cell_step) + (next_head * head_step);
      if (++next_head == heads) { next_head = 0, ++next_cell; }
#pragma GCC unroll 4
      for (Size at = 0; at < width; at += 16) {
        __builtin_prefetch(later + at, 0, 2);
#pragma GCC unroll 4
        for (std::size_t lane = 0; lane < 16; lane += kLanes) {
          *reinterpret_cast<Floats*>(to + at + lane) = halves_at(from + at + lane);
        }
      }
    }
  }

  /// So many sums of each vector fit the registers.
  template <int Vectors>
  static constexpr int kSums = kLanes == 8 && Vectors > 1 ? kBlock / 2 : kBlock;

  /// Adds `steps` products to each sum. Sum [i][j] takes the numbers from `tile` + i * `across`,
  /// in steps of `along`, and the vectors from `vectors` + j * `apart`.
  template <int Sums, int Vectors>
  [[gnu::always_inline]] static void add_products(Floats (&sums)[Sums][Vectors], Size steps,
                                                  const float* tile, Size across, Size along,
                                                  const Floats* vectors, Size apart) {
    for (const Floats* const end = vectors + steps; vectors < end; ++vectors, tile += along) {
#pragma GCC unroll 8
      for (int i = 0; i < Sums; ++i) {
        const float* const at = tile + (i * across);
        const Floats numbers = Each == 1 ? spread(*at) : spread_four(at);
        for (int j = 0; j < Vectors; ++j) {
          sums[i][j] = fused(numbers, vectors[j * apart], sums[i][j]);
        }
      }
    }
  }

  template <int Vectors>
  [[gnu::noinline]] void attend(Size vector, Size chunk) {
    constexpr int kCount = kSums<Vectors>;
    const Size padded = up(count_, kCount);
    for (Size cell = 0; cell < padded; cell += kCount) {
      Floats sums[kCount][Vectors]{};
      add_products(sums, key_steps_, key_tile_ + (cell * key_stride_), key_stride_, Each,
                   packed_ + (vector * key_steps_), key_steps_);
#pragma GCC unroll 8
      for (int i = 0; i < kCount; i += Each) {
        for (int j = 0; j < Vectors; ++j) {
          Floats& scores = weights_[(j * kTile) + cell + i];
          if constexpr (Each == 1) {
            scores = sums[i][j];
          } else {  // a row's four lanes now stand for four cells
            scores =
                pairs(pairs(sums[i][j], sums[i + 1][j]), pairs(sums[i + 2][j], sums[i + 3][j]));
          }
        }
      }
    }
    Floats* const state = state_of(vector, chunk);
    Floats kept[Vectors];
    for (int j = 0; j < Vectors; ++j) {
      apply_mask(vector + j, weights_ + (j * kTile));
      kept[j] = weigh(weights_ + (j * kTile), state + (j * state_size_));
    }
    const Size state_size = state_size_;
    for (Size step = 0; kValues + step < state_size; step += kCount) {
      Floats* const values = state + kValues + step;
      Floats sums[kCount][Vectors];
#pragma GCC unroll 24
      for (int i = 0; i < kCount * Vectors; ++i) {
        sums[i % kCount][i / kCount] =
            values[(i / kCount * state_size) + (i % kCount)] * kept[i / kCount];
      }
      add_products(sums, count_, value_tile_ + (step * Each), Each, value_stride_, weights_, kTile);
#pragma GCC unroll 24
      for (int i = 0; i < kCount * Vectors; ++i) {
        values[(i / kCount * state_size) + (i % kCount)] = sums[i % kCount][i / kCount];
      }
    }
  }

  static Floats pairs(Floats a, Floats b) {
    return mixed<0, 2, 4, 6>(a, b) + mixed<1, 3, 5, 7>(a, b);
  }

  void apply_mask(Size vector, Floats* scores) const {
    const auto score = [&](Size cell, Size lane) -> float& {
      return reinterpret_cast<float*>(scores + (cell / Each * Each))[lane + (cell % Each)];
    };
    if (const float cap = ggml_get_op_params_f32(&op_, 2); cap != 0) {
      for (Size cell = 0; cell < count_; cell += Each) {  // cap * tanh(score / cap)
        const Floats power = two_to(-higher(scores[cell] * (2 / cap), spread(-60)), Floats{});
        scores[cell] = (1 - power) / (1 + power) * (cap * kToPowerOfTwo);
      }
    }
    for (Size cell = count_; cell % Each != 0; ++cell) {
      for (Size row = 0; row < kRows; ++row) { score(cell, row * Each) = -INFINITY; }
    }
    if (std::all_of(cells_, cells_ + count_, [](Cell it) { return it.column < 0; })) { return; }
    for_rows(vector, [&](Size lane, Size /*head*/, Size token, Size stream) {
      const Half* const mask = mask_of(token, stream);
      for (Size cell = 0; cell < count_; ++cell) {
        const Half bias = cells_[cell].column < 0 ? 0 : mask[cells_[cell].column];
        if (bias == 0) { continue; }
        float& it = score(cell, lane);
        it = bias == kHidden ? -INFINITY : it + (ggml_fp16_to_fp32(bias) * kToPowerOfTwo);
      }
    });
  }

  /// Turns the scores into each cell's weights. Returns the factor for the earlier sums.
  Floats weigh(Floats* scores, Floats* state) const {
    const Size count = count_;
    Floats highest = state[kHighest];
    for (Size cell = 0; cell < count; cell += Each) { highest = higher(highest, scores[cell]); }
    if constexpr (Each > 1) {
      highest = higher(highest, mixed<1, 0, 3, 2>(highest, highest));
      highest = higher(highest, mixed<2, 3, 0, 1>(highest, highest));
    }
    highest = rounded(highest);
    const Floats kept = shifted(spread(1), state[kHighest] - highest);
    Floats sum = state[kWeight] * kept;
    for (Floats* it = scores; it < scores + count; it += Each) {
      const Floats all = two_to(*it, highest);
      if constexpr (Each == 1) {
        sum += it[0] = all;
      } else {
        sum += it[0] = mixed<0, 0, 0, 0>(all, all);
        sum += it[1] = mixed<1, 1, 1, 1>(all, all);
        sum += it[2] = mixed<2, 2, 2, 2>(all, all);
        sum += it[3] = mixed<3, 3, 3, 3>(all, all);
      }
    }
    state[kHighest] = highest;
    state[kWeight] = sum;
    return kept;
  }

  const ggml_tensor& op_;
  const ggml_tensor& queries_;
  const ggml_tensor& keys_;
  const ggml_tensor& values_;
  const Size heads_ = keys_.ne[2];
  const Size sharing_ = queries_.ne[2] / heads_;
  const Size rows_ = queries_.ne[1] * sharing_;  // of each head of keys, token by token
  const Size vectors_ = parts(rows_, kRows);
  const Size all_vectors_ = vectors_ * heads_ * queries_.ne[3];
  const Size columns_ = op_.src[5] ? op_.src[5]->ne[0] : keys_.ne[1];
  const Size chunks_ = chunks_of(keys_.ne[1]);
  const Size key_steps_ = keys_.ne[0] / Each;
  const Size state_size_ = kValues + up(values_.ne[0] / Each, kBlock);
  // With the padding, a tile's cells fall into different sets of the processor's cache.
  const Size key_stride_ = keys_.ne[0] + 16;
  const Size value_stride_ = values_.ne[0] + 16;

  Floats* packed_ = nullptr;  // the queries
  Floats* states_ = nullptr;
  // This thread's tile:
  Floats* weights_ = nullptr;
  float* key_tile_ = nullptr;
  float* value_tile_ = nullptr;
  Cell cells_[kTile];
  Size count_ = 0;
};

/// Calls `use` with the kernel for `op`, if there is one. Position biases and quantised caches are
/// left to ggml.
template <class Use>
bool with_attention(const ggml_tensor* op, Use use) {
  const auto is_plain = [](const ggml_tensor* it) {
    return it->type == GGML_TYPE_F16 && it->ne[0] % 16 == 0;
  };
  ggml_tensor* const* const src = op->src;
  if (op->op != GGML_OP_FLASH_ATTN_EXT || src[0]->type != GGML_TYPE_F32 || !is_plain(src[1]) ||
      !is_plain(src[2]) || src[1]->ne[2] != src[2]->ne[2] || (src[3] && src[3]->ne[2] != 1) ||
      ggml_get_op_params_f32(op, 1) != 0) {
    return false;
  }
#ifdef __aarch64__
  // Here it needs over two thirds of ggml's instructions; see research/attention_steps.py.
  if (src[0]->ne[1] >= 64 || src[0]->ne[1] * src[0]->ne[2] == src[1]->ne[2]) { return false; }
#endif
  // A short prompt may have too few rows for all threads, so it divides the cache too.
  const bool is_few = src[0]->ne[1] <= 16 || src[0]->ne[1] * src[0]->ne[2] < 256;
  is_few ? use(Attention<4>(*op)) : use(Attention<1>(*op));
  return true;
}

}  // namespace murmur::products

#endif
