// Products with the weights of murmur_k_blocks.h, with AVX2: for one token, a prompt, or experts.
// In steps of up to 16 tokens, a token's results have the same bits at any size, with any threads,
// and with or without VNNI, which only IQ4_XS needs. ggml includes this after its repack.h; it is
// C++17.
#pragma once

#include <murmur_k_blocks.h>

#ifdef MURMUR_AVX2

#include <murmur_sharing.h>

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <optional>
#include <string_view>
#include <vector>

namespace murmur::products {

/// A block of one token's inputs, rounded as ggml does.
struct RoundedInputs {
  template <int Runs>
  void set(const float* from) {
    Floats sizes{};
    for (std::size_t at = 0; at < QK_K; at += kLanes) {
      sizes = higher(size_of(floats_at(from + at)), sizes);
    }
    const float largest = highest_of(sizes);
    const float factor = largest > 1e-30F ? 127 / largest : 0;
    scale = largest / 127;
    // The sums of four inputs each are few enough to be added one by one.
    std::int32_t fours[QK_K / 4];
    for (std::size_t at = 0; at < QK_K; at += sizeof(Ints)) {
      const auto whole = [&](int i) {
        return nearest(floats_at(from + at + (i * kLanes)) * factor);
      };
      const Ints all = narrowed(whole(0), whole(1), whole(2), whole(3));
      ByteSums four;
      four.add(MURMUR_WIDE(set1_epi8)(1), all);
      const Ints sum = four.whole();
      std::memcpy(bytes + at, &all, sizeof all);
      std::memcpy(fours + (at / 4), &sum, sizeof sum);
    }
    start = 0;
    for (int run = 0; run < Runs; ++run) {
      constexpr int kFours = QK_K / 4 / Runs;
      const int sum = std::accumulate(fours + (run * kFours), fours + ((run + 1) * kFours), 0);
      sums[run] = static_cast<std::int16_t>(sum);
      start -= 128 * sum;
    }
  }

