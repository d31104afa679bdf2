#include "lab/commands/eval/eval_options.h"

#include <gtest/gtest.h>

namespace murmur::study {
namespace {

std::string complaint_about(const cli::CommandLine& line) {
  const auto options = parse_eval(line);
  return options ? "accepted" : options.error().text;
}

TEST(EvalOptions, SeveralFilesCanBeReplayed) {
  const auto options = parse_eval({"--recorded", "a.jsonl", "b.jsonl", "--learn", "50"});
  ASSERT_TRUE(options.has_value()) << options.error().text;
  EXPECT_EQ(options->recordings, (std::vector<std::string>{"a.jsonl", "b.jsonl"}));
  EXPECT_EQ(options->learn, 50U);
  EXPECT_FALSE(options->writes_files);
}

TEST(EvalOptions, NamesTheFlagThatCannotApply) {
  const std::vector<std::pair<cli::CommandLine, std::string>> wrong{
      {{"--temperature", "0"}, "--temperature does not apply to --recorded"},
      {{"--dataset", "q.jsonl"}, "--dataset does not apply to --recorded"},
      {{"--record", "b.jsonl"}, "--record does not apply to --recorded"},
      {{"--model", "a.gguf"}, "--model does not apply to --recorded"},
      {{"--nodes", "3"}, "--nodes does not apply to --recorded"},
      {{"--plan", "auto,moa"}, "--plan: moa has a model write something new"},
      {{"--plan", "self-moa"}, "--plan: self-moa has a model write something new"},
      {{"--samples", "4"}, "--samples does not apply to --recorded"},
      {{"--plan", "select"}, "--plan: select has a model write something new"}};
  for (const auto& [flags, why] : wrong) {
    cli::CommandLine line{"--recorded", "a.jsonl"};
    line.insert(line.end(), flags.begin(), flags.end());
    EXPECT_NE(complaint_about(line).find(why), std::string::npos) << complaint_about(line);
  }
  const std::string text = complaint_about({"--dataset", "q.jsonl", "--learn", "10"});
  EXPECT_NE(text.find("--learn needs --recorded"), std::string::npos) << text;
}

TEST(EvalOptions, RefusesAFlagThatNoPlanTakes) {
  const std::vector<std::pair<cli::CommandLine, std::string>> cases{
      {{"--plan", "moa", "--samples", "4"}, "--samples has no effect"},
      {{"--plan", "self-moa", "--aggregator", "strongest"}, "--aggregator has no effect"},
      {{"--plan", "self-moa", "--sweep", "M=1,k=1"}, "--sweep: M and k have no effect"},
      {{"--plan", "self-moa", "--sweep", "M=0,k=0"}, "accepted"},
      {{"--plan", "self-moa,auto", "--sweep", "M=1,k=1", "--samples", "4"}, "accepted"}};
  for (const auto& [flags, why] : cases) {
    cli::CommandLine line{"--dataset", "q.jsonl"};
    line.insert(line.end(), flags.begin(), flags.end());
    EXPECT_NE(complaint_about(line).find(why), std::string::npos) << complaint_about(line);
  }
}

TEST(EvalOptions, EachModelHasANodeUnlessTheSweepNeedsMore) {
  const auto nodes_with = [](const cli::CommandLine& flags) {
    cli::CommandLine line{"--dataset", "q.jsonl", "--models", "a,b", "--out", "/nowhere"};
    line.insert(line.end(), flags.begin(), flags.end());
    const auto options = parse_eval(line);
    return options ? options->nodes : 0;
  };
  EXPECT_EQ(nodes_with({}), 2U);
  EXPECT_EQ(nodes_with({"--sweep", "M=2,k=1"}), 2U);
  EXPECT_EQ(nodes_with({"--sweep", "M=1,k=2"}), 4U);
  EXPECT_EQ(nodes_with({"--sweep", "M=1,k=3"}), 4U);
  EXPECT_EQ(nodes_with({"--sweep", "M=1,k=3", "--nodes", "2"}), 0U);
}

}  // namespace
}  // namespace murmur::study
