#include "models/catalogue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "models/advice.h"
#include "models/names.h"

namespace murmur::models {
namespace {

TEST(Catalogue, IsSortedBySize) {
  const auto all = catalogue();
  ASSERT_GE(all.size(), 5U);
  EXPECT_TRUE(std::is_sorted(all.begin(), all.end(), [](const auto& a, const auto& b) {
    return a.file_bytes < b.file_bytes;
  }));
}

TEST(Catalogue, GivesTheRepositoryOfEachModel) {
  for (const KnownModel& model : catalogue()) {
    EXPECT_TRUE(is_model_name(model.name)) << model.name;
    EXPECT_EQ(std::count(model.repo.begin(), model.repo.end(), '/'), 1) << model.name;
    EXPECT_EQ(quant_of(model.quant), model.quant) << model.name;
    EXPECT_EQ(find_known(model.name), &model);
  }
}

TEST(Catalogue, OrdersTheModelsByQualityWithoutTies) {
  std::set<std::uint32_t> seen;
  for (const KnownModel& model : catalogue()) {
    EXPECT_TRUE(seen.insert(model.quality).second) << model.name;
  }
}

TEST(Catalogue, HasModelsOfTheEnginesNewArchitectures) {
  for (const char* const name : {"qwen3.5-2b", "gemma-4-e2b-it", "lfm2.5-1.2b-instruct"}) {
    EXPECT_NE(find_known(name), nullptr) << name;
  }
}

TEST(Catalogue, KeepsTheNamesThatAReleaseListed) {
  for (const char* const name :
       {"qwen2.5-0.5b-instruct", "qwen3-0.6b", "gemma-3-1b-it", "llama-3.2-1b-instruct",
        "smollm2-1.7b-instruct", "qwen2.5-1.5b-instruct", "qwen3-1.7b", "llama-3.2-3b-instruct",
        "qwen2.5-3b-instruct", "qwen3-4b"}) {
    EXPECT_NE(find_known(name), nullptr) << name;
  }
}

KnownModel owners(const std::string& text, const std::string& name) {
  const auto all = read_catalogue(text);
  EXPECT_TRUE(all) << all.error().message;
  return all ? *std::ranges::find(*all, name, &KnownModel::name) : KnownModel();
}

TEST(OwnersCatalogue, AModelNeedsOnlyItsRepositoryAndSize) {
  const KnownModel it = owners("[model.Mine]\nrepo = 'me/mine'\nmegabytes = 4_700", "mine");
  EXPECT_TRUE(it.is_owners);
  EXPECT_GT(it.quality, rank_of("qwen3.5-4b"));
  EXPECT_LT(it.quality, rank_of("qwen3.5-9b"));
  const auto memory = split::whole_bytes(estimate_shape(it), 4096);
  EXPECT_NEAR(static_cast<double>(memory), 5.4e9, 0.4e9);
}

TEST(OwnersCatalogue, ChangesOnlyTheKeysThatItNames) {
  const KnownModel it = owners("[model.\"qwen3-4b\"]\nrepo = 'mirror/qwen'", "qwen3-4b");
  EXPECT_EQ(it.repo, "mirror/qwen");
  EXPECT_EQ(it.quality, rank_of("qwen3-4b"));
  EXPECT_EQ(it.dimensions.cache_bytes, find_known("qwen3-4b")->dimensions.cache_bytes);
  EXPECT_FALSE(it.is_owners);
}

TEST(OwnersCatalogue, AFaultIsNamedWithItsLine) {
  const std::string head = "[model.a]\nrepo = 'me/a'\nmegabytes = 9\n";
  for (const auto& [text, fault] : std::vector<std::pair<std::string, std::string>>{
           {head + "qualty = 3", "line 4: there is no key qualty"},
           {head + "layers = 9999", "line 4: layers must be a whole number from 1 to 512"},
           {head + "family = 'none'", "line 4: family must be one of"},
           {head + "guesser = 'none'", "the guesser of a is not in the catalogue"},
           {head + "repo = 'x'", "line 4: "},
           {"[model.a]\nrepo = '../a'", "line 2: repo must be"},
           {"[model.qwen9.5-4b]\nmegabytes = 1", "line 1: a name with a dot needs quotes"},
           {"[model.a]\nrepo = 'me/a'", "a needs repo and megabytes"},
           {"[models.a]", "line 1: a table must be"}}) {
    const auto all = read_catalogue(text);
    ASSERT_FALSE(all) << text;
    EXPECT_TRUE(all.error().message.starts_with(fault)) << all.error().message;
  }
}

TEST(Catalogue, FindsNoUnknownModel) { EXPECT_EQ(find_known("gpt-5"), nullptr); }

}  // namespace
}  // namespace murmur::models