  std::int8_t bytes[QK_K];
  std::int16_t sums[16];  ///< of each run
  std::int32_t start;     ///< of a sum whose weights are raised by 128
  float scale;
};

/// A token that one matrix multiplies.
struct Use {
  std::size_t input;  ///< the bytes from the first token's block of inputs to its own
  float* results;
};

/// Adds the products of some groups' blocks with some tokens to `totals`, which go token by token.
/// Calls `fetch` for each run.
template <int Tokens, bool IsUnrolled, int Groups, class Weights, class Fetch>
void add_k_block(const Weights (&weights)[Groups], const char* inputs, const Use* uses,
                 Floats* totals, Fetch fetch) {
  const RoundedInputs* in[Tokens];
  for (int i = 0; i < Tokens; ++i) {
    in[i] = reinterpret_cast<const RoundedInputs*>(inputs + uses[i].input);
  }
  Words sums[Tokens * Groups]{};
  const auto add_run = [&](int run) {
    constexpr int kAtOnce = kHasVnni ? Weights::kQuads : Weights::kInSixteenBits;
    fetch();
#pragma GCC unroll 2
    for (int first = 0; first < Weights::kQuads; first += kAtOnce) {
      ByteSums parts[Tokens * Groups];
#pragma GCC unroll 8
      for (int k = 0; k < kAtOnce; ++k) {
        const int at = (run * Weights::kQuads) + first + k;
#pragma GCC unroll 8
        for (int i = 0; i < Tokens * Groups; ++i) {
          parts[i].add(weights[i % Groups].quad(at), spread_word(in[i / Groups]->bytes + (4 * at)));
        }
      }
#pragma GCC unroll 8
      for (int i = 0; i < Tokens * Groups; ++i) {
        sums[i] = parts[i].added_to(sums[i], weights[i % Groups].factor(run));
      }
    }
  };
  if constexpr (IsUnrolled) {
#pragma GCC unroll 16
    for (int run = 0; run < Weights::kRuns; ++run) {
      add_run(run);
      // A compiler would otherwise move all of the block's fetches before its arithmetic.
#pragma GCC unroll 8
      for (Words& sum : sums) { __asm__ volatile("" : "+v"(sum) : : "memory"); }
    }
  } else {
#pragma GCC unroll 1
    for (int run = 0; run < Weights::kRuns; ++run) { add_run(run); }
  }
#pragma GCC unroll 8
  for (int i = 0; i < Tokens * Groups; ++i) {
    const Weights& own = weights[i % Groups];
    Words offset{};
#pragma GCC unroll 8
    for (int pair = 0; pair < Weights::kRuns / 2; ++pair) {
      offset = add_pairs(offset, own.offsets(pair), spread_word(in[i / Groups]->sums + (2 * pair)));
    }
    const Floats product =
        MURMUR_WIDE(fnmadd_ps)(own.offset_scale, floats(offset), own.scale * floats(sums[i]));
    totals[i] = fused(product, spread(in[i / Groups]->scale), totals[i]);
  }
}

/// The same for weights in bytes, with VNNI. It fetches the inputs that follow the last token's.
template <int Tokens, int Groups>
void add_bytes(const RoundedToBytes (&weights)[Groups], const RoundedInputs* const (&in)[Tokens],
               Floats* totals) {
  constexpr std::size_t kEighth = Tokens * sizeof(RoundedInputs) / 8;
  Words sums[Tokens * Groups];
#pragma GCC unroll 24
  for (int i = 0; i < Tokens * Groups; ++i) { sums[i] = Words{} + in[i / Groups]->start; }
#pragma GCC unroll 1
  for (std::size_t first = 0; first < QK_K / 4; first += 8) {
    fetch<kEighth, 3>(reinterpret_cast<const char*>(in[Tokens - 1] + 1) + (first / 8 * kEighth));
#pragma GCC unroll 8
    for (std::size_t k = 0; k < 8; ++k) {
#pragma GCC unroll 24
      for (int i = 0; i < Tokens * Groups; ++i) {
        sums[i] = add_products<4>(sums[i], weights[i % Groups].quads[first + k],
                                  spread_word(in[i / Groups]->bytes + (4 * (first + k))));
      }
    }
  }
#pragma GCC unroll 24
  for (int i = 0; i < Tokens * Groups; ++i) {
    totals[i] =
        fused(floats(sums[i]), weights[i % Groups].scale * in[i / Groups]->scale, totals[i]);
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
    inputs_ = static_cast<RoundedInputs*>(thread->wdata);
    for (auto [i, end] = part_of(thread, rows_ * blocks_); i < end; ++i) {
      inputs_[(i % blocks_ * rows_) + (i / blocks_)].template set<kRuns>(
          row_at(*op_.src[1], i / blocks_) + (i % blocks_ * QK_K));
    }
    gather(thread->ith == 0);
    meet(thread);
    const std::size_t at_once = kHasVnni && rows_ > kFewTokens ? kByteGroups : kGroups;
    const std::size_t passes = parts(groups_, at_once);
    share(thread, tiles_.size() * passes, [&](std::size_t i) {
      const Tile tile = tiles_[i / passes];
      const std::size_t first = i % passes * at_once;
      if constexpr (kHasVnni) {
        if (tile.tokens > kFewTokens) { return multiply_bytes(tile, first); }
      }
      for (std::size_t at = first; at < std::min(first + at_once, groups_); at += kGroups) {
        tile.tokens <= 4 ? multiply_packed(tile, at) : multiply_unpacked(tile, at);
      }
    });
  }

 private:
  static constexpr int kRuns = Interleaved<Block>::kRuns;
  static constexpr std::size_t kBytes = kLanes * sizeof(Block);
  // A pass computes several groups of kLanes outputs, so that it loads fewer inputs.
  static constexpr int kGroups = 2;
  static constexpr int kByteGroups = kRegisters / 8;
  static constexpr int kByteTokens = 6;
  static constexpr std::size_t kTileTokens = kHasVnni ? 43 * kByteTokens : 128;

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
        uses_.at(expert).push_back({input * sizeof(RoundedInputs), row_at(op_, row)});
      } else if (writes_zeros) {
        std::fill_n(row_at(op_, row), op_.ne[0], 0.0F);
      }
    }
    for (std::size_t expert = 0; expert < uses_.size(); ++expert) {
      const std::size_t tokens = uses_[expert].size();
      for (std::size_t i = 0, count = parts(tokens, kTileTokens); i < count; ++i) {
        const std::size_t first = tokens * i / count;
        tiles_.push_back({static_cast<const char*>(weights.data) + (expert * weights.nb[2]),
                          &uses_[expert][first], (tokens * (i + 1) / count) - first});
      }
    }
  }

  /// The last group stands in for those that would follow it.
  std::size_t group_at(std::size_t group) const { return std::min(group, groups_ - 1); }
  const char* weights_of(const Tile& tile, std::size_t group, std::size_t block) const {
    return tile.matrix + (((group_at(group) * blocks_) + block) * kBytes);
  }
  const char* inputs_of(std::size_t block) const {
    return reinterpret_cast<const char*>(inputs_ + (block * rows_));
  }
  template <int Groups>
  void keep(const Tile& tile, std::size_t first, const Floats* totals) const {
    for (std::size_t i = 0; i < tile.tokens; ++i) {
      for (int j = 0; j < Groups; ++j) {
        store(*totals++, tile.uses[i].results + (group_at(first + j) * kLanes));
      }
    }
  }

  // Each of these fetches later weights evenly during the work, since a burst would stall it.

  [[gnu::flatten, gnu::noinline]] void multiply_packed(const Tile tile, std::size_t first) const {
    constexpr std::size_t kRunBytes = kBytes / kRuns;
    for (std::size_t group = first; group < std::min(first + kGroups, groups_); ++group) {
      with_constant(tile.tokens, [&](auto tokens) {
        Floats totals[tokens()]{};
        for (std::size_t block = 0; block < blocks_; ++block) {
          const char* at = weights_of(tile, group, block);
          const Interleaved<Block> weights[]{Interleaved<Block>(at)};
          add_k_block<tokens(), true>(weights, inputs_of(block), tile.uses, totals,
                                      [&] { fetch_ahead<kRunBytes>(at += kRunBytes); });
        }
        keep<1>(tile, group, totals);
      });
    }
  }

  [[gnu::flatten, gnu::noinline]] void multiply_unpacked(const Tile tile, std::size_t first) const {
    constexpr std::size_t kRunBytes = kGroups * kBytes / kRuns;
    const std::size_t stride = kRunBytes / parts(tile.tokens, 4);
    Floats totals[(kHasVnni ? kFewTokens : kTileTokens) * kGroups];
    std::fill_n(totals, tile.tokens * kGroups, Floats{});
    for (std::size_t block = 0; block < blocks_; ++block) {
      const char* later = weights_of(tile, first + kGroups, 0) + (block * kGroups * kBytes);
      const Unpacked<Block> weights[]{Unpacked<Block>(weights_of(tile, first, block)),
                                      Unpacked<Block>(weights_of(tile, first + 1, block))};
      for (std::size_t i = 0; i < tile.tokens; i += 4) {
        with_constant(tile.tokens - i, [&](auto tokens) {
          add_k_block<tokens(), false>(weights, inputs_of(block), tile.uses + i,
                                       totals + (i * kGroups),
                                       [&] { fetch<kRunBytes / 2>(later += stride); });
        });
      }
    }
    keep<kGroups>(tile, first, totals);
  }

  [[gnu::flatten, gnu::noinline]] void multiply_bytes(const Tile tile, std::size_t first) const {
    const std::size_t passes = parts(tile.tokens, kByteTokens);
    const std::size_t lines = parts(kByteGroups * kBytes, 64 * passes);  // to fetch in each pass
    std::size_t places[kTileTokens];  // the last token fills the last pass
    for (std::size_t i = 0; i < passes * kByteTokens; ++i) {
      places[i] = tile.uses[std::min(i, tile.tokens - 1)].input;
    }
    Floats totals[kTileTokens * kByteGroups];
    std::fill_n(totals, passes * kByteTokens * kByteGroups, Floats{});
    RoundedToBytes weights[kByteGroups];
    for (std::size_t block = 0; block < blocks_; ++block) {
      const char* later = weights_of(tile, first + kByteGroups, 0) + (block * kByteGroups * kBytes);
      const char* const inputs = inputs_of(block);
#pragma GCC unroll 1
      for (int j = 0; j < kByteGroups; ++j) {
        weights[j].set(Interleaved<Block>(weights_of(tile, first + j, block)));
      }
      for (std::size_t i = 0; i < tile.tokens; i += kByteTokens) {
        const RoundedInputs* in[kByteTokens];
        for (std::size_t k = 0; k < kByteTokens; ++k) {
          in[k] = reinterpret_cast<const RoundedInputs*>(inputs + places[i + k]);
        }
        for (std::size_t k = 0; k < lines; ++k, later += 64) { fetch<1>(later); }
        add_bytes(weights, in, totals + (i * kByteGroups));
      }
    }
    keep<kByteGroups>(tile, first, totals);
  }

  const ggml_tensor& op_;
  std::size_t blocks_;  // in a row
  std::size_t rows_;    // of inputs
  std::size_t groups_ = op_.ne[0] / kLanes;
  RoundedInputs* inputs_ = nullptr;
  std::vector<std::vector<Use>> uses_;  // by expert
  std::vector<Tile> tiles_;
};

