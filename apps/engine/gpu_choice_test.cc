#include "gpu_choice.h"

#include <gtest/gtest.h>

namespace murmur {
namespace {

constexpr auto kCard = GGML_BACKEND_DEVICE_TYPE_GPU;
constexpr auto kInProcessor = GGML_BACKEND_DEVICE_TYPE_IGPU;

TEST(GpuChoice, ADiscreteGpuIsPreferredToAnIntegratedOne) {
  EXPECT_EQ(used_gpu({kInProcessor, kCard, kCard}), 1U);
  EXPECT_EQ(used_gpu({kInProcessor}), 0U);
  EXPECT_EQ(used_gpu({}), std::nullopt);
}

}  // namespace
}  // namespace murmur
