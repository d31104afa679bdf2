// Products with weights in Q4_K, Q5_K and Q6_K, with AVX2: for one token, a prompt, or experts.
// A token's results have the same bits in any step, with any threads, and with or without VNNI.
// ggml includes this after its repack.h; it is C++17.
//
// The rows are interleaved in words of four bytes, so each lane of a vector computes one output.
#pragma once

#include <murmur_vectors.h>

#ifdef MURMUR_AVX2

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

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

/// Rounds a block of inputs as ggml does, but `bsums` gets the sums of runs of `Run` inputs.
template <int Run>
void round_inputs(const float* from, block_q8_K& to) {
  std::int32_t words[QK_K];
  std::memcpy(words, from, sizeof words);
  std::int32_t highest = 0;  // positive floats have the order of their bits
  for (const std::int32_t word : words) { highest = std::max(highest, word & INT32_MAX); }
  std::memcpy(&to.d, &highest, sizeof to.d);
  const float factor = to.d > 1e-30F ? 127 / to.d : 0;
  to.d /= 127;
  for (std::size_t at = 0; at < QK_K; at += kLanes) {
    const Ints rounded = MURMUR_WIDE(cvtps_epi32)(floats_at(from + at) * factor);
    std::memcpy(words + at, &rounded, sizeof rounded);
  }
  std::copy_n(words, QK_K, to.qs);
  for (int run = 0; run < QK_K / Run; ++run) {
    to.bsums[run] = static_cast<std::int16_t>(sum_of_bytes<Run>(to.qs + (run * Run), 8));
  }
}

/// One block of kLanes rows. A weight is scale * its run's factor * its byte, less
/// offset_scale * its run's offset.
template <class Block>
class Interleaved {
  static constexpr bool kHasSixBits = std::is_same_v<Block, block_q6_K>;
  static constexpr bool kHasFiveBits = std::is_same_v<Block, block_q5_K>;

 public:
  static constexpr int kRuns = kHasSixBits ? 16 : 8;
  static constexpr int kQuads = QK_K / 4 / kRuns;  ///< in a run
  static constexpr int kInSixteenBits = kHasSixBits || kHasFiveBits ? kQuads / 2 : kQuads;

  explicit Interleaved(const char* bytes) : bytes_(bytes) {
    for (int i = 0; i < 4; ++i) { factors_[i] = word(offsetof(Block, scales), i); }
    if constexpr (kHasSixBits) {
      const char* const halves = bytes + (offsetof(Block, d) * kLanes);
      scale = from_halves(load16(halves), load16(halves + (16 * (kParts - 1))));
      offset_scale = scale * 32;
    } else {
      scale = from_low_halves(word(0, 0));
      offset_scale = from_low_halves(MURMUR_WIDE(srli_epi32)(word(0, 0), 16));
      // Twelve bytes have eight factors and eight offsets, of six bits each.
      const Ints packed[3]{factors_[0], factors_[1], factors_[2]};
      for (int i = 0; i < 2; ++i) {
        factors_[2 * i] = bits(packed[i], 0, 63);
        factors_[(2 * i) + 1] = bits(packed[2], 4 * i, 15) | bits(packed[i], 2, 0x30);
      }
    }
  }

  /// Returns the bytes of four neighbouring weights.
  Ints quad(int i) const {
    if constexpr (kHasSixBits) {
      return bits(word(offsetof(Block, ql), (i / 32 * 16) + (i % 16)), i / 16 % 2 * 4, 15) |
             bits(word(offsetof(Block, qh), (i / 32 * 8) + (i % 8)), (i / 8 % 4 * 2) - 4, 0x30);
    } else {
      Ints low = bits(word(offsetof(Block, qs), (i / 16 * 8) + (i % 8)), i / 8 % 2 * 4, 15);
      if constexpr (kHasFiveBits) { low |= bits(word(offsetof(Block, qh), i % 8), i / 8 - 4, 16); }
      return low;
    }
  }
  Ints factor(int run) const { return as_factor(pair_of(run, run)); }
  /// Returns the offsets of two neighbouring runs, in 16 bits each.
  Ints offsets(int pair) const {
    const int first = (2 * pair) + (kHasSixBits ? 0 : 8);
    return pair_of(first, first + 1);
  }

  Floats scale;
  Floats offset_scale;

 private:
  Ints word(std::size_t field, int i) const { return load(bytes_ + ((field + (4 * i)) * kLanes)); }

