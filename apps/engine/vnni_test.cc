// Prints the exact results of Murmur's kernels for random weights. It is built twice: for AVX2, and
// with EMULATES_VNNI for the instructions below, as Intel's manual defines them.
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
#include <murmur_few_tokens.h>
#include <murmur_k_quants.h>

namespace {

using namespace murmur::products;  // NOLINT(google-build-using-namespace)

constexpr std::int64_t kWidth = 512;
constexpr std::int64_t kOutputs = 32;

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

void print(ggml_type type, auto multiply) {
  ggml_threadpool_params one = ggml_threadpool_params_default(1);
  std::vector<float> work(kFewTokens * kWidth);
  const ggml_compute_params thread{0, 1, 4 * work.size(), work.data(), ggml_threadpool_new(&one)};
  for (std::int64_t tokens = 1; tokens <= kFewTokens; ++tokens) {
    const ggml_context_ptr step(ggml_init({1U << 20U, nullptr, false}));
    ggml_tensor* const weights = ggml_new_tensor_2d(step.get(), type, kWidth, kOutputs);
    ggml_tensor* const inputs = ggml_new_tensor_2d(step.get(), GGML_TYPE_F32, kWidth, tokens);
    ggml_quantize_chunk(type, numbers(kOutputs).data(), weights->data, 0, kOutputs, kWidth,
                        nullptr);
    std::ranges::copy(numbers(tokens), ggml_get_data_f32(inputs));
    ggml_tensor* const result = ggml_mul_mat(step.get(), weights, inputs);
    // An empty graph tells the pool how many threads meet at its barrier.
    ggml_cgraph* const empty = ggml_new_graph(step.get());
    ggml_cplan plan = ggml_graph_plan(empty, 1, thread.threadpool);
    ggml_graph_compute(empty, &plan);
    has_run = false;
    multiply(&thread, result);
    GGML_ASSERT(has_run);
    for (int i = 0; i < ggml_nelements(result); ++i) {
      std::printf("%s %a\n", ggml_type_name(type), double{ggml_get_f32_1d(result, i)});
    }
  }
  ggml_threadpool_free(thread.threadpool);
}

}  // namespace

int main() {
  print(GGML_TYPE_Q3_K, interleaved<block_q3_K>);
  print(GGML_TYPE_Q4_K, interleaved<block_q4_K>);
  print(GGML_TYPE_Q5_K, interleaved<block_q5_K>);
  print(GGML_TYPE_Q6_K, interleaved<block_q6_K>);
  print(GGML_TYPE_Q6_K, multiply_plain);
  print(GGML_TYPE_Q8_0, multiply_plain);
  print(GGML_TYPE_Q4_0, in_groups);
}