/// Implements ggml's `Layout` for weights of this type.
template <class Layout, class Block>
class KLayout : public Layout {
  bool work_size(int /*threads*/, const ggml_tensor* op, std::size_t& bytes) override {
    bytes = ggml_nelements(op->src[1]) / QK_K * sizeof(RoundedInputs);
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
  static const KLayout<Layout, block_q3_K> q3;
  static const KLayout<Layout, block_q4_K> q4;
  static const KLayout<Layout, block_q5_K> q5;
  static const KLayout<Layout, block_q6_K> q6;
  const bool fits = weights.ne[1] % kLanes == 0;
  // A table of tokens would be in memory twice, and some models look up rows of their output layer.
  const std::string_view name = weights.name;
  const bool is_table = name == "token_embd.weight" || name == "output.weight";
  if (weights.type == GGML_TYPE_Q3_K) { return fits && !is_table ? &q3 : nullptr; }
  if (weights.type == GGML_TYPE_Q4_K) { return fits ? &q4 : nullptr; }
  if (weights.type == GGML_TYPE_Q5_K) { return fits && !is_table ? &q5 : nullptr; }
  if (weights.type == GGML_TYPE_Q6_K) { return fits && !is_table ? &q6 : nullptr; }
  if constexpr (kHasVnni) {  // without it, two of these products would overflow their sum
    static const KLayout<Layout, block_iq4_xs> iq4;
    if (weights.type == GGML_TYPE_IQ4_XS) { return fits && !is_table ? &iq4 : nullptr; }
  }
  return std::nullopt;
}

}  // namespace murmur::products

#endif
