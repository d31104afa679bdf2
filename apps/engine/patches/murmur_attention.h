// Attention for a step of a few tokens, with AVX2. Up to four heads that share their keys and
// values read them once. As in murmur_few_tokens.h, neither the step's size nor the threads change
// a bit. ggml includes this after its vec.h; it is C++17.
#pragma once

#include <murmur_few_tokens.h>

#ifdef MURMUR_AVX2

#include <cmath>

namespace murmur::products {

class Attention {
 public:
  /// Leaves position biases, capped scores, sinks and quantised caches to ggml.
  static bool fits(const ggml_tensor* op) {
    const auto is_plain = [](const ggml_tensor* it) {
      return it->type == GGML_TYPE_F16 && it->ne[0] % 16 == 0;
    };
    ggml_tensor* const* const src = op->src;
    return op->op == GGML_OP_FLASH_ATTN_EXT && src[0]->type == GGML_TYPE_F32 &&
           src[0]->ne[1] < GGML_FA_TILE_Q && is_plain(src[1]) && is_plain(src[2]) &&
           src[1]->ne[2] == src[2]->ne[2] && src[3] != nullptr && src[3]->ne[2] == 1 &&
           src[4] == nullptr && ggml_get_op_params_f32(op, 1) == 0 &&
           ggml_get_op_params_f32(op, 2) == 0;
  }

  explicit Attention(const ggml_tensor* op) : op_(*op), queries_(*op->src[0]) {}

  void compute(const ggml_compute_params* thread) {
    const std::int64_t tokens = queries_.ne[1] * queries_.ne[3];
    const std::int64_t sharing = queries_.ne[2] / op_.src[1]->ne[2];
    const std::int64_t heads =
        std::clamp<std::int64_t>(tokens * queries_.ne[2] / thread->nth, 1, 4);
    std::int64_t turn = 0;
    for (head_ = 0; head_ < queries_.ne[2];) {
      const std::int64_t count = std::min(heads, sharing - (head_ % sharing));
      for (std::int64_t i = 0; i < tokens; ++i) {
        if (turn++ % thread->nth != thread->ith) { continue; }
        token_ = i % queries_.ne[1];
        stream_ = i / queries_.ne[1];
        find_cells();
        with_constant(count, [&](auto it) {
          constexpr int kHeads = decltype(it)::value;
          add_values<kHeads>(weigh(score<kHeads>()));
        });
      }
      head_ += count;
    }
  }

 private:
  static constexpr std::size_t kCellsAtOnce = 16;

  const ggml_half* first_cell_of(const ggml_tensor& cache) const {
    return row_of<ggml_half>(cache, 0, head_ / (queries_.ne[2] / cache.ne[2]),
                             stream_ / (queries_.ne[3] / cache.ne[3]));
  }

  /// Lists the cells that the token may see, and starts their scores with the mask.
  void find_cells() {
    constexpr ggml_half kHidden = 0xFC00;  // minus infinity
    const ggml_tensor* const list = op_.src[5];
    const auto* const listed = list ? row_of<std::int32_t>(*list, stream_, 0, 0) : nullptr;
    const auto* const mask = row_of<ggml_half>(*op_.src[3], token_, 0, stream_ % op_.src[3]->ne[3]);
    const std::int64_t columns = list ? list->ne[0] : op_.src[1]->ne[1];
    cells_.resize(columns + kCellsAtOnce);  // those at the end are only fetched
    scores_.resize(4 * (columns + 4));
    std::size_t count = 0;
    for (std::int32_t i = 0; i < columns; ++i) {
      if (mask[i] == kHidden || (listed && listed[i] < 0)) { continue; }
      _mm_storeu_ps(&scores_[4 * count], _mm_set1_ps(_cvtsh_ss(mask[i])));
      cells_[count++] = listed ? listed[i] : i;
    }
    count_ = count;
  }

