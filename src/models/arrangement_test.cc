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
  Housemate it{.device = {std::move(name), free_gb * kGB, speeds, 0.005},
               .memory_bytes = (free_gb + 1) * kGB,
               .lendable_bytes = (free_gb * kGB) - (kGB / 2)};
  for (const KnownModel& model : catalogue()) { it.catalogue.push_back(model.name); }
  return it;
}

Housemate with_card(Housemate it, std::uint64_t gb, double speed) {
  it.device.card = {.bytes = (gb - 1) * kGB, .speeds = {{split::kUsualType, speed * 1e9}}};
  return it;
}

Housemate mac(std::uint64_t gb, double speed) {
  Housemate it = with_card(housemate("mac", gb - 5, speed / 3), 3 * gb / 4, speed);
  it.device.card->shares_memory = true;
  it.memory_bytes = gb * kGB;
  return it;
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
  return it.excess == Excess::None && it.tokens_per_s >= kLargeTokensPerS && it.page_s <= 30;
}

TEST(Planner, TakesTheBestModelThatKeepsTheFloorsAndHalfOfTheMemory) {
  EXPECT_EQ(recommended_for({housemate("a", 23, 60)}).model, "qwen3.5-9b");
  EXPECT_EQ(recommended_for({housemate("a", 9, 60)}).model, "qwen3.5-4b");
  Housemate slow_reader = housemate("a", 23, 60);
  slow_reader.device.speeds[split::kPrefill + split::kUsualType] = 70e9;
  EXPECT_EQ(recommended_for({slow_reader}).model, "qwen3.5-4b");
}

TEST(Planner, EachHouseholdGetsAModelOfItsClassAndLearnsWhyNoBetterOne) {
  const Housemate laptop = housemate("laptop", 15, 30);
  const Housemate pi = housemate("pi", 7, 10);
  const Housemate card = with_card(housemate("pc", 31, 40), 24, 800);
  struct Row {
    std::vector<Housemate> members;
    std::string model;
    std::string reason;
  };
  for (const Row& row :
       std::vector<Row>{{{laptop}, "qwen3.5-4b", "qwen3.5-9b is better, but would write only"},
                        {{pi}, "gemma-4-e2b-it", "but would write only"},
                        {{with_card(housemate("pc", 15, 20), 12, 300)},
                         "gemma-4-26b-it",
                         "qwen3.8-27b is better"},
                        {{card}, "qwen3.8-27b", ""},
                        {{mac(32, 160)}, "qwen3.5-9b", "half of the memory of mac"},
                        {{mac(64, 320)}, "qwen3.8-27b", ""},
                        {{laptop, pi}, "qwen3.5-4b", "but would write only"},
                        {{card, pi}, "qwen3.8-27b", ""}}) {
    const Planner planner(row.members, catalogue());
    const Sentence reason = planner.why_not_better("en");
    EXPECT_EQ(recommended_for(row.members).model, row.model);
    EXPECT_TRUE(row.reason.empty() ? reason.empty() : reason.find(row.reason) != std::string::npos)
        << row.model << ": " << reason;
  }
  EXPECT_EQ(recommended_for({card, pi}).parts[1].model, "gemma-4-e2b-it");
}

TEST(Planner, ALargeModelFollowsASmallerFirstOneAndIsNotDownloadedUnasked) {
  Housemate pc = with_card(housemate("pc", 31, 40), 24, 800);
  const Arrangement plan = recommended_for({pc});
  EXPECT_EQ(plan.first_model, "qwen3.5-9b");
  EXPECT_EQ(plan.download_bytes - plan.first_download_bytes,
            find_known("qwen3.8-27b")->download_bytes());
  pc.stored = {"qwen3-4b"};
  EXPECT_EQ(recommended_for({pc}).first_model, "qwen3-4b");
  pc.model = "qwen3-4b";
  EXPECT_EQ(recommended_for({pc}).first_model, "");
  pc.download_max = kFirstDownloadBytesMax;
  EXPECT_EQ(recommended_for({pc}).model, "qwen3.5-9b");
  EXPECT_NE(Planner({pc}, catalogue()).why_not_better("en").find("unasked"), std::string::npos);
}

TEST(Planner, ADeviceThatNobodyAsksGetsNoLargeFileInAnyRole) {
  std::vector all{housemate("desk", 31, 20), housemate("new", 31, 60)};
  all[0].stored = {all[0].model = "qwen3.5-35b-a3b"};
  all[1].download_max = kFirstDownloadBytesMax;
  EXPECT_EQ(roles_with(all, all[0].model), "desk qwen3.5-35b-a3b write; new qwen3.5-9b take_over");
}

