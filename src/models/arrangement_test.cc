#include "models/arrangement.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "base/rng.h"
#include "models/advice.h"

namespace murmur::models {
namespace {

constexpr std::uint64_t kGB = 1'000'000'000;

/// A Linux device that multiplies `speed` GB of weights a second, with 1 GB in use.
Housemate housemate(std::string name, std::uint64_t free_gb, double speed) {
  const split::Speeds speeds{{split::kUsualType, speed * 1e9}};
  return {.device = {std::move(name), free_gb * kGB, speeds, 0.005},
          .memory_bytes = (free_gb + 1) * kGB,
          .lendable_bytes = (free_gb * kGB) - (kGB / 2)};
}

Arrangement recommended_for(const std::vector<Housemate>& all, std::string_view language = "en") {
  return Planner(all, catalogue()).recommend(language).value_or(Arrangement());
}

std::string roles_with(const std::vector<Housemate>& all, std::string_view model) {
  std::string text;
  const Arrangement plan = Planner(all, catalogue()).with(model, "en").value_or(Arrangement());
  for (const Part& part : plan.parts) {
    text += (text.empty() ? "" : "; ") + part.device + " " + part.model;
    for (const std::string& role : part.roles) { text += " " + role; }
  }
  return text;
}

bool keeps_floors(const Arrangement& it) {
  return it.is_modest && it.tokens_per_s >= kReadingTokensPerS && it.page_s <= 30;
}

TEST(Planner, TakesTheBestModelThatKeepsTheFloorsAndHalfOfTheMemory) {
  EXPECT_EQ(recommended_for({housemate("a", 31, 60)}).model, "qwen3.5-9b");
  EXPECT_EQ(recommended_for({housemate("a", 9, 60)}).model, "qwen3.5-4b");
  Housemate slow_reader = housemate("a", 31, 60);
  slow_reader.device.speeds[split::kPrefill + split::kUsualType] = 70e9;
  EXPECT_EQ(recommended_for({slow_reader}).model, "qwen3.5-4b");
}

TEST(Planner, TakesTheFastestInTheLanguageIfAllAreSlow) {
  EXPECT_EQ(recommended_for({housemate("a", 7, 0.2)}, "pl").model, "qwen3.5-0.8b");
  EXPECT_LT(rank_of(recommended_for({housemate("a", 7, 0.2)}).model), rank_of("qwen3.5-0.8b"));
  EXPECT_EQ(recommended_for({{.device = {"unmeasured", 8 * kGB}}}).model, "");
}

TEST(Planner, CountsTheCardAndTheProjector) {
  Housemate pc = housemate("pc", 7, 5);
  EXPECT_LT(rank_of(recommended_for({pc}).model), rank_of("qwen3.5-4b"));
  pc.device.card = {.bytes = 11 * kGB, .speeds = {{split::kUsualType, 300e9}}};
  EXPECT_EQ(recommended_for({pc}).model, "qwen3.5-9b");
  EXPECT_LT(rank_of(recommended_for({housemate("a", 3, 60)}).model), rank_of("qwen3.5-2b"));
}

TEST(Planner, CountsNoGuessesForAWriterThatTakesNone) {
  const auto roles = [](const Housemate& desk) {
    return roles_with({desk, housemate("lap", 5, 7)}, "granite-3.3-8b");
  };
  Housemate desk = housemate("desk", 15, 9);
  EXPECT_NE(roles(desk).find("guess"), std::string::npos);
  desk.refuses_guesses = true;
  EXPECT_EQ(roles(desk).find("guess"), std::string::npos);
  desk.refuses_guesses = false;
  desk.device.card = {.bytes = 11 * kGB, .speeds = {{split::kUsualType, 11e9}}};
  EXPECT_EQ(roles(desk).find("guess"), std::string::npos);
}

TEST(Planner, RolesCombineWhereMemoryAllows) {
  const auto with = [](std::uint64_t free_gb) {
    return roles_with({housemate("desk", 15, 9), housemate("lap", free_gb, 7)}, "granite-3.3-8b");
  };
  EXPECT_EQ(with(5), "desk granite-3.3-8b write; lap granite-3.3-2b guess take_over");
  EXPECT_EQ(with(23), "desk granite-3.3-8b write; lap granite-3.3-8b guess read take_over");
}

TEST(Planner, AnEarlierReleaseKeepsItsModelAndStillHelps) {
  Housemate old = housemate("old", 23, 20);
  old.keeps_model = true;
  old.model = "granite-3.3-2b";
  EXPECT_EQ(roles_with({housemate("desk", 15, 9), old}, "granite-3.3-8b"),
            "desk granite-3.3-8b write; old granite-3.3-2b guess take_over");
}

TEST(Planner, ThreeDevicesWithSevenGigabytesAreOfferedExpertsButMustAgreeToLend) {
  for (const double speed : {5, 10, 20, 40}) {
    const Planner planner(
        {housemate("a", 7, speed), housemate("b", 7, speed), housemate("c", 7, speed)},
        catalogue());
    const std::vector<Arrangement> offers = planner.offer("de");
    const auto experts = std::ranges::find(offers, "qwen3-30b-a3b", &Arrangement::model);
    ASSERT_NE(experts, offers.end()) << speed;
    EXPECT_TRUE(experts->is_split() && !experts->is_recommended);
    EXPECT_EQ(experts->parts[1].while_asleep, "");
  }
}

TEST(Planner, RecommendsASplitIfOwnersLendAndItIsFastEnough) {
  std::vector all{housemate("a", 7, 20), housemate("b", 7, 20), housemate("c", 7, 20)};
  for (Housemate& it : all) { it.lend_limit = 7 * kGB; }
  EXPECT_EQ(recommended_for(all).model, "qwen3-30b-a3b");
  for (Housemate& it : all) { it.device.round_trip_s = 0.2; }
  EXPECT_FALSE(recommended_for(all).is_split());
}

Housemate random_housemate(Rng& rng, std::string name) {
  Housemate it =
      housemate(std::move(name), 1 + rng.below(16), static_cast<double>(1 + rng.below(40)));
  it.disk_bytes = rng.below(30) * kGB;
  it.lend_limit = rng.below(2) * rng.below(12) * kGB;
  it.helps = rng.below(5) > 0;
  it.keeps_model = rng.below(5) == 0;
  if (rng.below(3) == 0) { it.lendable_bytes = 0; }
  if (rng.below(2) == 0) { it.model = catalogue()[rng.below(12)].name; }
  if (rng.below(6) == 0) { it.stored = {"embedder"}; }
  if (rng.below(8) == 0) {
    it.device.card = {.bytes = (1 + rng.below(8)) * kGB, .speeds = {{split::kUsualType, 200e9}}};
  }
  return it;
}

void expect_within_limits(const Arrangement& plan, const Housemate& member) {
  const Part& part = *std::ranges::find(plan.parts, member.device.name, &Part::device);
  std::uint64_t disk = 0;
  for (const std::string& file : part.files) { disk += find_known(file)->download_bytes(); }
  EXPECT_LE(disk, member.disk_bytes);
  EXPECT_LE(part.lent_bytes, member.lendable_bytes);
  if (member.lend_limit > 0 || plan.is_modest) { EXPECT_LE(part.lent_bytes, member.lend_limit); }
  EXPECT_TRUE(!member.keeps_model || (part.model == member.model && part.files.empty()));
  if (member.keeps_model || (plan.is_split() && &part == plan.parts.data())) { return; }
  std::uint64_t memory = part.lent_bytes;
  for (const KnownModel* it : {find_known(part.model), find_known(part.guesser)}) {
    if (it != nullptr) { memory += split::whole_bytes(estimate_shape(*it), member.tokens); }
  }
  EXPECT_LE(memory, member.device.bytes + member.device.card.value_or(split::Card()).bytes);
}

TEST(Planner, KeepsLimitsGainsByEachDeviceAndIgnoresTheirOrder) {
  Rng rng(11);
  for (int household = 0; household < 40; ++household) {
    SCOPED_TRACE(household);
    std::vector<Housemate> all;
    Arrangement before{.is_modest = false};
    for (const char* name : {"c", "a", "d", "b"}) {
      all.push_back(random_housemate(rng, name));
      const std::vector<Arrangement> offers = Planner(all, catalogue()).offer("en");
      EXPECT_EQ(offers, Planner({all.rbegin(), all.rend()}, catalogue()).offer("en"));
      EXPECT_LE(offers.size(), 3U);
      EXPECT_TRUE(before.model.empty() || !offers.empty());
      for (const Arrangement& plan : offers) {
        ASSERT_EQ(plan.parts.size(), all.size());
        for (const Housemate& member : all) { expect_within_limits(plan, member); }
        if (!plan.is_recommended) { continue; }
        EXPECT_GE(plan.is_modest, before.is_modest);
        EXPECT_TRUE(!keeps_floors(before) ||
                    (keeps_floors(plan) && rank_of(plan.model) >= rank_of(before.model)));
        before = plan;
      }
    }
  }
}

}  // namespace
}  // namespace murmur::models