  Ints pair_of(int first, int second) const {
    const unsigned both = (first % 4) | (second % 4 << 16);
    const int places = kHasSixBits ? (both << 8) | 0x00800080 : both | 0x80008000;
    const __m128i lanes = _mm_setr_epi32(0, 0x04040404, 0x08080808, 0x0C0C0C0C);
    const Ints pair = MURMUR_WIDE(shuffle_epi8)(factors_[first / 4],
                                                repeated(lanes) | MURMUR_WIDE(set1_epi32)(places));
    return kHasSixBits ? MURMUR_WIDE(srai_epi16)(pair, 8) : pair;
  }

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

/// A token that one matrix multiplies.
struct Use {
  std::size_t input;  ///< the bytes from the first token's block of inputs to its own
  float* results;
};

/// Adds a block's products with some tokens to their totals. Calls `fetch` for each run.
template <int Tokens, bool IsUnrolled, class Weights, class Fetch>
void add_k_block(const Weights& weights, const char* inputs, const Use* uses, Floats* totals,
                 Fetch fetch) {
  const block_q8_K* in[Tokens];
  for (int i = 0; i < Tokens; ++i) {
    in[i] = reinterpret_cast<const block_q8_K*>(inputs + uses[i].input);
  }
  Ints sums[Tokens]{};
  const auto add_run = [&](int run) {
    constexpr int kAtOnce = kHasVnni ? Weights::kQuads : Weights::kInSixteenBits;
    fetch();
    const Ints factor = weights.factor(run);
#pragma GCC unroll 2
    for (int first = 0; first < Weights::kQuads; first += kAtOnce) {
      ByteSums parts[Tokens];
#pragma GCC unroll 8
      for (int k = 0; k < kAtOnce; ++k) {
        const int at = (run * Weights::kQuads) + first + k;
        const Ints quad = weights.quad(at);
        for (int i = 0; i < Tokens; ++i) { parts[i].add(quad, spread_word(in[i]->qs + (4 * at))); }
      }
      for (int i = 0; i < Tokens; ++i) { sums[i] = parts[i].added_to(sums[i], factor); }
    }
  };
  if constexpr (IsUnrolled) {
#pragma GCC unroll 16
    for (int run = 0; run < Weights::kRuns; ++run) {
      add_run(run);
      // A compiler would otherwise move all of the block's fetches before its arithmetic.
      for (Ints& sum : sums) { __asm__ volatile("" : "+v"(sum) : : "memory"); }
    }
  } else {
#pragma GCC unroll 1
    for (int run = 0; run < Weights::kRuns; ++run) { add_run(run); }
  }
#pragma GCC unroll 4
  for (int i = 0; i < Tokens; ++i) {
    Ints offset{};
#pragma GCC unroll 8
    for (int pair = 0; pair < Weights::kRuns / 2; ++pair) {
      offset = add_pairs(offset, weights.offsets(pair), spread_word(in[i]->bsums + (2 * pair)));
    }
    const Floats product = MURMUR_WIDE(fnmadd_ps)(weights.offset_scale, floats(offset),
                                                  weights.scale * floats(sums[i]));
    totals[i] = MURMUR_WIDE(fmadd_ps)(product, spread(in[i]->d), totals[i]);
  }
}

/// One thread's part in MUL_MAT or MUL_MAT_ID. All threads of the graph must run it.
template <class Block>
class KProduct {
 public:
  explicit KProduct(const ggml_tensor* op)
      : op_(*op),
        blocks_(op->src[0]->ne[0] / QK_K),
        rows_(ggml_nrows(op->src[1])) {}

  void compute(const ggml_compute_params* thread) {
    has_run = true;
    // The first block of every token comes first, then the second, and so on.
    inputs_ = static_cast<block_q8_K*>(thread->wdata);
    for (auto [i, end] = part_of(thread, rows_ * blocks_); i < end; ++i) {
      round_inputs<QK_K / kRuns>(row_at(*op_.src[1], i / blocks_) + (i % blocks_ * QK_K),
                                 inputs_[(i % blocks_ * rows_) + (i / blocks_)]);
    }
    gather(thread->ith == 0);
    meet(thread);
    const std::size_t groups = op_.ne[0] / kLanes;
    share(thread, tiles_.size() * groups,
          [&](std::size_t i) { multiply(tiles_[i / groups], i % groups); });
  }

 private:
  static constexpr int kRuns = Interleaved<Block>::kRuns;
  static constexpr std::size_t kBytes = kLanes * sizeof(Block);
  static constexpr std::size_t kTileTokens = 64;

  struct Tile {
    const char* matrix;
    const Use* uses;
    std::size_t tokens;
  };