TEST(Planner, NeverPrefersASplitToAFasterWholeModel) {
  std::vector all{with_card(housemate("pc", 63, 40), 24, 800), housemate("pi", 7, 10)};
  all[0].lend_limit = 30 * kGB;
  for (const std::uint64_t download_max : {kFirstDownloadBytesMax, UINT64_MAX}) {
    for (Housemate& it : all) { it.download_max = download_max; }
    for (const Arrangement& offer : Planner(all, catalogue()).offer("en")) {
      EXPECT_EQ(offer.parts[0].device, "pc") << offer.model;
    }
  }
}

TEST(Planner, AnOwnersModelCountsAndStaysOnItsDevice) {
  std::vector all{housemate("desk", 127, 300), housemate("lap", 127, 300)};
  all[0].model = "stranger-70b";
  all[0].own_models = {figures_by_size("stranger-70b", 70'000'000'000)};
  const Arrangement plan = recommended_for(all);
  EXPECT_EQ(plan.model, "stranger-70b");
  EXPECT_EQ(plan.parts[0].device, "desk");
  EXPECT_NE(plan.parts[1].model, plan.model);
  all[0].own_models.clear();
  EXPECT_NE(Planner(all, catalogue()).why_not_better("en").find("cannot be compared"),
            std::string::npos);
}

TEST(Planner, GivesAMemberOnlyWhatItsCatalogueHasAndItsOwnerWants) {
  Housemate pc = with_card(housemate("pc", 63, 40), 32, 800);
  std::erase_if(pc.catalogue, [](const std::string& it) { return !it.starts_with("qwen3.5-"); });
  EXPECT_EQ(recommended_for({pc}).model, "qwen3.5-35b-a3b");
  pc.unwanted = {"qwen3.5-35b-a3b"};
  EXPECT_EQ(recommended_for({pc}).model, "qwen3.5-9b");
}

TEST(Planner, KnowsEveryLanguageOfTheHousehold) {
  const Housemate pi = housemate("pi", 7, 10);
  EXPECT_EQ(recommended_for({pi}, "de en").model, "qwen3.5-2b");
  EXPECT_NE(Planner({pi}, catalogue()).why_not_better("de en").find("language"), std::string::npos);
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
  EXPECT_LT(rank_of(recommended_for({housemate("a", 3, 60)}, "de").model), rank_of("qwen3.5-2b"));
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

TEST(Planner, ThreeDevicesWithSevenGigabytesAreOfferedASplitButMustAgreeToLend) {
  for (const double speed : {5, 10, 20, 40}) {
    const Planner planner(
        {housemate("a", 7, speed), housemate("b", 7, speed), housemate("c", 7, speed)},
        catalogue());
    const std::vector<Arrangement> offers = planner.offer("de");
    const auto split = std::ranges::find_if(offers, &Arrangement::is_split);
    ASSERT_NE(split, offers.end()) << speed;
    EXPECT_EQ(split->excess, Excess::Lender);
    EXPECT_FALSE(split->is_recommended);
    EXPECT_EQ(split->parts[1].while_asleep, "");
  }
}

TEST(Planner, RecommendsASplitIfOwnersLendAndItIsFastEnough) {
  std::vector all{housemate("a", 7, 20), housemate("b", 7, 20), housemate("c", 7, 20)};
  for (Housemate& it : all) { it.lend_limit = 7 * kGB; }
  EXPECT_EQ(recommended_for(all).model, "qwen3-30b-a3b");
  for (Housemate& it : all) { it.device.round_trip_s = 0.2; }
  EXPECT_FALSE(recommended_for(all).is_split());
}

TEST(Planner, ASplitKeepsItsPresentLenderAndAFreeDeviceGuesses) {
  std::vector all{housemate("a", 4, 20), housemate("b", 4, 20), housemate("c", 4, 20)};
  for (Housemate& it : all) { it.lend_limit = 4 * kGB; }
  all[0].model = "granite-3.3-8b";
  for (const std::size_t lender : {1U, 2U}) {
    std::vector now = all;
    now[lender].lends_to = "a";
    now[lender].lent_layers = 20;
    now[3 - lender].memory_bytes = 8 * kGB;
    const Arrangement plan = *Planner(now, catalogue()).with("granite-3.3-8b", "en");
    EXPECT_EQ(plan.parts[1].device, now[lender].device.name);
    EXPECT_EQ(plan.parts[2].roles.at(0), "guess");
  }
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
  if (member.lend_limit > 0 || plan.excess == Excess::None) {
    EXPECT_LE(part.lent_bytes, member.lend_limit);
  }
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
    Arrangement before{.excess = Excess::Lender};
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
        EXPECT_GE(plan.excess == Excess::None, before.excess == Excess::None);
        EXPECT_TRUE(!keeps_floors(before) || (plan.tokens_per_s >= kReadingTokensPerS &&
                                              rank_of(plan.model) >= rank_of(before.model)));
        before = plan;
      }
    }
  }
}

}  // namespace
}  // namespace murmur::models
