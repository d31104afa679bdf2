#include <ggml-alloc.h>
#include <ggml-cpp.h>
#include <ggml-cpu.h>
#include <gtest/gtest.h>
#include <murmur_products.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <vector>

ggml_backend_buffer_type_t ggml_backend_cpu_repack_buffer_type();

namespace murmur {
namespace {

constexpr std::size_t kProductWidth = 512;
constexpr std::size_t kProductOutputs = 40;
constexpr std::size_t kProductTokens = 70;  // a tile, a group of four, and two more

/// The first row has the largest numbers that a type can hold, which would show an overflow.
std::vector<float> rows_of_numbers(std::size_t rows) {
  std::vector<float> numbers(rows * kProductWidth);
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const float extreme = i % 32 == 0 ? -1.001F : 1;
    numbers[i] = i < kProductWidth ? extreme : std::sin(static_cast<float>(i * i % 9973));
  }
  return numbers;
}

/// Returns the products for `count` tokens, as the engine computes them.
std::vector<float> products_of(ggml_type type, const float* tokens, std::size_t count) {
  const ggml_context_ptr model(ggml_init({1U << 16U, nullptr, true}));
  const ggml_context_ptr step(ggml_init({4U << 20U, nullptr, false}));
  ggml_tensor* weights = ggml_new_tensor_2d(model.get(), type, kProductWidth, kProductOutputs);
  const bool repacks =
      (type == GGML_TYPE_Q4_0 || type == GGML_TYPE_Q4_K) && ggml_cpu_has_avx2() != 0;
  const ggml_backend_buffer_ptr buffer(ggml_backend_alloc_ctx_tensors_from_buft(
      model.get(),
      repacks ? ggml_backend_cpu_repack_buffer_type() : ggml_backend_cpu_buffer_type()));
  std::vector<char> bytes(ggml_nbytes(weights));
  ggml_quantize_chunk(type, rows_of_numbers(kProductOutputs).data(), bytes.data(), 0,
                      kProductOutputs, kProductWidth, nullptr);
  ggml_backend_tensor_set(weights, bytes.data(), 0, bytes.size());
  ggml_tensor* inputs = ggml_new_tensor_2d(step.get(), GGML_TYPE_F32, kProductWidth,
                                           static_cast<std::int64_t>(count));
  std::copy_n(tokens, count * kProductWidth, ggml_get_data_f32(inputs));
  ggml_tensor* result = ggml_mul_mat(step.get(), weights, inputs);
  ggml_cgraph* graph = ggml_new_graph(step.get());
  ggml_build_forward_expand(graph, result);
  ggml_graph_compute_with_ctx(step.get(), graph, count > 1 ? 2 : 1);
  return {ggml_get_data_f32(result), ggml_get_data_f32(result) + ggml_nelements(result)};
}

/// Returns what ggml's plain functions give.
float product_by_ggml(ggml_type type, const float* weights, const float* token) {
  std::vector<float> row(kProductWidth);
  std::vector<float> inputs(kProductWidth);
  const ggml_type_traits_cpu& traits = *ggml_get_type_traits_cpu(type);
  ggml_quantize_chunk(type, weights, row.data(), 0, 1, kProductWidth, nullptr);
  ggml_get_type_traits_cpu(traits.vec_dot_type)->from_float(token, inputs.data(), kProductWidth);
  float product = 0;
  traits.vec_dot(kProductWidth, &product, 0, row.data(), 0, inputs.data(), 0, 1);
  return product;
}

TEST(Products, TheyAreWhatGgmlGivesForEachAlone) {
  const std::vector<float> rows = rows_of_numbers(kProductTokens);
  const bool has_vnni = ggml_cpu_has_avx512_vnni() != 0 || ggml_cpu_has_avx_vnni() != 0;
  for (const ggml_type type : {GGML_TYPE_Q4_0, GGML_TYPE_Q4_K, GGML_TYPE_Q6_K, GGML_TYPE_Q8_0}) {
    for (const std::size_t tokens : {std::size_t{7}, kProductTokens}) {
      SCOPED_TRACE(ggml_type_name(type));
      products::has_run = false;
      const std::vector<float> all = products_of(type, rows.data(), tokens);
      const bool is_ours = tokens < kProductTokens || (!has_vnni && type != GGML_TYPE_Q8_0);
      EXPECT_EQ(products::has_run, ggml_cpu_has_avx2() != 0 && is_ours);
      EXPECT_GT(all[0], 400);
      for (std::size_t i = 0; i < all.size(); ++i) {
        ASSERT_NEAR(all[i],
                    product_by_ggml(type, &rows[i % kProductOutputs * kProductWidth],
                                    &rows[i / kProductOutputs * kProductWidth]),
                    0.02);
      }
    }
  }
}

TEST(Products, AStepOfAFewTokensGivesTheSameBitsAtAnySize) {
  if (ggml_cpu_has_avx2() == 0) { GTEST_SKIP() << "it needs AVX2"; }
  const std::vector<float> tokens = rows_of_numbers(16);
  for (const ggml_type type : {GGML_TYPE_Q4_0, GGML_TYPE_Q4_K, GGML_TYPE_Q5_0, GGML_TYPE_Q5_K,
                               GGML_TYPE_Q6_K, GGML_TYPE_Q8_0, GGML_TYPE_F32}) {
    const std::vector<float> all = products_of(type, tokens.data(), 16);
    for (std::size_t count = 1; count < 16; ++count) {
      const auto last = products_of(type, &tokens[(16 - count) * kProductWidth], count);
      EXPECT_TRUE(std::equal(last.rbegin(), last.rend(), all.rbegin())) << ggml_type_name(type);
    }
  }
}

/// Seven heads share each cache, and each token sees one more of its 600 cells.
std::vector<float> attention_of(int tokens, int threads, bool by_ggml) {
  const ggml_context_ptr step(ggml_init({8U << 20U, nullptr, false}));
  const auto filled = [&](ggml_type type, int width, int rows, int heads, auto number_at) {
    ggml_tensor* const it = ggml_new_tensor_3d(step.get(), type, width, rows, heads);
    for (int i = 0; i < width * rows * heads; ++i) {
      ggml_set_f32_1d(it, i, number_at(i % width, i / width % rows, i / width / rows));
    }
    return it;
  };
  const auto any = [](int at, int row, int head) {
    return std::sin(static_cast<float>((at + 1) * (row + 3) * (head + 5) % 997));
  };
  const auto mask = [](int cell, int token, int /*head*/) {
    return cell % 7 == 0 || cell > 570 + token ? -INFINITY : 0.0F;
  };
  ggml_tensor* const result = ggml_flash_attn_ext(
      step.get(), filled(GGML_TYPE_F32, 64, tokens, 14, any),
      filled(GGML_TYPE_F16, 64, 600, 2, any), filled(GGML_TYPE_F16, 48, 600, 2, any),
      filled(GGML_TYPE_F16, 600, tokens, 1, mask), 0.2F, 0, 0);
  ggml_cgraph* const graph = ggml_new_graph(step.get());
  ggml_build_forward_expand(graph, result);
  ggml_cplan plan = ggml_graph_plan(graph, threads, nullptr);
  std::vector<std::uint8_t> work(plan.work_size);
  plan.work_data = work.data();
  plan.use_ref = by_ggml;
  ggml_graph_compute(graph, &plan);
  return {ggml_get_data_f32(result), ggml_get_data_f32(result) + ggml_nelements(result)};
}

TEST(Products, AttentionIsGgmlsWithTheSameBitsForAnyStepAndThreads) {
  if (ggml_cpu_has_avx2() == 0) { GTEST_SKIP() << "it needs AVX2"; }
  const std::vector<float> all = attention_of(5, 1, false);
  const std::vector<float> expected = attention_of(5, 1, true);
  EXPECT_NE(all, expected) << "ggml sums in 16 bits";
  for (std::size_t i = 0; i < all.size(); ++i) { ASSERT_NEAR(all[i], expected[i], 0.02); }
  for (const int threads : {2, 5}) {
    const std::vector<float> first = attention_of(1, threads, false);
    EXPECT_TRUE(std::equal(first.begin(), first.end(), all.begin()));
  }
}

}  // namespace
}  // namespace murmur
