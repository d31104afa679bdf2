#include "gpu_choice.h"

#include <gtest/gtest.h>

namespace murmur {
namespace {

constexpr auto kCard = GGML_BACKEND_DEVICE_TYPE_GPU;
constexpr auto kInProcessor = GGML_BACKEND_DEVICE_TYPE_IGPU;

using Order = std::vector<std::size_t>;

TEST(GpuChoice, TheLargestCardIsTriedFirstAndAnIntegratedGpuLast) {
  EXPECT_EQ(ranked_gpus({{kInProcessor, 16}, {kCard, 2}, {kCard, 12}, {kCard, 12}}),
            (Order{2, 3, 1, 0}));
  EXPECT_EQ(ranked_gpus({{GGML_BACKEND_DEVICE_TYPE_CPU, 32}, {kInProcessor, 16}}), Order{1});
  EXPECT_EQ(ranked_gpus({}), Order());
}

TEST(GpuChoice, ALargeReserveMakesAnIntegratedGpuACard) {
  EXPECT_TRUE(keeps_to_reserve(16'000, 15'500));
  EXPECT_TRUE(keeps_to_reserve(96'000, 31'000));
  EXPECT_FALSE(keeps_to_reserve(2'000, 13'500));
  EXPECT_FALSE(keeps_to_reserve(0, 0));
}

}  // namespace
}  // namespace murmur
