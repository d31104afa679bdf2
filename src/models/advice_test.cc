#include "models/advice.h"

#include <gtest/gtest.h>

#include "node/split/placement.h"

namespace murmur::models {
namespace {

TEST(Advice, FindsEachCodeOfAList) {
  EXPECT_EQ(codes_in("en zh fr"), (std::vector<std::string>{"en", "zh", "fr"}));
  EXPECT_TRUE(codes_in("").empty());
}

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
    std::uint64_t weights = shape.ends.bytes;
    for (const split::ModelPart& layer : shape.layers) { weights += layer.bytes; }
    EXPECT_LT(model.file_bytes - weights, shape.layers.size()) << model.name;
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

TEST(Catalogue, EveryModelHasATestedArchitectureAndIsKnownByItsName) {
  for (const KnownModel& model : catalogue()) {
    EXPECT_EQ(known_like(model.name), &model);
    EXPECT_NE(architecture_for(model.name).name, "") << model.name;
  }
}

TEST(Catalogue, AFileNeedsNoSizeInItsNameIfItsFamilyHasOnlyOne) {
  EXPECT_EQ(planned_name("SmolLM3-Q4_K_M"), "smollm3-3b");
  EXPECT_EQ(planned_name("Qwen3.5-4B-UD-Q4_K_XL"), "qwen3.5-4b");
  EXPECT_EQ(planned_name("Qwen3.5-9B-private-Q8_0"), "Qwen3.5-9B-private-Q8_0");
  EXPECT_EQ(planned_name("gemma-4-26B_q4_0-it"), "gemma-4-26b-it");
  for (const char* other : {"Qwen3.5-Q4_K_M", "gemma-4-E4B-it-Q4_0", "SmolLM3-9B", "Q8_0", ""}) {
    EXPECT_EQ(known_like(other), nullptr) << other;
  }
}

TEST(Judged, GoesByTheNameThenTheDimensionsAndThenTheSize) {
  KnownModel twin = *find_known("granite-3.3-8b");
  twin.name = "granite3.3-latest";
  EXPECT_EQ(judged(twin).quality, rank_of("granite-3.3-8b"));
  EXPECT_EQ(judged(twin).guesser, "granite-3.3-2b");
  twin.name = "Qwen3-4B-Q6_K";
  EXPECT_EQ(judged(twin).quality, rank_of("qwen3-4b"));
  const KnownModel stranger = judged(figures_by_size("stranger", 27'000'000'000));
  EXPECT_GT(stranger.quality, rank_of("qwen3-14b"));
  EXPECT_LT(stranger.quality, rank_of("qwen3.8-27b"));
  EXPECT_TRUE(has_language(stranger.claims, "pl"));
}

}  // namespace
}  // namespace murmur::models
