#include <ggml-alloc.h>
#include <ggml-cpp.h>
#include <gtest/gtest.h>

#include <array>
#include <cstring>

#include "graph.h"
#include "messages.h"
#include "plan.h"

namespace murmur::together {
namespace {

constexpr double kLayerS = 1.0 / 22 / 36;  // SmolLM3-3B on two cores
constexpr double kMbit = 1e6 / 8;

Plan plan_for(const std::vector<Speed>& partners, std::size_t prefix_bytes = 0,
              Shape::Layer layer = {.token_bytes = 2048}) {
  const Shape shape{std::vector(36, layer), 8192};
  return best_plan(shape, {1500, prefix_bytes, kLayerS}, partners).value_or(Plan());
}

TEST(TogetherPlan, SharesLayersBySpeed) {
  EXPECT_EQ(plan_for({{kLayerS, 100 * kMbit}}).shares.at(0).layers.end, 18U);
  EXPECT_EQ(plan_for({{2 * kLayerS, 100 * kMbit}}).shares.at(0).layers.end, 12U);
  EXPECT_EQ(plan_for(std::vector<Speed>(3, {kLayerS, 1000 * kMbit})).shares.at(2).layers.end, 27U);
}

TEST(TogetherPlan, LeavesOutAPartnerThatWouldHoldTheOthersUp) {
  const Plan plan = plan_for({{kLayerS, kMbit}, {kLayerS, 100 * kMbit}});
  ASSERT_EQ(plan.shares.size(), 1U);
  EXPECT_EQ(plan.shares[0].partner, 1U);
}

TEST(TogetherPlan, CountsTheLinkTheCacheAndRecurrentStates) {
  EXPECT_LT(plan_for({{kLayerS, kMbit}}).gain, 1);
  EXPECT_LT(plan_for({{kLayerS, 100 * kMbit}}, 500'000'000).gain, 1);
  EXPECT_GT(plan_for({{kLayerS, 100 * kMbit}}, 0, {.state_bytes = 2U << 20U}).step_tokens, 64U);
}

TEST(TogetherPlan, StepsEndAtCheckpointsAndTakeAShortRestAlong) {
  EXPECT_EQ(step_ends(10, 300, 64, std::array{-1, 5, 30}),
            (std::vector<std::uint32_t>{30, 94, 158, 222, 300}));
  EXPECT_EQ(step_ends(0, 260, 256, {}), (std::vector<std::uint32_t>{256, 260}));
}

TEST(TogetherMessages, AnOrderMustFitTheModel) {
  const std::string order = bytes_of({{1, 3}, 1, 10, {12, 13}, {7, 8, 99}});
  EXPECT_EQ(bytes_of(parse_order(order, {4, 100, 13}).value_or(Order())), order);
  EXPECT_FALSE(parse_order(order, {3, 100, 13}));
  EXPECT_FALSE(parse_order(order, {4, 99, 13}));
  EXPECT_FALSE(parse_order(order, {4, 100, 12}));
  for (std::size_t size = 0; size < order.size(); ++size) {
    EXPECT_FALSE(parse_order(order.substr(0, size), {4, 100, 13})) << size;
  }
}

TEST(TogetherMessages, AMessageOfAnotherKindOrSizeIsNotRead) {
  const auto read = [](std::string bytes) {
    const auto take = [&](char* into, std::size_t size) {
      const bool has_all = bytes.copy(into, size) == size;
      bytes.erase(0, size);
      return has_all;
    };
    return read_message(take, Kind::Result, 2, 2);
  };
  EXPECT_EQ(read(head_of(Kind::Result, 2) + "ab"), "ab");
  EXPECT_FALSE(read(head_of(Kind::Result, 2) + "a"));
  EXPECT_FALSE(read(head_of(Kind::Result, 3) + "abc"));
  EXPECT_FALSE(read(head_of(Kind::Offer, 2) + "ab"));
}

/// Two layers that double a number. Only the first has a cache, and the step gives no token.
struct TogetherGraph : testing::Test {
  void SetUp() override {
    ggml_context* const it = context.get();
    ggml_tensor* const input = ggml_new_tensor_1d(it, GGML_TYPE_F32, 1);
    cache = ggml_set_name(ggml_dup_tensor(it, input), "cache_s_l0");
    ggml_tensor* const first = ggml_set_name(ggml_scale(it, input, 2), "l_out-0");
    second = ggml_set_name(ggml_scale(it, first, 2), "l_out-1");
    ggml_build_forward_expand(graph, ggml_cpy(it, first, cache));
    ggml_build_forward_expand(graph,
                              ggml_set_name(ggml_view_1d(it, second, 0, 0), "result_output"));
    buffer.reset(ggml_backend_alloc_ctx_tensors_from_buft(it, ggml_backend_cpu_buffer_type()));
    ggml_backend_buffer_clear(buffer.get(), 0);
    ggml_set_f32(input, 3);
    plan = ggml_graph_plan(graph, 1, nullptr);
  }

  ggml_context_ptr context{ggml_init({1U << 20U, nullptr, true})};
  ggml_backend_buffer_ptr buffer;
  ggml_cgraph* graph = ggml_new_graph(context.get());
  ggml_tensor* cache = nullptr;
  ggml_tensor* second = nullptr;
  ggml_cplan plan{};
};

TEST_F(TogetherGraph, AStepWithoutATokenEndsAtItsLastWriteToTheCache) {
  ASSERT_EQ(compute_what_counts(graph, &plan), GGML_STATUS_SUCCESS);
  EXPECT_EQ(ggml_get_f32_1d(cache, 0), 6);
  EXPECT_EQ(ggml_get_f32_1d(second, 0), 0);
}

TEST_F(TogetherGraph, AResultMustHaveItsSizeAndFiniteNumbers) {
  const LayeredGraph layered(graph, &plan);
  const std::string result = layered.result_of({0, 1}, {}).value_or("");
  const std::string number = result.substr(0, 4);
  const std::string no_number(4, '\xFF');
  EXPECT_TRUE(layered.is_result({0, 1}, result));
  for (const std::string& bad : {number, result + number, number + no_number, no_number + number}) {
    EXPECT_FALSE(layered.is_result({0, 1}, bad));
  }
}

}  // namespace
}  // namespace murmur::together
