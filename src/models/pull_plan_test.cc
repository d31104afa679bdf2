#include "models/pull_plan.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace murmur::models {
namespace {

namespace fs = std::filesystem;

const Hub kHub{"https://hub.example", ""};
const std::string kHash(64, 'a');

PullPlan plan_of(std::vector<HubFile> files, const std::string& name = "") {
  return plan_pull(kHub, "o/r", "c0ffee", {"My model-Q8_0", "Q8_0", std::move(files)}, name);
}

PullPlan plan_of_url(const char* url) { return plan_pull(kHub, FileReference{url}, ""); }

class PullPlanTest : public testing::Test {
 protected:
  PullPlanTest() { fs::create_directories(folder_); }
  ~PullPlanTest() override { fs::remove_all(folder_); }
  void put(PullPlan plan) {
    for (const PlannedFile& file : plan.files) {
      std::ofstream(folder_ / file.name) << "GGUF";
      plan.manifest.files.push_back({file.name, 4, kHash});
    }
    ASSERT_TRUE(store_.keep(plan.manifest));
  }
  fs::path folder_ = fs::path(testing::TempDir()) / "murmur_pull_plan";
  Store store_{folder_.string()};
};

TEST_F(PullPlanTest, RequestsTheCommitThatWasListed) {
  const PullPlan plan = plan_of({{"x/My model-Q8_0.gguf", 4, kHash}});
  EXPECT_EQ(plan.manifest.name, "My_model-Q8_0");
  ASSERT_EQ(plan.files.size(), 1U);
  EXPECT_EQ(plan.files[0].url, "https://hub.example/o/r/resolve/c0ffee/x/My%20model-Q8_0.gguf");
  EXPECT_EQ(plan.files[0].name, "My_model-Q8_0.gguf");
  EXPECT_EQ(plan.bytes(), 4U);
}

TEST_F(PullPlanTest, NamesSplitFilesAsTheEngineExpects) {
  const PullPlan plan =
      plan_of({{"a-00001-of-00002.gguf", 4, kHash}, {"a-00002-of-00002.gguf", 5, ""}}, "mine");
  EXPECT_EQ(plan.files[1].name, "mine-00002-of-00002.gguf");
  EXPECT_EQ(plan.bytes(), 9U);
}

TEST_F(PullPlanTest, ForOneSplitFilePlansAll) {
  const PullPlan plan = plan_of_url("https://h/a/m-00002-of-00003.gguf?x=1");
  ASSERT_EQ(plan.files.size(), 3U);
  EXPECT_EQ(plan.files[2].url, "https://h/a/m-00003-of-00003.gguf?x=1");
  EXPECT_EQ(plan.manifest.url, "https://h/a/m-00002-of-00003.gguf");
  EXPECT_EQ(plan.bytes(), std::nullopt);
}

TEST_F(PullPlanTest, RecognisesStoredFiles) {
  const PullPlan plan = plan_of({{"m.gguf", 4, kHash}});
  EXPECT_FALSE(is_there(store_, plan));
  put(plan);
  EXPECT_TRUE(is_there(store_, plan));
  EXPECT_FALSE(is_there(store_, plan_of({{"m.gguf", 4, std::string(64, 'b')}}))) << "a newer one";
  EXPECT_FALSE(conflict(store_, plan_of({{"m.gguf", 4, std::string(64, 'b')}})));
  std::ofstream(folder_ / plan.files[0].name) << "damaged";
  EXPECT_FALSE(is_there(store_, plan));
}

TEST_F(PullPlanTest, NeverReplacesAnotherModel) {
  put(plan_of_url("https://h/m.gguf"));
  EXPECT_FALSE(conflict(store_, plan_of_url("https://h/m.gguf")));
  const auto other = conflict(store_, plan_of_url("https://other/M.gguf"));
  ASSERT_TRUE(other);
  EXPECT_NE(other->message.find("from https://h/m.gguf"), std::string::npos);
  std::ofstream(folder_ / "n.gguf") << "GGUF";
  EXPECT_TRUE(conflict(store_, plan_of_url("https://h/n.gguf")));
}

std::string sibling(const std::string& path, std::uint64_t bytes = 10) {
  return R"({"rfilename":")" + path + R"(","size":)" + std::to_string(bytes) +
         R"(,"blobId":"1","lfs":{"sha256":")" + std::string(64, 'a') + R"(","size":)" +
         std::to_string(bytes) + R"(,"pointerSize":135}})";
}

Result<Listing> listing_of(const std::vector<std::string>& siblings) {
  std::string all;
  for (const std::string& each : siblings) { all += (all.empty() ? "" : ",") + each; }
  return parse_listing(R"({"id":"o/r","sha":"0123abcd","gated":false,"siblings":[)" + all + "]}");
}

std::string chosen(const std::vector<std::string>& siblings, const std::string& quant) {
  const auto model = choose(listing_of(siblings).value(), "o/r", quant);
  return model ? model->stem : model.error().message.text();
}

TEST(Listing, HasModelsWithSizesAndHashes) {
  const auto listing = listing_of({R"({"rfilename":"README.md"})", sibling("m-q4_k_m.gguf", 7)});
  ASSERT_TRUE(listing);
  EXPECT_EQ(listing->revision, "0123abcd");
  ASSERT_EQ(listing->models.size(), 1U);
  EXPECT_EQ(listing->models[0].quant, "Q4_K_M");
  EXPECT_EQ(listing->models[0].files[0].bytes, 7U);
  EXPECT_EQ(listing->models[0].files[0].sha256, std::string(64, 'a'));
}

TEST(Listing, GroupsSplitFiles) {
  const auto listing = listing_of({sibling("Q8_0/m-Q8_0-00002-of-00002.gguf", 5),
                                   sibling("Q8_0/m-Q8_0-00001-of-00002.gguf", 6),
                                   sibling("n-Q8_0-00001-of-00002.gguf")});
  ASSERT_EQ(listing->models.size(), 1U) << "the other one is not whole";
  EXPECT_EQ(listing->models[0].stem, "m-Q8_0");
  EXPECT_EQ(listing->models[0].files[0].path, "Q8_0/m-Q8_0-00001-of-00002.gguf");
  EXPECT_EQ(listing->models[0].bytes(), 11U);
}

TEST(Choice, NeverReturnsAnAccessoryForTheModel) {
  const std::vector<std::string> all{
      sibling("seeing-1b-mmproj.gguf", 1), sibling("m.imatrix.gguf", 1),
      sibling("style-LoRA-Q4_K_M.gguf", 2), sibling("x.bin"), sibling("seeing-1b.gguf", 30)};
  EXPECT_EQ(chosen(all, ""), "seeing-1b");
  EXPECT_EQ(chosen(all, "Q4_K_M"), "o/r has no Q4_K_M; it has seeing-1b");
  EXPECT_EQ(chosen(all, "seeing-1b-mmproj"), "seeing-1b-mmproj") << "its owner asked for it";
  EXPECT_NE(chosen({sibling("mmproj-m-f16.gguf")}, "").find("has no GGUF model"),
            std::string::npos);
}

TEST(Choice, NeverReturnsADrafterForTheModel) {
  EXPECT_EQ(chosen({sibling("MTP/m-Q8_0-MTP.gguf", 1), sibling("mtp-m-Q8_0.gguf", 1),
                    sibling("eagle3-m-Q8_0.gguf", 1), sibling("m-Q8_0.gguf", 30)},
                   "Q8_0"),
            "m-Q8_0");
  EXPECT_EQ(chosen({sibling("mtp-m-Q8_0.gguf", 1), sibling("m-MTP-UD-Q4_K_XL.gguf", 30)}, ""),
            "m-MTP-UD-Q4_K_XL");
}

TEST(Choice, KnowsDraftersByPrefixFolderOrName) {
  for (const char* const drafter :
       {"dspark-m-Q8_0.gguf", "DSpark/m-Q8_0.gguf", "dflash/m-Q8_0.gguf", "m-DFlash-Q8_0.gguf",
        "m-eagle3-Q4_K_M.gguf", "m-dspark-Q8_0.gguf"}) {
    EXPECT_EQ(chosen({sibling(drafter, 1), sibling("m-UD-Q3_K_XL.gguf", 30)}, ""), "m-UD-Q3_K_XL")
        << drafter;
  }
}

TEST(Choice, ADynamicQuantStandsInForThePlainOne) {
  const std::vector<std::string> all{sibling("m-UD-IQ1_S.gguf", 10),
                                     sibling("m-UD-Q4_K_M.gguf", 40),
                                     sibling("m-UD-Q4_K_XL.gguf", 45), sibling("m-Q8_0.gguf", 80)};
  EXPECT_EQ(chosen(all, ""), "m-UD-Q4_K_M");
  EXPECT_EQ(chosen(all, "q4_k_xl"), "m-UD-Q4_K_XL");
  EXPECT_EQ(chosen(all, "UD-Q4_K_XL"), "m-UD-Q4_K_XL");
  EXPECT_NE(chosen(all, "UD-Q8_0").find("has no UD-Q8_0"), std::string::npos);
}

TEST(Choice, APlainQuantComesBeforeTheDynamicOne) {
  const std::vector<std::string> all{sibling("m-UD-Q4_K_M.gguf", 39), sibling("m-Q4_K_M.gguf", 40)};
  EXPECT_EQ(chosen(all, ""), "m-Q4_K_M");
  EXPECT_EQ(chosen(all, "Q4_K_M"), "m-Q4_K_M");
}

TEST(Choice, WithoutAUsualQuantIsTheSmallestWithFourBits) {
  for (const std::string good : {"m-UD-Q4_K_XL", "m-IQ4_XS", "m-MXFP4_MOE", "m-UD-Q5_K_XL"}) {
    EXPECT_EQ(chosen({sibling("m-UD-IQ1_S.gguf", 10), sibling("m-Q3_K_M.gguf", 30),
                      sibling(good + ".gguf", 45), sibling("m-UD-Q8_K_XL.gguf", 90)},
                     ""),
              good);
  }
}

TEST(Choice, AModelMayBeNamedAfterAMergedAdapter) {
  EXPECT_EQ(chosen({sibling("m-lora-merged-Q8_0.gguf")}, ""), "m-lora-merged-Q8_0");
}

TEST(Listing, RefusesUnsafePaths) {
  for (const char* const bad :
       {"../../.ssh/x.gguf", "/etc/x.gguf", "a\\u0000b.gguf", "a//x.gguf"}) {
    EXPECT_FALSE(listing_of({sibling(bad)})) << bad;
  }
}

TEST(Listing, RefusesInvalidAnswers) {
  for (const char* const bad : {"", "[]", "<html>", R"({"siblings":5})",
                                R"({"siblings":[{"rfilename":"x.gguf","size":-1}]})"}) {
    EXPECT_FALSE(parse_listing(bad)) << bad;
  }
}

TEST(Choice, IsByQuantOrByName) {
  const std::vector<std::string> all{sibling("m-Q8_0.gguf", 80), sibling("m-Q4_K_M.gguf", 40)};
  EXPECT_EQ(chosen(all, "q8_0"), "m-Q8_0");
  EXPECT_EQ(chosen(all, "m-Q8_0.gguf"), "m-Q8_0");
  EXPECT_EQ(chosen(all, ""), "m-Q4_K_M");
  EXPECT_EQ(chosen(all, "Q2_K"), "o/r has no Q2_K; it has Q4_K_M, Q8_0");
}

TEST(Choice, WithoutANameIsWhatSuitsMost) {
  EXPECT_EQ(chosen({sibling("m-Q2_K.gguf", 20), sibling("m-Q8_0.gguf", 80)}, ""), "m-Q8_0");
  EXPECT_EQ(chosen({sibling("m-IQ1_S.gguf", 20), sibling("m-BF16.gguf", 80)}, ""), "m-IQ1_S");
}

TEST(Choice, SeveralAlikeNeedAName) {
  const std::vector<std::string> all{sibling("a-Q8_0.gguf"), sibling("b-Q8_0.gguf")};
  EXPECT_EQ(chosen(all, "Q8_0"), "o/r has several Q8_0; choose one: a-Q8_0, b-Q8_0");
  EXPECT_EQ(chosen(all, "b-q8_0"), "b-Q8_0");
}

TEST(Choice, OfNothingSaysSo) {
  EXPECT_NE(chosen({}, "Q8_0").find("has no GGUF model"), std::string::npos);
}

}  // namespace
}  // namespace murmur::models
