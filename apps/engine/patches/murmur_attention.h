// What the two kernels of attention share: the layer's shape, its mask, and the kinds of cache.
// A row is one head of one token. Scores are powers of two, not of e. This file is C++17.
#pragma once

#include <murmur_vectors.h>

#ifdef MURMUR_FLOATS

#include <murmur_sharing.h>

#include <algorithm>
#include <cmath>

namespace murmur::products {

/// A cache of 16-bit floats. `it` is one key or one value.
struct HalfCache {
  static Size bytes_of(Size numbers) { return 2 * numbers; }
  static Floats numbers(const char* it, Size at) {
    return halves_at(reinterpret_cast<const ggml_half*>(it) + at);
  }
};

#ifdef MURMUR_AVX2

/// A cache in Q8_0. llama.cpp has rotated its keys and the queries, so no number stands out.
struct ByteCache {
  static Size bytes_of(Size numbers) { return std::size_t(numbers) / QK8_0 * sizeof(block_q8_0); }
  static Floats numbers(const char* it, Size at) {
    const block_q8_0& block = reinterpret_cast<const block_q8_0*>(it)[std::size_t(at) / QK8_0];
    return floats(bytes_at(block.qs + (std::size_t(at) % QK8_0))) * spread_half(block.d);
  }
};

#endif

inline void fetch_cell(const char* it, Size bytes) {
  for (Size at = 0; at < bytes; at += 64) { fetch<1>(it + at); }
}

class AttentionLayer {
 public:
  explicit AttentionLayer(const ggml_tensor& op)
      : op_(op),
        queries_(*op.src[0]),
        keys_(*op.src[1]),
        values_(*op.src[2]) {}

 protected:
  static constexpr ggml_half kHidden = 0xFC00;
  static constexpr float kNone = -1e30F;  // the highest score before there is any
  static constexpr float kToPowerOfTwo = 1.44269504F;

  /// Some of the rows that share a head of keys. They go token by token.
  struct Rows {
    Size stream, head, first, end;
  };
  struct Cell {
    std::int32_t index;
    std::int32_t column;  ///< of the mask; -1 if that is zero for all the rows
  };
  /// The cells of up to `Columns` columns of the mask that any of some rows sees.
  template <Size Columns>
  struct Tile {
    Cell cells[Columns + 1];
    Size count;
    bool is_masked;
  };

  Size head_of(const Rows& it, Size row) const { return (it.head * sharing_) + (row % sharing_); }
  const float* query_of(const Rows& it, Size row) const {
    return row_of<float>(queries_, row / sharing_, head_of(it, row), it.stream);
  }
  float* result_of(const Rows& it, Size row) const {
    return row_of<float>(op_, head_of(it, row), row / sharing_, it.stream);
  }
  /// A sink takes weight like a cell whose value is zero. Returns its score.
  float sink_of(const Rows& it, Size row) const {
    if (op_.src[4] == nullptr) { return kNone; }
    return row_of<float>(*op_.src[4], 0, 0, 0)[head_of(it, row)] * kToPowerOfTwo;
  }
  /// Returns the key or the value of the first cell.
  const char* start_of(const ggml_tensor& cache, const Rows& it) const {
    return row_of<char>(cache, 0, it.head, it.stream / (queries_.ne[3] / cache.ne[3]));
  }
  const ggml_half* mask_of(Size token, Size stream) const {
    return row_of<ggml_half>(*op_.src[3], token, 0, stream % op_.src[3]->ne[3]);
  }
  /// With a list, the mask's columns stand for those cells. They ascend, and end with -1.
  const std::int32_t* list_of(Size stream) const {
    return op_.src[5] ? row_of<std::int32_t>(*op_.src[5], stream, 0, 0) : nullptr;
  }

  template <Size Columns>
  void find_cells(const Rows& rows, Size first, Size end, Tile<Columns>& to) const {
    const Size count = std::min(Columns, end - first);
    ggml_half any_bits[Columns]{};
    ggml_half any_seen[Columns]{};
    const Size last_token = (rows.end - 1) / sharing_;
    for (Size token = rows.first / sharing_; op_.src[3] && token <= last_token; ++token) {
      const ggml_half* const mask = mask_of(token, rows.stream) + first;
      fetch<sizeof any_bits>(mask + Columns);
      for (Size i = 0; i < count; ++i) {
        any_bits[i] |= mask[i];
        any_seen[i] |= mask[i] ^ kHidden;
      }
    }
    const std::int32_t* const list = list_of(rows.stream);
    Size found = 0;
    for (std::int32_t i = 0, column = first; i < count; ++i, ++column) {
      const Cell cell{list ? list[column] : column, any_bits[i] == 0 ? -1 : column};
      to.cells[found] = cell;
      found += cell.index >= 0 && (any_seen[i] != 0 || any_bits[i] == 0);
    }
    to.count = found;
    to.is_masked = std::any_of(to.cells, to.cells + found, [](Cell it) { return it.column >= 0; });
  }

  /// Calls `use` with the place of each cell that the mask changes for a token, and its bias.
  template <Size Columns, class Use>
  void for_biases(const Tile<Columns>& tile, Size token, Size stream, Use use) const {
    const ggml_half* const mask = mask_of(token, stream);
    for (Size i = 0; i < tile.count; ++i) {
      const ggml_half bias = tile.cells[i].column < 0 ? 0 : mask[tile.cells[i].column];
      if (bias == 0) { continue; }
      use(i, bias == kHidden ? -INFINITY : ggml_fp16_to_fp32(bias) * kToPowerOfTwo);
    }
  }

  /// Returns cap * tanh(score / cap).
  Floats capped(Floats scores) const {
    const Floats power = two_to(-higher(scores * (2 / cap_), spread(-60)));
    return (1 - power) / (1 + power) * (cap_ * kToPowerOfTwo);
  }

  const ggml_tensor& op_;
  const ggml_tensor& queries_;
  const ggml_tensor& keys_;
  const ggml_tensor& values_;
  const Size streams_ = queries_.ne[3];
  const Size heads_ = keys_.ne[2];
  const Size sharing_ = queries_.ne[2] / heads_;
  const Size rows_ = queries_.ne[1] * sharing_;  // of each head of keys
  const Size columns_ = op_.src[5] ? op_.src[5]->ne[0] : keys_.ne[1];
  const float scale_ = ggml_get_op_params_f32(&op_, 0) * kToPowerOfTwo;
  const float cap_ = ggml_get_op_params_f32(&op_, 2);
};

}  // namespace murmur::products

#endif
