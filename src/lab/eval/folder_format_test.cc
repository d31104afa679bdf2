#include "lab/eval/folder_format.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <boost/json/parse.hpp>
#include <filesystem>
#include <fstream>

#include "lab/eval/journal.h"
#include "platform/files.h"

namespace murmur::eval {
namespace {

constexpr const char* kFormat1Subject =
    "murmur eval of 0.1.0: dataset 18446744073709551615, seed 1, temperature 0.123457, "
    "max tokens 256, models my quiz.json:a79ac36052d2aee7 b:q8.gguf:0123456789abcdef\n";
constexpr const char* kFormat1Trial =
    R"({"plan":"moa","layers":1,"fan_out":1,"node":1,"repeat":0,"question":"q","answer":"Oslo",)"
    R"("path":"synthesis","error":"","latency_s":2.5E-1,"queue_wait_s":0E0,"tokens":3,"bytes":9})"
    "\n";

std::string subject_with_seed(int seed) {
  return R"({"version":"9","format":3,"dataset_hash":"18446744073709551615","seed":)" +
         std::to_string(seed) +
         R"(,"temperature":0.1234567,"max_tokens":256,"models":[)"
         R"({"model":"my quiz","hash":"a79ac36052d2aee7"},)"
         R"({"model":"b:q8","hash":"0123456789abcdef"}]})";
}

class Format1 : public testing::Test {
 protected:
  Format1() {
    std::filesystem::create_directories(folder_);
    write(written());
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  static std::string written() { return std::string(kFormat1Subject) + kFormat1Trial; }
  static TrialKey key() { return {{moa::Strategy::kMoa, 1, 1}, 1, 0, "q"}; }
  [[nodiscard]] const std::string& folder() const { return folder_; }
  void write(const std::string& text) const { std::ofstream(folder_ + "/trials.jsonl") << text; }
  [[nodiscard]] std::string content(const std::string& name) const {
    return *read_file(folder_ + "/" + name, 10'000);
  }

 private:
  std::string folder_ = testing::TempDir() + "murmur_format1_" + std::to_string(::getpid());
};

TEST_F(Format1, OpensWholeAndStaysUnchanged) {
  const auto journal = Journal::open(folder(), subject_with_seed(1));
  ASSERT_TRUE(journal.has_value()) << journal.error().message;
  ASSERT_TRUE(journal->has(key()));
  EXPECT_EQ(journal->trials().at(key()).answer, "Oslo");
  EXPECT_EQ(journal->trials().at(key()).latency_s, 0.25);
  EXPECT_EQ(content("trials.jsonl"), written());
  EXPECT_EQ(stored_evaluation(folder())->format, FolderFormat::SubjectInTrials);
  EXPECT_EQ(stored_evaluation(folder())->nodes, 2U);
}

TEST_F(Format1, SaysHowAnotherEvaluationDiffers) {
  const auto journal = Journal::open(folder(), subject_with_seed(2));
  ASSERT_FALSE(journal.has_value());
  EXPECT_NE(journal.error().message.find(": it has seed 1, you asked for seed 2; choose"),
            std::string::npos)
      << journal.error().message;
  EXPECT_EQ(content("trials.jsonl"), written());
}

TEST_F(Format1, IsMigratedBeforeATrialIsAdded) {
  write(written() + R"({"plan":"mo)");
  {
    auto journal = Journal::open(folder(), subject_with_seed(1));
    ASSERT_TRUE(journal->migrate({{.id = "q", .prompt = "Capital?", .answer = "Oslo"}}));
    EXPECT_FALSE(Journal::open(folder(), subject_with_seed(1))) << "the new file is locked too";
    const boost::json::value line = boost::json::parse(content("trials.jsonl"));
    EXPECT_EQ(line.at("node"), "node-2");
    EXPECT_EQ(line.at("right"), true);
    ASSERT_TRUE(journal->add({.key = {.question = "r"}}, {}));
  }
  const auto journal = Journal::open(folder(), subject_with_seed(1));
  ASSERT_TRUE(journal.has_value()) << journal.error().message;
  EXPECT_EQ(journal->trials().size(), 2U);
  EXPECT_EQ(journal->trials().at(key()).bytes, 9U);
  EXPECT_EQ(content("trials.format1.jsonl"), written());
  EXPECT_EQ(stored_evaluation(folder())->format, FolderFormat::ExactKeys);
  EXPECT_EQ(stored_evaluation(folder())->version, "0.1.0");
}

TEST_F(Format1, StaysWholeIfTheMigrationFails) {
  std::filesystem::create_directory(folder() + "/trials.jsonl.new");
  EXPECT_FALSE(Journal::open(folder(), subject_with_seed(1))->migrate({}));
  EXPECT_EQ(content("trials.jsonl"), written());
  EXPECT_TRUE(Journal::open(folder(), subject_with_seed(1))->has(key()));
}

TEST_F(Format1, IsReusedIfItHasNoTrial) {
  write(kFormat1Subject);
  EXPECT_FALSE(stored_evaluation(folder()));
  ASSERT_TRUE(Journal::open(folder(), subject_with_seed(2))->add({.key = key()}, {}));
  EXPECT_EQ(stored_evaluation(folder())->format, FolderFormat::Current);
}

TEST_F(Format1, NamesAnInvalidLine) {
  write(written() + "{}\n");
  const auto journal = Journal::open(folder(), subject_with_seed(1));
  ASSERT_FALSE(journal.has_value());
  EXPECT_NE(journal.error().message.find("line 3 is not a trial"), std::string::npos);
}

}  // namespace
}  // namespace murmur::eval
