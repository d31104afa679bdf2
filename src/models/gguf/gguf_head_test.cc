#include "models/gguf/gguf_head.h"

#include <gtest/gtest.h>

#include <vector>

namespace murmur::models {
namespace {

TEST(NumberFormats, EveryFiniteHalfSurvivesTheWayThereAndBack) {
  for (std::uint16_t bits = 0; bits < 0x7c00; ++bits) { ASSERT_EQ(to_half(from_half(bits)), bits); }
  EXPECT_EQ(from_half(0xc100), -2.5F);
  EXPECT_EQ(to_half(-2.5F), 0xc100);
  EXPECT_EQ(to_half(1.9999F), 0x4000);
  EXPECT_EQ(to_half(1e9F), 0x7bff);
}

TEST(NumberFormats, ABlockOfQ8HasAScaleAndAByteForEachWeight) {
  std::vector<float> weights(2 * kQ8BlockValues);
  weights[0] = -254;
  weights[1] = 5.2F;
  std::string expected(2 * kQ8BlockBytes, '\0');
  expected.replace(1, 3, "\x40\x81\x03");
  EXPECT_EQ(to_q8(weights), expected);
}

}  // namespace
}  // namespace murmur::models
