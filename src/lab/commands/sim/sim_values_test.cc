#include "lab/commands/sim/sim_values.h"

#include <gtest/gtest.h>

#include <fstream>

#include "base/rng.h"
#include "cli/options/options.h"
#include "lab/commands/sim/sim_options.h"
#include "lab/commands/sim/sim_run.h"

namespace murmur::study {
namespace {

std::string lengths_file(const std::string& name, const std::string& text) {
  const std::string path = testing::TempDir() + name;
  std::ofstream(path) << text;
  return path;
}

// Prompts of 4 and 9 bytes, answers of 12 and 1.
const char* const kLengths =
    "{\"prompt\": \"why?\", \"answer\": \"because #### x\"}\n"
    "\n"
    "{\"instruction\": \"count now\", \"output\": \"1\"}\n";

TEST(SimLengths, ADatasetsTextsHaveATokenForEveryFourBytes) {
  const std::string form = "dataset:" + lengths_file("lengths.jsonl", kLengths);
  const auto prompts = read_lengths(form, DatasetText::Prompt);
  ASSERT_TRUE(prompts.has_value()) << prompts.error().message;
  EXPECT_DOUBLE_EQ(prompts->mean(), (1 + 3) / 2.0);
  const auto answers = read_lengths(form, DatasetText::Answer);
  ASSERT_TRUE(answers.has_value()) << answers.error().message;
  // The whole answer, not only the part that is judged.
  EXPECT_DOUBLE_EQ(answers->mean(), (4 + 1) / 2.0);
  Rng rng(1);
  for (int i = 0; i < 100; ++i) {
    const double drawn = answers->draw(rng);
    EXPECT_TRUE(drawn == 4 || drawn == 1) << drawn;
  }
}

TEST(SimLengths, OfADatasetDetermineTheWorkOfEngines) {
  const std::string path =
      lengths_file("one.jsonl", "{\"prompt\": \"" + std::string(400, 'p') + "\", \"output\": \"" +
                                    std::string(200, 'a') + "\"}\n");
  const std::string profile =
      lengths_file("even.toml", "prefill_tokens_per_s = [100]\ndecode_tokens_per_s = [10]\n");
  const auto sim =
      parse_sim({"-n", "1", "-M", "0", "-k", "0", "--prompts", "1", "--rate", "0.01", "--horizon",
                 "5000", "--service", "tokens:" + profile, "--prompt-tokens", "dataset:" + path,
                 "--answer-tokens", "dataset:" + path});
  ASSERT_TRUE(sim.has_value()) << sim.error().text;
  EXPECT_NEAR(live_sim(*sim).report.latency_s.mean, 100 / 100.0 + 50 / 10.0, 1e-9);
}

TEST(SimService, TimesOfAFileAreTakenInTurn) {
  const std::string path = lengths_file("times.txt", "3\n5\n");
  const auto sim = parse_sim({"-n", "1", "-M", "0", "-k", "0", "--prompts", "2", "--rate", "0.001",
                              "--horizon", "100000", "--service", "times:" + path});
  ASSERT_TRUE(sim.has_value()) << sim.error().text;
  const sim::ExperimentReport report = live_sim(*sim).report;
  EXPECT_EQ(report.completed, 2U);
  EXPECT_NEAR(report.latency_s.mean, (3 + 5) / 2.0, 1e-9);
}

TEST(SimLengths, AnInvalidDatasetIsOneLineThatNamesFileLineAndReason) {
  const auto error_of = [](const char* flag, const std::string& name, const std::string& text) {
    const auto sim = parse_sim({flag, "dataset:" + lengths_file(name, text)});
    EXPECT_FALSE(sim.has_value());
    if (sim) { return std::string(); }
    EXPECT_EQ(sim.error().exit_code, cli::kUsage);
    EXPECT_EQ(sim.error().text.find('\n'), std::string::npos);
    EXPECT_NE(sim.error().text.find(name), std::string::npos) << sim.error().text;
    return sim.error().text;
  };
  const std::string good = "{\"prompt\": \"why?\"}\n";
  EXPECT_NE(error_of("--prompt-tokens", "cut.jsonl", good + "{\"prompt\": ").find("line 2 is not"),
            std::string::npos);
  EXPECT_NE(error_of("--prompt-tokens", "none.jsonl", "{\"id\": 3}\n").find("line 1 has no prompt"),
            std::string::npos);
  EXPECT_NE(
      error_of("--answer-tokens", "mute.jsonl", kLengths + good).find("line 4 has no answer or"),
      std::string::npos);
  EXPECT_NE(error_of("--prompt-tokens", "empty.jsonl", "").find("no question"), std::string::npos);
}

TEST(SimLengths, OnlyTextsMayHaveThem) {
  const std::string form = "dataset:" + lengths_file("texts.jsonl", kLengths);
  for (const char* flag : {"--service", "--network"}) {
    const auto sim = parse_sim({flag, form});
    ASSERT_FALSE(sim.has_value()) << flag;
    EXPECT_NE(sim.error().text.find("must be const:S"), std::string::npos) << sim.error().text;
  }
}

}  // namespace
}  // namespace murmur::study
