#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <sstream>

#include "lab/eval/ruler/ruler_summary.h"
#include "platform/files.h"

namespace murmur::eval {
namespace {

const RulerTask& ruler_task(std::string_view name) {
  return *std::ranges::find(ruler_tasks(), name, &RulerTask::name);
}

Result<std::size_t> quarter_of_bytes(const std::string& text) { return text.size() / 4; }

RulerSample sample_at(std::string_view task, std::uint32_t length, std::uint32_t sample = 0) {
  return *fitted_sample(ruler_task(task), {1, sample, length}, quarter_of_bytes);
}

std::size_t occurrences_in(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (std::size_t at = 0; (at = text.find(part, at)) != std::string::npos; ++at) { ++count; }
  return count;
}

TEST(Ruler, EveryTaskFillsItsLengthAndHidesItsAnswersInTheText) {
  for (const RulerTask& task : ruler_tasks()) {
    for (const std::uint32_t length : {1024U, 32000U}) {
      const RulerSample sample = sample_at(task.name, length);
      const std::size_t used = sample.prompt.size() / 4 + task.answer_tokens + kRulerTemplateTokens;
      EXPECT_LE(used, length) << task.name;
      EXPECT_GE(used, length - length / 100 - 50) << task.name;
      const std::size_t last_line = sample.prompt.rfind('\n');
      EXPECT_EQ(ruler_score(sample, sample.prompt.substr(0, last_line)), 1) << task.name;
      EXPECT_EQ(ruler_score(sample, sample.prompt.substr(last_line)), 0) << task.name;
    }
  }
}

TEST(Ruler, ASampleDependsOnlyOnItsDraw) {
  EXPECT_EQ(sample_at("qa_2", 2000).prompt, sample_at("qa_2", 2000).prompt);
  EXPECT_NE(sample_at("qa_2", 2000).answers, sample_at("qa_2", 2000, 1).answers);
}

TEST(Ruler, NoOtherNeedleHasTheAskedKey) {
  const std::string prompt = sample_at("niah_multikey_2", 128000).prompt;
  const std::size_t key = prompt.rfind(" of ");
  EXPECT_EQ(occurrences_in(prompt, prompt.substr(key, prompt.size() - key - 1) + " is"), 1);
}

TEST(Ruler, TheExpectedWordsAreTheMostFrequent) {
  for (const auto& [task, length] : {std::pair{"cwe", 512U}, {"cwe", 8000U}, {"fwe", 512U}}) {
    const RulerSample sample = sample_at(task, length);
    std::map<std::string, std::size_t> counts;
    std::istringstream words(sample.prompt);
    for (std::string word; words >> word;) { counts[word] += word.size() == 6 ? 1U : 0U; }
    std::size_t least = sample.prompt.size();
    for (const std::string& answer : sample.answers) {
      least = std::min(least, std::exchange(counts[answer], 0));
    }
    for (const auto& [word, count] : counts) { EXPECT_LT(count, least) << word; }
  }
}

TEST(Ruler, ALengthThatIsTooSmallIsRefused) {
  const auto sample = fitted_sample(ruler_task("cwe"), {1, 0, 256}, quarter_of_bytes);
  ASSERT_FALSE(sample);
  EXPECT_NE(sample.error().message.find("does not fit into 256"), std::string::npos);
}

TEST(Ruler, AScoreIsTheShareOfAnswersFoundInAnyCase) {
  EXPECT_EQ(ruler_score({"", {"ABCDE", "FGHIJ"}}, "abcde only"), 0.5);
  EXPECT_EQ(ruler_score({"", {"ABCDE", "FGHIJ"}, false}, "abcde only"), 1);
}

TEST(Ruler, TheUsersQuestionsTakeThePlaceOfGeneratedOnes) {
  const auto passages =
      parse_ruler_passages(R"({"context":"Owls hunt voles.","question":"Prey?","answer":"voles"})");
  ASSERT_TRUE(passages);
  const auto sample = fitted_sample(ruler_task("qa_1"), {1, 3, 900, *passages}, quarter_of_bytes);
  EXPECT_EQ(occurrences_in(sample->prompt, "Owls hunt voles."), 1);
  EXPECT_TRUE(sample->prompt.ends_with("\nPrey?"));
  EXPECT_FALSE(parse_ruler_passages(R"({"context":"a","question":"b","answers":[""]})"));
}

TEST(Ruler, TheEffectiveLengthIsTheLargestAboveTheThreshold) {
  RulerTrials trials;
  const auto add = [&](RulerTrial trial) { trials[trial.key] = trial; };
  add({.key = {"local", "vt", 1000, 0}, .score = 1, .seconds = 3});
  add({.key = {"local", "vt", 2000, 0}, .score = 0.86});
  add({.key = {"local", "vt", 4000, 0}, .score = 0.8});
  add({.key = {"local", "vt", 8000, 0}, .seconds = 1, .refused = true});
  const RulerSystem system =
      summarise_ruler({{"local"}, {&ruler_task("vt")}, {1000, 2000, 4000, 8000}, 1}, trials).at(0);
  EXPECT_EQ(system.effective_length, 2000U);
  EXPECT_EQ(system.rows.front().seconds, 3);
  EXPECT_EQ(system.rows.back().seconds, 0);
  EXPECT_EQ(system.rows.back().refused, 1);
}

TEST(RulerJournal, KeepsWholeTrialsOfItsOwnSubject) {
  const auto scratch = ScratchFolder::make();
  const std::string folder = scratch->path();
  const RulerKey good{"local", "vt", 1000, 0};
  const RulerKey failed{"local", "vt", 1000, 1};
  {
    auto journal = RulerJournal::open(folder, "seed 1");
    ASSERT_TRUE(journal->add({.key = good, .score = 0.2}));
    ASSERT_TRUE(journal->add({.key = failed, .error = "busy"}));
    EXPECT_FALSE(RulerJournal::open(folder, "seed 1"));
  }
  std::ofstream(folder + "/ruler.jsonl", std::ios::app) << R"({"system":"lo)";
  EXPECT_FALSE(RulerJournal::open(folder, "seed 2"));
  const auto journal = RulerJournal::open(folder, "seed 1");
  ASSERT_TRUE(journal);
  EXPECT_EQ(journal->trials().at(good).score, 0.2);
  EXPECT_TRUE(journal->has(good));
  EXPECT_FALSE(journal->has(failed));
}

}  // namespace
}  // namespace murmur::eval