  /// Sorts the tokens by their experts. The expert -1 gives zeros.
  void gather(bool writes_zeros) {
    const ggml_tensor& weights = *op_.src[0];
    const ggml_tensor* const ids = op_.op == GGML_OP_MUL_MAT_ID ? op_.src[2] : nullptr;
    uses_.resize(weights.ne[2]);
    for (std::int64_t row = 0, rows = ggml_nrows(&op_); row < rows; ++row) {
      const std::int64_t token = row / op_.ne[1];
      const std::int64_t choice = row % op_.ne[1];
      const std::int64_t input = (token * op_.src[1]->ne[1]) + (choice % op_.src[1]->ne[1]);
      const std::int32_t expert = ids ? ggml_get_i32_nd(ids, choice, token, 0, 0) : 0;
      if (expert != -1) {
        uses_.at(expert).push_back({input * sizeof(block_q8_K), row_at(op_, row)});
      } else if (writes_zeros) {
        std::fill_n(row_at(op_, row), op_.ne[0], 0.0F);
      }
    }
    for (std::size_t expert = 0; expert < uses_.size(); ++expert) {
      for (std::size_t at = 0; at < uses_[expert].size(); at += kTileTokens) {
        tiles_.push_back({static_cast<const char*>(weights.data) + (expert * weights.nb[2]),
                          &uses_[expert][at], std::min(kTileTokens, uses_[expert].size() - at)});
      }
    }
  }

  /// Fetches later weights evenly during the work, since a burst of fetches would stall it.
  [[gnu::flatten]] void multiply(const Tile tile, std::size_t group) const {
    constexpr std::size_t kRunBytes = kBytes / kRuns;
    const std::size_t stride = kRunBytes / ((tile.tokens + 3) / 4);
    Floats totals[kTileTokens];
    std::fill_n(totals, tile.tokens, Floats{});
    for (std::size_t block = 0; block < blocks_; ++block) {
      const char* at = tile.matrix + (((group * blocks_) + block) * kBytes);
      const char* const inputs = reinterpret_cast<const char*>(inputs_ + (block * rows_));
      if (tile.tokens <= 4) {
        with_constant(tile.tokens, [&](auto tokens) {
          add_k_block<tokens(), true>(Interleaved<Block>(at), inputs, tile.uses, totals,
                                      [&] { fetch_ahead<kRunBytes>(at += kRunBytes); });
        });
        continue;
      }
      const Unpacked<Block> weights(at);
      for (std::size_t i = 0; i < tile.tokens; i += 4) {
        with_constant(tile.tokens - i, [&](auto tokens) {
          add_k_block<tokens(), false>(weights, inputs, tile.uses + i, totals + i,
                                       [&] { fetch_ahead<kRunBytes / 2>(at += stride); });
        });
      }
    }
    for (std::size_t i = 0; i < tile.tokens; ++i) {
      MURMUR_WIDE(storeu_ps)(tile.uses[i].results + (group * kLanes), totals[i]);
    }
  }

  const ggml_tensor& op_;
  std::size_t blocks_;  // in a row
  std::size_t rows_;    // of inputs
  block_q8_K* inputs_ = nullptr;
  std::vector<std::vector<Use>> uses_;  // by expert
  std::vector<Tile> tiles_;
};

/// Implements ggml's `Layout` for weights of this type.
template <class Layout, class Block>
class KLayout : public Layout {
  bool work_size(int /*threads*/, const ggml_tensor* op, std::size_t& bytes) override {
    bytes = ggml_row_size(GGML_TYPE_Q8_K, ggml_nelements(op->src[1]));
    return true;
  }
  bool compute_forward(ggml_compute_params* thread, ggml_tensor* op) override {
    KProduct<Block>(op).compute(thread);
    return true;
  }
  int repack(ggml_tensor* to, const void* from, std::size_t /*bytes*/) override {
    interleave(static_cast<const Block*>(from), ggml_nrows(to), to->ne[0] / QK_K,
               static_cast<char*>(to->data));
    return 0;
  }
};

/// Returns null for weights that stay as in their file, and nothing if that is ggml's choice.
template <class Layout>
std::optional<const Layout*> layout_of(const ggml_tensor& weights) {
  static const KLayout<Layout, block_q4_K> q4;
  static const KLayout<Layout, block_q5_K> q5;
  static const KLayout<Layout, block_q6_K> q6;
  const bool fits = weights.ne[1] % kLanes == 0;
  // A table of tokens would be in memory twice, and some models look up rows of their output layer.
  const std::string_view name = weights.name;
  const bool is_table = name == "token_embd.weight" || name == "output.weight";
  if (weights.type == GGML_TYPE_Q4_K) { return fits ? &q4 : nullptr; }
  if (weights.type == GGML_TYPE_Q5_K) { return fits && !is_table ? &q5 : nullptr; }
  if (weights.type == GGML_TYPE_Q6_K) { return fits && !is_table ? &q6 : nullptr; }
  return std::nullopt;
}

}  // namespace murmur::products

#endif
