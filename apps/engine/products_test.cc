#include <ggml-alloc.h>
#include <ggml-cpp.h>
#include <ggml-cpu.h>
#include <gtest/gtest.h>
#include <murmur_products.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <vector>

ggml_backend_buffer_type_t ggml_backend_cpu_repack_buffer_type();

namespace murmur {
namespace {

constexpr std::size_t kProductWidth = 512;
constexpr std::size_t kProductOutputs = 48;
constexpr std::size_t kProductTokens = 70;  // a tile, a group of four, and two more
constexpr std::size_t kLongPrompt = 275;    // more than the largest tile

/// The first row has the largest numbers that a type can hold, which would show an overflow.
std::vector<float> rows_of_numbers(std::size_t rows) {
  std::vector<float> numbers(rows * kProductWidth);
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const float extreme = i % 32 == 0 ? -1.001F : 1;
    numbers[i] = i < kProductWidth ? extreme : std::sin(static_cast<float>(i * i % 9973));
  }
  return numbers;
}

std::vector<float> numbers_of(const ggml_tensor* it) {
  return {ggml_get_data_f32(it), ggml_get_data_f32(it) + ggml_nelements(it)};
}

std::vector<float> computed(ggml_context* step, ggml_tensor* result, int threads, bool by_ggml) {
  ggml_cgraph* const graph = ggml_new_graph(step);
  ggml_build_forward_expand(graph, result);
  ggml_cplan plan = ggml_graph_plan(graph, threads, nullptr);
  std::vector<std::uint8_t> work(plan.work_size);
  plan.work_data = work.data();
  plan.use_ref = by_ggml;
  ggml_graph_compute(graph, &plan);
  return numbers_of(result);
}

/// Holds weights as the engine does: repacked, if this processor has a layout for them.
class Matrix {
 public:
  Matrix(ggml_type type, std::int64_t rows, std::int64_t experts = 1)
      : weights_(ggml_new_tensor_3d(model_.get(), type, kProductWidth, rows, experts)) {
    const std::size_t size = ggml_nbytes(weights_);
    for (auto* kind : {ggml_backend_cpu_repack_buffer_type(), ggml_backend_cpu_buffer_type()}) {
      buffer_.reset(ggml_backend_buft_alloc_buffer(kind, size));
      weights_->data = weights_->buffer = nullptr;
      ggml_backend_tensor_alloc(buffer_.get(), weights_,
                                ggml_backend_buffer_get_base(buffer_.get()));
      if (weights_->extra != nullptr) { break; }
    }
    std::vector<char> bytes(size);
    ggml_quantize_chunk(type, rows_of_numbers(kProductOutputs).data(), bytes.data(), 0,
                        rows * experts, kProductWidth, nullptr);
    ggml_backend_tensor_set(weights_, bytes.data(), 0, size);
  }

  /// Each token has two `choices` of experts, if there are any, and `rows` rows of inputs.
  [[nodiscard]] std::vector<float> times(const float* tokens, std::size_t count,
                                         const std::int32_t* choices = nullptr,
                                         std::int64_t rows = 1) const {
    const ggml_context_ptr step(ggml_init({4U << 20U, nullptr, false}));
    const auto length = static_cast<std::int64_t>(count);
    auto* inputs = ggml_new_tensor_2d(step.get(), GGML_TYPE_F32, kProductWidth, rows * length);
    std::copy_n(tokens, ggml_nelements(inputs), ggml_get_data_f32(inputs));
    const int threads = count > 1 ? 2 : 1;
    if (choices == nullptr) {
      return computed(step.get(), ggml_mul_mat(step.get(), weights_, inputs), threads, false);
    }
    ggml_tensor* const ids = ggml_new_tensor_2d(step.get(), GGML_TYPE_I32, 2, length);
    std::copy_n(choices, 2 * count, static_cast<std::int32_t*>(ids->data));
    inputs = ggml_reshape_3d(step.get(), inputs, kProductWidth, rows, length);
    return computed(step.get(), ggml_mul_mat_id(step.get(), weights_, inputs, ids), threads, false);
  }

