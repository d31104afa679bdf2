#include "models/known_shape.h"

#include <gtest/gtest.h>

#include "node/split/speeds.h"

namespace murmur::models {
namespace {

/// Returns the bytes that a token reads, as a share of the file.
double share_read_of(std::string_view name) {
  const KnownModel& model = *find_known(name);
  const split::Speeds one_file_a_second{{0, static_cast<double>(model.file_bytes)}};
  const split::ModelShape shape = estimate_shape(model);
  double share = split::seconds_for(shape.ends, one_file_a_second);
  for (const auto& layer : shape.layers) { share += split::seconds_for(layer, one_file_a_second); }
  return share;
}

TEST(KnownShape, HasTheBytesOfEachFile) {
  for (const KnownModel& model : catalogue()) {
    const split::ModelShape shape = estimate_shape(model);
    EXPECT_LT(model.file_bytes - split::weight_bytes(shape), shape.layers.size()) << model.name;
    EXPECT_GT(split::cache_bytes(shape), 0U) << model.name;
  }
}

TEST(KnownShape, AgreesWithTheTensorsOfARealFile) {
  // The bytes of token_embd.weight and output.weight in Qwen2.5-Coder-1.5B's Q4_K_M, its twin.
  const split::ModelShape shape = estimate_shape(*find_known("qwen2.5-1.5b-instruct"));
  EXPECT_EQ(shape.ends.bytes, 131'272'704U + 191'439'360U);
  EXPECT_EQ(shape.ends.read.at(14), 191'439'360U);
  EXPECT_EQ(split::cache_bytes(shape), 28'672U);
}

TEST(KnownShape, ATokenReadsNeitherIdleExpertsNorWholeTables) {
  EXPECT_NEAR(share_read_of("qwen3-4b"), 1, 0.001);
  EXPECT_NEAR(share_read_of("qwen3-30b-a3b"), 0.1, 0.02);
  EXPECT_NEAR(share_read_of("gemma-4-e2b-it"), 0.53, 0.02);
}

}  // namespace
}  // namespace murmur::models
