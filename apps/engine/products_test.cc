#include <ggml-alloc.h>
#include <ggml-cpp.h>
#include <ggml-cpu.h>
#include <gtest/gtest.h>
#include <murmur_products.h>

#include <cmath>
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
  const bool repacks = type != GGML_TYPE_Q6_K && ggml_cpu_has_avx2() != 0;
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

TEST(Products, ManyTokensGiveWhatGgmlGivesForEachAlone) {
  const std::vector<float> tokens = rows_of_numbers(kProductTokens);
  for (const ggml_type type : {GGML_TYPE_Q4_0, GGML_TYPE_Q4_K, GGML_TYPE_Q6_K}) {
    products::has_run = false;
    const std::vector<float> all = products_of(type, tokens.data(), kProductTokens);
    EXPECT_EQ(products::has_run, ggml_cpu_has_avx2() != 0 && ggml_cpu_has_avx512() == 0 &&
                                     ggml_cpu_has_avx_vnni() == 0)
        << ggml_type_name(type);
    EXPECT_GT(all[0], 400);
    for (std::size_t token = 0; token < kProductTokens; ++token) {
      const std::vector<float> one = products_of(type, &tokens[token * kProductWidth], 1);
      for (std::size_t i = 0; i < kProductOutputs; ++i) {
        ASSERT_NEAR(all[(token * kProductOutputs) + i], one[i], 0.02) << ggml_type_name(type);
      }
    }
  }
}

}  // namespace
}  // namespace murmur
