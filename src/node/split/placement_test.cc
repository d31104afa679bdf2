#include "node/split/placement.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "base/rng.h"

namespace murmur::split {
namespace {

constexpr std::uint64_t kMB = 1'000'000;
constexpr std::uint64_t kTokens = 4096;
constexpr WeightType kQ4K = 12;
constexpr WeightType kQ6K = 14;

/// The sizes of Qwen2.5-1.5B in Q4_K_M, with equal layers.
ModelShape model() {
  return {.layers = std::vector<ModelPart>(28, {28 * kMB, {{kQ4K, 28 * kMB}}, 1024}),
          .ends = {322 * kMB, {{kQ6K, 191 * kMB}}},
          .width = 1536,
          .vocabulary = 151'936};
}

Speeds speed(double gigabytes) { return {{kQ4K, gigabytes * 1e9}, {kQ6K, gigabytes * 1e9}}; }

Device head(std::size_t layers, double gigabytes = 5) {
  return {"desk", head_bytes(model(), kTokens, layers), speed(gigabytes)};
}

Device lender(std::string name, std::size_t layers, double gigabytes = 5, double ping_s = 0.002) {
  return {std::move(name), lender_bytes(model(), kTokens, 0, layers), speed(gigabytes), ping_s};
}

Placement placed(const Device& on, std::vector<Device> lenders,
                 const std::vector<Share>& earlier = {}) {
  return std::get<Placement>(place(model(), kTokens, on, std::move(lenders), earlier));
}

std::string layers_of(const Placement& placement) {
  std::string text;
  for (const Share& share : placement.shares) {
    text += (text.empty() ? "" : " ") + share.device + ":" + std::to_string(share.layers);
  }
  return text;
}

TEST(Placement, SplitsNothingThatFitsEvenIfALenderIsFaster) {
  const Placement placement = placed(head(28), {lender("fast", 28, 50)});
  EXPECT_EQ(layers_of(placement), "desk:28");
  EXPECT_NEAR(placement.tokens_per_s, 5e9 / (975e6 + 28 * kLayerOverheadBytes), 1e-6);
}

TEST(Placement, NeverCutsBetweenLayersThatShareACache) {
  ModelShape tied = model();
  tied.tied_layers = 16;
  EXPECT_EQ(layers_of(placed(head(20), {lender("pi", 18)})), "desk:14 pi:14");
  EXPECT_EQ(layers_of(std::get<Placement>(place(tied, kTokens, head(20), {lender("pi", 18)}))),
            "desk:12 pi:16");
  EXPECT_EQ(std::get<Shortfall>(place(tied, kTokens, head(20), {lender("pi", 10)})).bytes,
            lender("pi", 16).bytes);
}

TEST(Placement, FillsTheFasterDevice) {
  EXPECT_EQ(layers_of(placed(head(20), {lender("pi", 20, 1)})), "desk:20 pi:8");
  EXPECT_EQ(layers_of(placed(head(20, 1), {lender("pc", 20)})), "desk:8 pc:20");
  EXPECT_EQ(layers_of(placed(head(20, 1), {lender("pc", 28)})), "desk:0 pc:28");
}

TEST(Placement, PredictsTheLayersAndOneRoundTripForEachLender) {
  const Placement placement = placed(head(10), {lender("a", 9, 2, 0.01), lender("b", 9, 4, 0.03)});
  const double layer = 28e6 + kLayerOverheadBytes;
  const double seconds = (191e6 + 10 * layer) / 5e9 + 9 * layer / 2e9 + 9 * layer / 4e9 + 0.04;
  EXPECT_NEAR(placement.tokens_per_s, 1 / seconds, 1e-6);
}

TEST(Placement, LeavesOutASlowOrDistantLenderThatIsNotNeeded) {
  const std::vector lenders{lender("far", 28, 5, 0.2), lender("near", 18), lender("slow", 28, 1)};
  EXPECT_EQ(layers_of(placed(head(10), lenders)), "desk:10 near:18");
}

TEST(Placement, TakesAnotherDeviceOnlyIfItPays) {
  const auto with_third = [](std::size_t layers) {
    return layers_of(placed(head(10), {lender("big", 18), lender("x", layers)}));
  };
  EXPECT_EQ(with_third(2), "desk:10 big:18");
  EXPECT_EQ(with_third(8), "desk:10 big:10 x:8");
}

TEST(Placement, SaysHowMuchAnotherLenderMustGive) {
  const auto shortfall = std::get<Shortfall>(place(model(), kTokens, head(10), {lender("a", 5)}));
  EXPECT_FALSE(shortfall.on_head);
  const auto with = [&](std::uint64_t bytes) {
    return place(model(), kTokens, head(10), {lender("a", 5), {"b", bytes, speed(5)}});
  };
  EXPECT_TRUE(std::holds_alternative<Placement>(with(shortfall.bytes)));
  EXPECT_TRUE(std::holds_alternative<Shortfall>(with(shortfall.bytes - 1)));
}

TEST(Placement, NoLenderHelpsAHeadWithoutRoomForTheOutputLayer) {
  Device small = head(0);
  small.bytes -= 7 * kMB;
  EXPECT_EQ(std::get<Shortfall>(place(model(), kTokens, small, {lender("a", 28)})),
            (Shortfall{7 * kMB, true}));
}

TEST(Placement, GivesALenderThatIsALittleFasterALittleMore) {
  EXPECT_EQ(layers_of(placed(head(20, 5), {lender("a", 20, 5.5)})), "desk:13 a:15");
  EXPECT_EQ(layers_of(placed(head(20, 5), {lender("a", 20, 6.5)})), "desk:12 a:16");
}

TEST(Placement, RepeatsTheEarlierOneWhileMeasurementsOnlyWobble) {
  const auto with = [](double a, double b, const std::vector<Share>& earlier = {}) {
    return placed(head(4), {lender("a", 20, a), lender("b", 20, b)}, earlier);
  };
  const Placement first = with(5.8, 5);
  ASSERT_EQ(layers_of(first), "desk:4 a:13 b:11");
  EXPECT_EQ(layers_of(with(5, 5.8)), "desk:4 a:11 b:13");
  EXPECT_EQ(layers_of(with(5, 5.8, first.shares)), "desk:4 a:13 b:11");
  EXPECT_EQ(layers_of(with(1, 5, first.shares)), "desk:4 a:4 b:20");
}

TEST(Placement, DropsAnEarlierOneThatIsNoLongerPossibleOrNeeded) {
  const std::vector<Share> earlier{{"desk", 20}, {"a", 8}};
  EXPECT_EQ(layers_of(placed(head(20), {lender("b", 8)}, earlier)), "desk:20 b:8");
  EXPECT_EQ(layers_of(placed(head(22), {lender("a", 6)}, earlier)), "desk:22 a:6");
  EXPECT_EQ(layers_of(placed(head(18), {lender("a", 10)}, earlier)), "desk:18 a:10");
  EXPECT_EQ(layers_of(placed(head(28), {lender("a", 8)}, earlier)), "desk:28");
  EXPECT_EQ(layers_of(placed(head(20), {lender("a", 8)}, {{"desk", 99}})), "desk:20 a:8");
  EXPECT_EQ(layers_of(placed(head(20), {lender("a", 8)}, {{"desk", 2}, {"a", 3}})), "desk:20 a:8");
}

TEST(Placement, FillsAnUnmeasuredDeviceLastAndPredictsNothing) {
  Device blind = lender("a", 28);
  blind.speeds.clear();
  const Placement placement = placed(head(20), {blind});
  EXPECT_EQ(layers_of(placement), "desk:20 a:8");
  EXPECT_EQ(placement.tokens_per_s, 0);
}

TEST(Placement, CountsATypeThatWasNotMeasuredAsTheMedian) {
  EXPECT_DOUBLE_EQ(seconds_for({.read = {{99, 600}}}, {{1, 100}, {2, 200}, {3, 900}}), 3);
}

TEST(Placement, EqualDevicesShareTheReading) {
  const double alone = placed(head(28), {}).prompt_tokens_per_s;
  const Placement two = placed(head(24), {lender("a", 28)});
  EXPECT_EQ(layers_of(two), "desk:14 a:14");
  EXPECT_NEAR(two.prompt_tokens_per_s / alone, 1.65, 0.05);
  EXPECT_EQ(layers_of(placed(head(12), {lender("a", 12), lender("b", 12)})), "desk:10 a:9 b:9");
}

TEST(Placement, TenPagesAlsoWaitForAttention) {
  Device desk = head(28);
  desk.speeds[kAttention] = 40e9;
  const Placement without = placed(desk, {});
  EXPECT_NEAR(without.ten_pages_s, 10 * kPageTokens / without.prompt_tokens_per_s, 1e-6);
  ModelShape shape = model();
  for (ModelPart& layer : shape.layers) { layer.attention = 3072; }
  const auto with = std::get<Placement>(place(shape, kTokens, desk, {}, {}));
  EXPECT_NEAR(with.ten_pages_s - without.ten_pages_s, 28 * 3072 * 6000.0 * 3000 / 40e9, 1e-6);
}

Device with_card(Device device, std::uint64_t megabytes, double gigabytes = 200) {
  device.card = {.bytes = megabytes * kMB, .speeds = speed(gigabytes)};
  return device;
}

TEST(Placement, FillsTheCardThenTheHeadThenLenders) {
  EXPECT_EQ(layers_of(placed(with_card(head(10), 900), {lender("a", 28)})), "desk:28");
  const Placement placement = placed(with_card(head(4), 900), {lender("a", 28)});
  EXPECT_EQ(layers_of(placement), "desk:24 a:4");
  EXPECT_EQ(placement.card.layers, 20U);
  EXPECT_LE(placement.card.bytes, 900 * kMB);
  EXPECT_EQ(placed(with_card(head(4), 900, 1), {lender("a", 28)}).card.layers, 0U) << "too slow";
}

TEST(Placement, AnIntegratedGpuAddsNoMemory) {
  Device mac = head(10);
  mac.card = {.bytes = 9000 * kMB, .speeds = speed(100), .shares_memory = true};
  EXPECT_EQ(layers_of(placed(mac, {lender("a", 28)})), "desk:10 a:18");
}

TEST(Placement, AnIntegratedGpuNeedsASecondTableIfThatIsTheOutputLayer) {
  ModelShape tied = model();
  tied.has_tied_output = true;
  const auto growth = [&](bool shares_memory) {
    Device pc = with_card({"desk", 9000 * kMB, speed(5)}, 9000);
    pc.card->shares_memory = shares_memory;
    return place_alone(tied, kTokens, pc)->shares[0].bytes - placed(pc, {}).shares[0].bytes;
  };
  EXPECT_EQ(growth(true), 191 * kMB);
  EXPECT_EQ(growth(false), 0U);
}

TEST(Placement, ASmallCardTakesAllButTheExperts) {
  ModelShape experts = model();
  experts.share_of_experts = 0.06;
  experts.layers.assign(28, {250 * kMB, {{kQ4K, 25 * kMB}}, 1024, 240 * kMB});
  const Device pc = with_card({"desk", 9000 * kMB, speed(20)}, 800);
  const CardShare card = std::get<Placement>(place(experts, kTokens, pc, {})).card;
  EXPECT_EQ(card, (CardShare{28, 28, card.bytes}));
}

TEST(Placement, HoldsEveryLayerOnceWithinEachLimitWhateverTheOrder) {
  Rng rng(7);
  int splits = 0;
  for (int round = 0; round < 200; ++round) {
    ModelShape uneven = model();
    for (ModelPart& layer : uneven.layers) {
      layer.bytes += rng.below(20) * kMB;
      layer.cache_bytes = rng.below(2) * 2048;
    }
    std::vector<Device> devices{head(rng.below(20))};
    for (const char* name : {"a", "b", "c", "d"}) {
      devices.push_back(lender(name, rng.below(14), static_cast<double>(1 + rng.below(9))));
    }
    const auto result = place(uneven, kTokens, devices[0], {devices.begin() + 1, devices.end()});
    EXPECT_EQ(result, place(uneven, kTokens, devices[0], {devices.rbegin(), devices.rend() - 1}));
    const auto* const placement = std::get_if<Placement>(&result);
    if (placement == nullptr) { continue; }
    ++splits;
    std::size_t first = 0;
    for (const Share& share : placement->shares) {
      const std::uint64_t bytes = share.device == "desk"
                                      ? head_bytes(uneven, kTokens, share.layers)
                                      : lender_bytes(uneven, kTokens, first, share.layers);
      EXPECT_EQ(share.bytes, bytes);
      EXPECT_LE(bytes, std::ranges::find(devices, share.device, &Device::name)->bytes);
      first += share.layers;
    }
    EXPECT_EQ(first, uneven.layers.size());
  }
  EXPECT_GT(splits, 40);
}

}  // namespace
}  // namespace murmur::split