 private:
  ggml_context_ptr model_{ggml_init({1U << 16U, nullptr, true})};
  ggml_tensor* weights_;
  ggml_backend_buffer_ptr buffer_;
};

/// Returns what ggml's plain functions give.
std::vector<float> products_by_ggml(ggml_type type, const float* weights, const float* tokens,
                                    std::size_t count) {
  std::vector<float> row(kProductWidth);
  std::vector<float> inputs(kProductWidth);
  const ggml_type_traits_cpu& traits = *ggml_get_type_traits_cpu(type);
  ggml_quantize_chunk(type, weights, row.data(), 0, 1, kProductWidth, nullptr);
  std::vector<float> all(count);
  for (std::size_t i = 0; i < count; ++i) {
    ggml_get_type_traits_cpu(traits.vec_dot_type)
        ->from_float(tokens + (i * kProductWidth), inputs.data(), kProductWidth);
    traits.vec_dot(kProductWidth, &all[i], 0, row.data(), 0, inputs.data(), 0, 1);
  }
  return all;
}

/// With VNNI, a prompt rounds the weights in blocks of 256 to bytes. A weight then moves by up to
/// 0.004. Those errors mostly cancel, and leave a deviation of 0.04, or 0.08 in Q3_K.
double tolerance_of(ggml_type type, std::size_t tokens) {
  const bool has_vnni = ggml_cpu_has_avx512_vnni() != 0 || ggml_cpu_has_avx_vnni() != 0;
  return has_vnni && tokens > 16 && ggml_blck_size(type) == 256 ? 0.004 * kProductWidth : 0.02;
}

TEST(Products, TheyAreWhatGgmlGivesForEachAlone) {
  const std::vector<float> rows = rows_of_numbers(kLongPrompt);
  const bool has_vnni = ggml_cpu_has_avx512_vnni() != 0 || ggml_cpu_has_avx_vnni() != 0;
  struct Case {
    ggml_type type;
    std::uint32_t outputs;
    bool are_prompts_ours;
  };
  for (const auto& [type, outputs, are_prompts_ours] : {Case{GGML_TYPE_Q4_0, 40, true},
                                                        {GGML_TYPE_Q3_K, 48, true},
                                                        {GGML_TYPE_Q4_K, 48, true},
                                                        {GGML_TYPE_Q5_K, 48, true},
                                                        {GGML_TYPE_Q6_K, 48, true},
                                                        {GGML_TYPE_Q6_K, 41, false},
                                                        {GGML_TYPE_IQ4_XS, 48, has_vnni},
                                                        {GGML_TYPE_Q8_0, 40, has_vnni}}) {
    for (const std::size_t tokens : {std::size_t{3}, std::size_t{7}, kProductTokens, kLongPrompt}) {
      SCOPED_TRACE(ggml_type_name(type));
      products::has_run = false;
      const std::vector<float> all = Matrix(type, outputs).times(rows.data(), tokens);
      const bool is_ours = are_prompts_ours || (tokens <= 16 && type != GGML_TYPE_IQ4_XS);
      EXPECT_EQ(products::has_run, ggml_cpu_has_avx2() != 0 && is_ours);
      EXPECT_GT(all[0], 400);
      double squares = 0;
      for (std::size_t output = 0; output < outputs; ++output) {
        const std::vector<float> right =
            products_by_ggml(type, &rows[output * kProductWidth], rows.data(), tokens);
        for (std::size_t i = 0; i < tokens; ++i) {
          const double error = all[(i * outputs) + output] - right[i];
          ASSERT_LT(std::abs(error), tolerance_of(type, tokens));
          squares += error * error;
        }
      }
      EXPECT_LT(std::sqrt(squares / static_cast<double>(all.size())), 0.1);
    }
  }
}

TEST(Products, APromptGivesTheSameBitsWhereverItsStepsEnd) {
  if (ggml_cpu_has_avx2() == 0) { GTEST_SKIP() << "it needs AVX2"; }
  const std::vector<float> tokens = rows_of_numbers(kLongPrompt);
  for (const ggml_type type : {GGML_TYPE_Q4_0, GGML_TYPE_Q4_K, GGML_TYPE_Q6_K}) {
    const Matrix weights(type, kProductOutputs);
    const auto all = weights.times(tokens.data(), kLongPrompt);
    const auto last = weights.times(&tokens[(kLongPrompt - 17) * kProductWidth], 17);
    EXPECT_TRUE(std::equal(last.rbegin(), last.rend(), all.rbegin())) << ggml_type_name(type);
  }
}

TEST(Products, ARotationIsTheProductWithAHadamardMatrix) {
  for (const unsigned width : {64U, 128U}) {
    const ggml_context_ptr step(ggml_init({1U << 20U, nullptr, false}));
    ggml_tensor* const matrix = ggml_new_tensor_2d(step.get(), GGML_TYPE_F32, width, width);
    for (unsigned i = 0; i < width * width; ++i) {
      const float sign = std::popcount((i / width) & (i % width)) % 2 == 0 ? 1 : -1;
      ggml_get_data_f32(matrix)[i] = sign / std::sqrt(static_cast<float>(width));
    }
    ggml_tensor* const rows = ggml_new_tensor_2d(step.get(), GGML_TYPE_F32, width, 5);
    std::copy_n(&rows_of_numbers(3)[kProductWidth], 5 * width, ggml_get_data_f32(rows));
    ggml_tensor* const result = ggml_mul_mat(step.get(), matrix, rows);
    ggml_mul_mat_set_hint(result, GGML_HINT_SRC0_IS_HADAMARD);
    products::has_run = false;
    const std::vector<float> own = computed(step.get(), result, 2, false);
    EXPECT_EQ(products::has_run, ggml_cpu_has_avx2() != 0);
    const std::vector<float> right = computed(step.get(), result, 1, true);
    for (std::size_t i = 0; i < own.size(); ++i) { ASSERT_NEAR(own[i], right[i], 1e-5); }
  }
}

TEST(Products, EachTokenGetsTheProductsOfItsOwnExperts) {
  const std::vector<float> rows = rows_of_numbers(2 * kProductTokens);
  std::vector<std::int32_t> choices;  // of every token, most, and a few; -1 is none
  for (std::size_t i = 0; i < kProductTokens; ++i) { choices.insert(choices.end(), {2, 0}); }
  choices[3] = choices[8] = choices[99] = 1;
  choices[5] = -1;
  for (const ggml_type type : {GGML_TYPE_Q4_0, GGML_TYPE_Q4_K, GGML_TYPE_Q5_K, GGML_TYPE_Q6_K,
                               GGML_TYPE_IQ4_NL, GGML_TYPE_MXFP4}) {
    const Matrix experts(type, 16, 3);
    const auto dense = Matrix(type, kProductOutputs).times(rows.data(), 2 * kProductTokens);
    for (const std::uint32_t inputs : {1U, 2U}) {
      const auto all = experts.times(rows.data(), kProductTokens, choices.data(), inputs);
      for (std::size_t i = 0; i < all.size(); ++i) {
        const float* const own = &dense[(i / 16 * inputs / 2 * kProductOutputs) + (i % 16)];
        const std::ptrdiff_t expert = choices[i / 16];
        // The second expert has so few tokens that its weights stay exact.
        const double tolerance = expert == 1 ? tolerance_of(type, kProductTokens) : 0.02;
        ASSERT_NEAR(all[i], expert < 0 ? 0 : own[16 * expert], tolerance) << ggml_type_name(type);
      }
      const auto one = experts.times(rows.data(), 1, choices.data(), inputs);
      const auto few = experts.times(rows.data(), 7, choices.data(), inputs);
      EXPECT_TRUE(std::equal(one.begin(), one.end(), few.begin())) << ggml_type_name(type);
    }
  }
}

TEST(Products, AStepOfAFewTokensGivesTheSameBitsAtAnySize) {
  if (ggml_cpu_has_avx2() == 0) { GTEST_SKIP() << "it needs AVX2"; }
  const std::vector<float> tokens = rows_of_numbers(16);
  for (const ggml_type type : {GGML_TYPE_Q4_0, GGML_TYPE_Q4_K, GGML_TYPE_Q5_0, GGML_TYPE_Q5_K,
                               GGML_TYPE_Q6_K, GGML_TYPE_Q3_K, GGML_TYPE_IQ4_XS, GGML_TYPE_Q8_0,
                               GGML_TYPE_F32, GGML_TYPE_F16, GGML_TYPE_BF16}) {
    for (const int outputs : {40, 41, 48}) {
      const Matrix weights(type, outputs);
      const std::vector<float> all = weights.times(tokens.data(), 16);
      for (std::size_t count = 1; count < 16; ++count) {
        const auto last = weights.times(&tokens[(16 - count) * kProductWidth], count);
        EXPECT_TRUE(std::equal(last.rbegin(), last.rend(), all.rbegin())) << ggml_type_name(type);
      }
    }
  }
}

/// Returns the outputs and the last three states of two sequences, whose four heads share two keys.
std::vector<float> recurrent_layer(int threads, bool by_ggml, bool is_cached) {
  constexpr std::int64_t kSize = 64;
  constexpr std::int64_t kState = kSize * kSize * 4;
  const ggml_context_ptr owner(ggml_init({8U << 20U, nullptr, false}));
  ggml_context* const step = owner.get();
  int count = 0;
  const auto any = [&](std::int64_t a, std::int64_t b, std::int64_t c, std::int64_t d) {
    ggml_tensor* const it = ggml_new_tensor_4d(step, GGML_TYPE_F32, a, b, c, d);
    std::generate_n(ggml_get_data_f32(it), ggml_nelements(it),
                    [&] { return std::sin(static_cast<float>(++count * 37 % 997)) / 4; });
    return it;
  };
  auto* const values = ggml_ssm_conv(step, any(3 + 5, 4 * kSize, 2, 1), any(4, 4 * kSize, 1, 1));
  ggml_tensor* const all = ggml_gated_delta_net(
      step, any(kSize, 2, 5, 2), any(kSize, 2, 5, 2), ggml_reshape_4d(step, values, kSize, 4, 5, 2),
      any(1, 4, 5, 2), any(1, 4, 5, 2), any(kSize, kSize, 4, 2), 3);
  if (!is_cached) { return computed(step, all, threads, by_ggml); }
  ggml_tensor* const cache = any(kState, 2, 3, 1);
  auto* const states =
      ggml_view_3d(step, all, kState, 2, 3, cache->nb[1], cache->nb[2], ggml_nbytes(values));
  const auto cached = computed(step, ggml_cpy(step, states, cache), threads, by_ggml);
  std::vector<float> numbers = numbers_of(all);
  std::ranges::copy_backward(cached, numbers.end());
  return numbers;
}

TEST(Products, ARecurrentLayerIsGgmlsWithTheSameBitsForAnyThreads) {
  const std::vector<float> all = recurrent_layer(1, false, false);
  const std::vector<float> expected = recurrent_layer(1, true, false);
  EXPECT_EQ(all != expected, ggml_cpu_has_avx2() != 0) << "ggml adds in another order";
  for (std::size_t i = 0; i < all.size(); ++i) { ASSERT_NEAR(all[i], expected[i], 1e-5); }
  EXPECT_EQ(recurrent_layer(3, false, true), all);
}

}  // namespace
}  // namespace murmur
