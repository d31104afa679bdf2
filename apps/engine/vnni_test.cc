// Prints the exact results of Murmur's kernels for small steps, and ends if a prompt's are far from
// right. It is built twice: for AVX2, and with EMULATES_VNNI for the instructions below, as Intel's
// manual defines them.
#include <array>
#include <bit>
#include <cstdint>
#include <cstdio>
#include <random>
#include <vector>

#ifdef EMULATES_VNNI
namespace {

template <class Left, class Right>
constexpr auto kAddProducts = []<class Vector>(Vector sums, Vector a, Vector b) {
  auto lanes = std::bit_cast<std::array<std::int32_t, sizeof(Vector) / 4>>(sums);
  const auto left = std::bit_cast<std::array<Left, sizeof(Vector) / sizeof(Left)>>(a);
  const auto right = std::bit_cast<std::array<Right, left.size()>>(b);
  for (std::size_t i = 0; i < left.size(); ++i) {
    lanes.at(i * sizeof(Left) / 4) += left.at(i) * right.at(i);
  }
  return std::bit_cast<Vector>(lanes);
};

template <class Vector>
[[gnu::noinline]] Vector dpbusd(Vector sums, Vector a, Vector b) {
  return kAddProducts<std::uint8_t, std::int8_t>(sums, a, b);
}
template <class Vector>
[[gnu::noinline]] Vector dpwssd(Vector sums, Vector a, Vector b) {
  return kAddProducts<std::int16_t, std::int16_t>(sums, a, b);
}

}  // namespace
#define MURMUR_VNNI(name) name
#endif

#include <ggml-cpp.h>
#include <ggml-cpu.h>
#include <ops.h>
#include <repack.h>

// The engine's own kernels are linked too.
#define murmur murmur_under_test  // NOLINT(readability-identifier-naming)
#include <murmur_attention_prompts.h>
#include <murmur_attention_steps.h>
#include <murmur_few_tokens.h>
#include <murmur_k_quants.h>