  /// Returns each head's highest score.
  template <int Heads>
  __m128 score() {
    const ggml_half* const keys = first_cell_of(*op_.src[1]);
    const std::size_t stride = op_.src[1]->nb[1] / sizeof(ggml_half);
    const std::int64_t width = queries_.ne[0];
    const __m128 scale = _mm_set1_ps(ggml_get_op_params_f32(&op_, 0));
    const float* query[Heads];
    for (int i = 0; i < Heads; ++i) {
      query[i] = row_of<float>(queries_, token_, head_ + i, stream_);
    }
    __m128 highest = _mm_set1_ps(-INFINITY);
    for (std::size_t cell = 0; cell < count_; ++cell) {
      const ggml_half* const key = keys + (cells_[cell] * stride);
      const ggml_half* const later = keys + (cells_[cell + (kCellsAtOnce / 2)] * stride);
      __m256 sums[2][4]{};
      for (std::int64_t at = 0; at < width; at += 16) {
        __builtin_prefetch(later + at);
        for (int half = 0; half < 2; ++half) {
          const __m256 part = _mm256_cvtph_ps(load16(key + at + (8 * half)));
          for (int i = 0; i < Heads; ++i) {
            sums[half][i] =
                _mm256_fmadd_ps(part, _mm256_loadu_ps(query[i] + at + (8 * half)), sums[half][i]);
          }
        }
      }
      for (int i = 0; i < Heads; ++i) { sums[0][i] = _mm256_add_ps(sums[0][i], sums[1][i]); }
      const __m128 scores = _mm_fmadd_ps(sums_of(sums[0]), scale, _mm_loadu_ps(&scores_[4 * cell]));
      _mm_storeu_ps(&scores_[4 * cell], scores);
      highest = _mm_max_ps(highest, scores);
    }
    return highest;
  }

  /// Turns the scores into weights, and returns each head's sum.
  __m128 weigh(__m128 highest) {
    for (std::size_t cell = 0; cell < count_; ++cell) {
      // Lower scores add nothing, and would give numbers with which processors are slow.
      const __m128 behind = _mm_sub_ps(_mm_loadu_ps(&scores_[4 * cell]), highest);
      _mm_storeu_ps(&scores_[4 * cell], _mm_max_ps(_mm_set1_ps(-60), behind));
    }
    // Only whole vectors: ggml would round a rest differently.
    const std::size_t padded = (count_ + 3) / 4 * 16;
    std::fill(scores_.data() + (4 * count_), scores_.data() + padded, 0.0F);
    ggml_vec_soft_max_f32(static_cast<int>(padded), scores_.data(), scores_.data(), 0);
    __m128 sums = _mm_setzero_ps();
    for (std::size_t cell = 0; cell < count_; ++cell) {
      sums = _mm_add_ps(sums, _mm_loadu_ps(&scores_[4 * cell]));
    }
    return sums;
  }

  template <int Heads>
  void add_values(__m128 weights) const {
    const ggml_half* const values = first_cell_of(*op_.src[2]);
    const std::size_t stride = op_.src[2]->nb[1] / sizeof(ggml_half);
    const std::int64_t width = op_.ne[0];
    float* const result = row_of<float>(op_, head_, token_, stream_);
    std::fill_n(result, Heads * width, 0.0F);
    for (std::size_t first = 0; first < count_; first += kCellsAtOnce) {
      const std::size_t end = std::min(count_, first + kCellsAtOnce);
      for (std::int64_t at = 0; at < width; at += 16) {
        __m256 sums[2][Heads]{};
        for (std::size_t cell = first; cell < end; ++cell) {
          __builtin_prefetch(values + (cells_[cell + kCellsAtOnce] * stride) + at, 0, 2);
          const ggml_half* const value = values + (cells_[cell] * stride) + at;
          for (int half = 0; half < 2; ++half) {
            const __m256 part = _mm256_cvtph_ps(load16(value + (8 * half)));
            for (int i = 0; i < Heads; ++i) {
              sums[half][i] =
                  _mm256_fmadd_ps(part, _mm256_set1_ps(scores_[(4 * cell) + i]), sums[half][i]);
            }
          }
        }
        for (int i = 0; i < 2 * Heads; ++i) {
          float* const part = result + (i / 2 * width) + at + (i % 2 * 8);
          _mm256_storeu_ps(part,
                           _mm256_fmadd_ps(sums[i % 2][i / 2], _mm256_set1_ps(1 / weights[i / 2]),
                                           _mm256_loadu_ps(part)));
        }
      }
    }
  }

  const ggml_tensor& op_;
  const ggml_tensor& queries_;
  std::int64_t head_ = 0;  // the first of those at work
  std::int64_t token_ = 0;
  std::int64_t stream_ = 0;
  std::vector<std::int32_t> cells_;
  std::size_t count_ = 0;
  std::vector<float> scores_;  // four for each cell
};

}  // namespace murmur::products

#endif
