#include "lab/eval/journal.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <filesystem>
#include <fstream>
#include <vector>

namespace murmur::eval {
namespace {

const char* const kSubject =
    R"({"version":"1","seed":1,"temperature":0.7,"models":[{"model":"a"}]})";

class JournalTest : public testing::Test {
 protected:
  JournalTest() { std::filesystem::create_directories(folder_); }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  static Trial trial(const std::string& question) {
    Trial trial;
    trial.key = {{moa::Strategy::kMoa, 1, 3}, 2, 0, question};
    trial.answer = "\"4\u00e4\"\n";
    trial.path = "vote";
    trial.latency_s = 0.25;
    trial.tokens = 7;
    trial.missing_proposals = 2;
    return trial;
  }

  std::string folder_ = testing::TempDir() + "murmur_journal";
  std::string trials_ = folder_ + "/trials.jsonl";
};

TEST_F(JournalTest, ReturnsTheTrialsThatWereAdded) {
  ASSERT_TRUE(Journal::open(folder_, kSubject)->add(trial("a"), {}));
  const auto journal = Journal::open(folder_, kSubject);
  ASSERT_TRUE(journal.has_value()) << journal.error().message;
  ASSERT_TRUE(journal->has(trial("a").key));
  const Trial& kept = journal->trials().at(trial("a").key);
  EXPECT_EQ(kept.answer, "\"4\u00e4\"\n");
  EXPECT_EQ(kept.path, "vote");
  EXPECT_EQ(kept.latency_s, 0.25);
  EXPECT_EQ(kept.tokens, 7U);
  EXPECT_EQ(kept.missing_proposals, 2U);
  EXPECT_FALSE(journal->has(trial("b").key));
}

TEST_F(JournalTest, EveryLineIsATrialThatIsJudged) {
  {
    auto journal = Journal::open(folder_, kSubject);
    Trial failed = trial("b");
    failed.error = "the queue is full";
    const Question judged{.id = "a", .skill = "sums", .prompt = "2 + 2?", .answer = "4"};
    ASSERT_TRUE(journal->add({.key = trial("a").key, .answer = "It is 4."}, judged));
    ASSERT_TRUE(journal->add(std::move(failed), judged));
    ASSERT_TRUE(journal->add(trial("c"), {.id = "c", .prompt = "Why?"}));
  }
  std::ifstream file(trials_);
  std::vector<boost::json::value> lines;
  for (std::string line; std::getline(file, line);) { lines.push_back(boost::json::parse(line)); }
  ASSERT_EQ(lines.size(), 3U);
  EXPECT_EQ(lines[0].at("node"), "node-3");
  EXPECT_EQ(lines[0].at("skill"), "sums");
  EXPECT_EQ(lines[0].at("expected"), "4");
  EXPECT_EQ(lines[0].at("read_as"), "4");
  EXPECT_EQ(lines[0].at("right"), true);
  EXPECT_EQ(lines[1].at("right"), false);
  EXPECT_TRUE(lines[2].at("expected").is_null());
  EXPECT_TRUE(lines[2].at("right").is_null());
}

TEST_F(JournalTest, ContinuesAfterAnIncompleteLine) {
  ASSERT_TRUE(Journal::open(folder_, kSubject)->add(trial("a"), {}));
  std::ofstream(trials_, std::ios::app) << "{\"plan\":\"auto\",\"lay";
  {
    auto journal = Journal::open(folder_, kSubject);
    ASSERT_TRUE(journal.has_value()) << journal.error().message;
    ASSERT_TRUE(journal->add(trial("b"), {}));
  }
  EXPECT_EQ(Journal::open(folder_, kSubject)->trials().size(), 2U);
}

TEST_F(JournalTest, SaysHowAnotherEvaluationDiffers) {
  ASSERT_TRUE(Journal::open(folder_, kSubject)->add(trial("a"), {}));
  const auto other = Journal::open(
      folder_, R"({"version":"1","seed":2,"temperature":0.5,"models":[{"model":"a"}]})");
  ASSERT_FALSE(other.has_value());
  EXPECT_EQ(other.error().message,
            folder_ +
                " belongs to a different evaluation: it has seed 1, you asked for seed 2; "
                "it has temperature 0.7, you asked for temperature 0.5; "
                "choose another folder, or delete it");
  const auto retrained =
      Journal::open(folder_, R"({"models":[{"model":"a","hash":"1f"},{"model":"b"}]})");
  ASSERT_FALSE(retrained.has_value());
  EXPECT_NE(retrained.error().message.find("it has models a, you asked for models a 1f, b;"),
            std::string::npos);
}

TEST_F(JournalTest, OpensTheTrialsOfAnotherVersion) {
  ASSERT_TRUE(Journal::open(folder_, R"({"version":"1","seed":1})")->add(trial("a"), {}));
  const auto journal = Journal::open(folder_, R"({"version":"2","format":3,"seed":1})");
  ASSERT_TRUE(journal.has_value()) << journal.error().message;
  EXPECT_TRUE(journal->has(trial("a").key));
}

TEST_F(JournalTest, ReusesAFolderWithoutTrials) {
  ASSERT_TRUE(Journal::open(folder_, kSubject));
  ASSERT_TRUE(Journal::open(folder_, R"({"seed":2})")->add(trial("a"), {}));
  EXPECT_TRUE(Journal::open(folder_, R"({"seed":2})"));
}

TEST_F(JournalTest, LeavesFilesOfOthersUnchanged) {
  std::ofstream(trials_) << "murmur eval of 0.1.0: dataset 1";
  const auto journal = Journal::open(folder_, kSubject);
  ASSERT_FALSE(journal.has_value());
  EXPECT_NE(journal.error().message.find("has no valid evaluation.json"), std::string::npos);
  EXPECT_EQ(std::filesystem::file_size(trials_), 31U);
}

TEST_F(JournalTest, IsWrittenByOneEvaluationAtATime) {
  const auto first = Journal::open(folder_, kSubject);
  const auto second = Journal::open(folder_, kSubject);
  ASSERT_FALSE(second.has_value());
  EXPECT_NE(second.error().message.find("in use by another"), std::string::npos);
}

TEST_F(JournalTest, NamesAnInvalidLine) {
  ASSERT_TRUE(Journal::open(folder_, kSubject)->add(trial("a"), {}));
  std::ofstream(trials_, std::ios::app) << "{}\n";
  const auto journal = Journal::open(folder_, kSubject);
  ASSERT_FALSE(journal.has_value());
  EXPECT_NE(journal.error().message.find("line 2"), std::string::npos);
}

TEST_F(JournalTest, ReportsAFailedWrite) {
  EXPECT_FALSE(Journal::open("/nowhere", kSubject).has_value());
}

}  // namespace
}  // namespace murmur::eval
