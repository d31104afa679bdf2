#include "engine/gguf_shape.h"

#include <gtest/gtest.h>

namespace murmur::engine {
namespace {

using BytesByType = std::map<split::WeightType, std::uint64_t>;

GgufSummary with_tensors(std::vector<GgufTensor> tensors) {
  return {.bytes_per_token = 2000, .layers = 2, .width = 64, .tensors = std::move(tensors)};
}

TEST(GgufShape, ATokenReadsTheTableOfTokensOnlyIfThatIsTheOutputLayer) {
  GgufSummary summary = with_tensors({{"token_embd.weight", 12, 300, 1000}});
  EXPECT_EQ(shape_of(summary).ends.read, (BytesByType{{12, 1000}}));
  EXPECT_TRUE(shape_of(summary).has_tied_output);
  summary.tensors.push_back({"output.weight", 14, 300, 1500});
  const split::ModelShape shape = shape_of(summary);
  EXPECT_FALSE(shape.has_tied_output);
  EXPECT_EQ(shape.ends.read, (BytesByType{{14, 1500}}));
  EXPECT_EQ(shape.ends.bytes, 2500U);
  EXPECT_EQ(shape.vocabulary, 300U);
}

TEST(GgufShape, ATokenReadsOnlyItsExperts) {
  GgufSummary summary =
      with_tensors({{"blk.1.ffn_up_exps.weight", 12, 8, 1600}, {"blk.1.attn_q.weight", 12, 8, 50}});
  summary.share_of_experts = 0.125;
  const split::ModelShape shape = shape_of(summary);
  EXPECT_EQ(shape.layers[1].bytes, 1650U);
  EXPECT_EQ(shape.layers[1].read, (BytesByType{{12, 250}}));
}

TEST(GgufShape, RecurrentLayersKeepNothingForAToken) {
  const auto cache = [](std::vector<GgufTensor> tensors) {
    return split::cache_bytes(shape_of(with_tensors(std::move(tensors))));
  };
  EXPECT_EQ(cache({{"blk.0.attn_qkv.weight", 12, 999},
                   {"blk.0.ssm_a"},
                   {"blk.1.attn_k.weight", 12, 128},
                   {"blk.1.attn_v.weight", 12, 128}}),
            512U);
  EXPECT_EQ(cache({{"blk.0.attn_qkv.weight", 12, 999}, {"blk.1.attn_qkv.weight", 12, 999}}), 2000U);
}

TEST(GgufShape, ARecurrentLayerKeepsAStateForEachSlot) {
  GgufSummary summary = with_tensors({{"blk.0.ssm_a", 0, 1, 8}, {"blk.1.attn_k.weight", 0, 4, 8}});
  summary.state_bytes = 100;
  EXPECT_EQ(shape_of(summary, 2).extra_bytes, 800U) << "and the head four copies of each";
  const split::ModelShape shape = shape_of(summary, 3);
  EXPECT_EQ(split::layer_bytes(shape.layers[0], 10), 308U);
  EXPECT_EQ(split::layer_bytes(shape.layers[1], 10), 88U);
}

TEST(GgufShape, ATensorOfNoKnownLayerStaysWithTheEnds) {
  const split::ModelShape shape = shape_of(with_tensors(
      {{"blk.2.a", 0, 1, 1}, {"blk.x.a", 0, 1, 2}, {"blk.1", 0, 1, 4}, {"", 0, 1, 8}}));
  EXPECT_EQ(shape.ends.bytes, 15U);
  for (const split::ModelPart& layer : shape.layers) { EXPECT_EQ(layer.bytes, 0U); }
}

}  // namespace
}  // namespace murmur::engine