namespace {

using namespace murmur::products;  // NOLINT(google-build-using-namespace)

constexpr std::int64_t kWidth = 512;
constexpr std::int64_t kOutputs = 32;
constexpr std::int64_t kPrompt = 20;

/// The first row has the largest numbers, which would show an overflow.
std::vector<float> numbers(std::int64_t rows) {
  std::minstd_rand random(static_cast<unsigned>(rows));
  std::vector<float> all;
  for (std::int64_t i = 0; i < rows * kWidth; ++i) {
    const float extreme = i % 32 == 0 ? -1.001F : 1;
    all.push_back(i < kWidth ? extreme : (static_cast<float>(random() % 2000) / 1000) - 1);
  }
  return all;
}

template <class Block>
void interleaved(const ggml_compute_params* thread, ggml_tensor* op) {
  auto* const first = static_cast<Block*>(op->src[0]->data);
  const std::vector<Block> plain(first, first + (kOutputs * kWidth / QK_K));
  interleave(plain.data(), kOutputs, kWidth / QK_K, static_cast<char*>(op->src[0]->data));
  KProduct<Block>(op).compute(thread);
}

/// Any bytes are weights in this layout too, but the scales must be numbers.
void in_groups(const ggml_compute_params* thread, ggml_tensor* op) {
  auto* const groups = static_cast<block_q4_0x8*>(op->src[0]->data);
  for (int i = 0; i < kOutputs / 8 * kWidth / QK4_0; ++i) {
    std::ranges::fill(groups[i].d, ggml_fp32_to_fp16(0.1F));
  }
  multiply_in_runs<block_q4_0x8>(thread, *op);
}

/// Returns the result that one thread's `kernel` gives for an operation.
std::vector<float> computed(ggml_context* step, ggml_tensor* op, auto kernel) {
  ggml_threadpool_params one = ggml_threadpool_params_default(1);
  std::vector<float> work(1U << 18U);
  const ggml_compute_params thread{0, 1, 4 * work.size(), work.data(), ggml_threadpool_new(&one)};
  // An empty graph tells the pool how many threads meet at its barrier.
  ggml_cgraph* const empty = ggml_new_graph(step);
  ggml_cplan plan = ggml_graph_plan(empty, 1, thread.threadpool);
  ggml_graph_compute(empty, &plan);
  kernel(&thread, op);
  ggml_threadpool_free(thread.threadpool);
  return {ggml_get_data_f32(op), ggml_get_data_f32(op) + ggml_nelements(op)};
}

ggml_tensor* filled(ggml_context* step, ggml_type type, std::int64_t rows) {
  ggml_tensor* const it = ggml_new_tensor_2d(step, type, kWidth, rows);
  ggml_quantize_chunk(type, numbers(rows).data(), it->data, 0, rows, kWidth, nullptr);
  return it;
}

std::vector<float> product(ggml_type type, std::int64_t tokens, auto multiply) {
  const ggml_context_ptr step(ggml_init({1U << 20U, nullptr, false}));
  ggml_tensor* const op = ggml_mul_mat(step.get(), filled(step.get(), type, kOutputs),
                                       filled(step.get(), GGML_TYPE_F32, tokens));
  has_run = false;
  const std::vector<float> all = computed(step.get(), op, multiply);
  GGML_ASSERT(has_run);
  return all;
}

/// Eight heads of 64 attend to 150 cells in Q8_0.
template <class Kernel>
std::vector<float> attention(std::int64_t tokens) {
  const ggml_context_ptr step(ggml_init({1U << 20U, nullptr, false}));
  const auto by_heads = [&](ggml_type type, std::int64_t rows) {
    ggml_tensor* const it =
        ggml_reshape_3d(step.get(), filled(step.get(), type, rows), 64, 8, rows);
    return ggml_permute(step.get(), it, 0, 2, 1, 3);
  };
  ggml_tensor* const cache = by_heads(GGML_TYPE_Q8_0, 150);
  ggml_tensor* const op = ggml_flash_attn_ext(step.get(), by_heads(GGML_TYPE_F32, tokens), cache,
                                              cache, nullptr, 0.125F, 0, 0);
  return computed(step.get(), op, [](auto* thread, auto* it) { Kernel(*it).compute(thread); });
}

void print(const char* name, const std::vector<float>& all) {
  for (const float it : all) { std::printf("%s %a\n", name, double{it}); }
}

void print_small_steps(ggml_type type, auto multiply) {
  for (std::int64_t tokens = 1; tokens <= kFewTokens; ++tokens) {
    print(ggml_type_name(type), product(type, tokens, multiply));
  }
}

/// Requires that the errors are below this share of the right results, both as their lengths.
void require_near(const std::vector<float>& found, const std::vector<float>& right, double share) {
  double errors = 0;
  double squares = 0;
  for (std::size_t i = 0; i < right.size(); ++i) {
    errors += (found[i] - right[i]) * (found[i] - right[i]);
    squares += right[i] * right[i];
  }
  GGML_ASSERT(errors < share * share * squares);
}

void check_prompt(ggml_type type, auto multiply) {
  const auto by_ggml = [](const ggml_compute_params* thread, ggml_tensor* op) {
    ggml_compute_params plain = *thread;
    plain.use_ref = has_run = true;
    ggml_compute_forward_mul_mat(&plain, op);
  };
  require_near(product(type, kPrompt, multiply), product(type, kPrompt, by_ggml), 0.01);
}

template <class Block>
void check_interleaved(ggml_type type) {
  print_small_steps(type, interleaved<Block>);
  check_prompt(type, interleaved<Block>);
}

}  // namespace

int main() {
  check_interleaved<block_q3_K>(GGML_TYPE_Q3_K);
  check_interleaved<block_q4_K>(GGML_TYPE_Q4_K);
  check_interleaved<block_q5_K>(GGML_TYPE_Q5_K);
  check_interleaved<block_q6_K>(GGML_TYPE_Q6_K);
  print_small_steps(GGML_TYPE_Q6_K, multiply_plain);
  print_small_steps(GGML_TYPE_Q8_0, multiply_plain);
  print_small_steps(GGML_TYPE_Q4_0, in_groups);
  if constexpr (kHasVnni) {
    check_prompt(GGML_TYPE_IQ4_XS, interleaved<block_iq4_xs>);
    check_prompt(GGML_TYPE_Q8_0,
                 [](auto* thread, auto* op) { multiply_in_runs<block_q8_0>(thread, *op); });
  }
  print("attention", attention<StepAttention<ByteTile>>(3));
  require_near(attention<PromptAttention<ByteCache, kHasVnni ? 4 : 2>>(kPrompt),
               attention<StepAttention<ByteTile>>(kPrompt), 0.03);
}
