#include "lab/commands/sim/sim_stability_command.h"

#include <gtest/gtest.h>

#include "cli/options/options.h"

namespace murmur::study {
namespace {

std::string stability_error(const cli::CommandLine& line) {
  const auto asked = parse_sim_stability(line);
  if (asked) { return "no error"; }
  EXPECT_EQ(asked.error().exit_code, cli::kUsage);
  EXPECT_EQ(asked.error().text.find('\n'), std::string::npos);
  return asked.error().text;
}

TEST(SimStabilityOptions, IncludeThoseOfTheSimulationAndTheSearch) {
  const auto asked = parse_sim_stability(
      {"--nodes",       "8",        "-M",      "2",          "-k",          "5",        "--service",
       "exp:2,const:3", "--slots",  "2",       "--slowdown", "1,1.5",       "--refine", "1.5",
       "--choice",      "capacity", "--seeds", "4",          "--precision", "0.05",     "--json"});
  ASSERT_TRUE(asked.has_value()) << asked.error().text;
  EXPECT_EQ(asked->experiment.world.nodes, 8U);
  EXPECT_EQ(asked->experiment.plan.layers, 2U);
  EXPECT_EQ(asked->experiment.plan.choice, moa::PeerChoice::Capacity);
  EXPECT_EQ(asked->experiment.world.slots, 2U);
  ASSERT_EQ(asked->experiment.world.engines.size(), 2U);
  EXPECT_EQ(asked->experiment.world.engines[1].refine_factor, 1.5);
  EXPECT_EQ(asked->seeds, 4U);
  EXPECT_EQ(asked->precision, 0.05);
  EXPECT_TRUE(asked->json);
}

TEST(SimStabilityOptions, TheDefaultDurationDependsOnTheSlowestEngine) {
  const auto asked = parse_sim_stability({"--service", "exp:2,const:3"});
  ASSERT_TRUE(asked.has_value());
  EXPECT_EQ(asked->experiment.horizon, 60'000s);
  EXPECT_EQ(asked->experiment.warm_up, 6'000s);
  EXPECT_EQ(parse_sim_stability({"--horizon", "100"})->experiment.horizon, 100s);
}

TEST(SimStabilityOptions, UsersHaveEqualRatesByDefault) {
  EXPECT_EQ(parse_sim_stability({})->experiment.rates_per_s, std::vector<double>{1});
  const auto asked = parse_sim_stability({"--shares", "1,1,2,4.5"});
  ASSERT_TRUE(asked.has_value()) << asked.error().text;
  EXPECT_EQ(asked->experiment.rates_per_s, (std::vector<double>{1, 1, 2, 4.5}));
  EXPECT_NE(stability_error({"--shares", "1,0"}).find("--shares must be a number"),
            std::string::npos);
  EXPECT_NE(stability_error({"--shares", "1,,2"}).find("each comma"), std::string::npos);
}

TEST(SimStabilityOptions, AnInvalidValueIsOneLine) {
  EXPECT_NE(stability_error({"--rate", "0.1"}).find("--rate"), std::string::npos);
  EXPECT_NE(stability_error({"--crashes", "0.1"}).find("--crashes"), std::string::npos);
  EXPECT_NE(stability_error({"--queue-jobs", "3"}).find("--queue-jobs"), std::string::npos);
  EXPECT_NE(stability_error({"--arrivals", "file"}).find("poisson"), std::string::npos);
  EXPECT_NE(stability_error({"--seeds", "1"}).find("from 2"), std::string::npos);
  EXPECT_NE(stability_error({"--precision", "0"}).find("must be"), std::string::npos);
  EXPECT_NE(stability_error({"-n", "4", "-k", "4"}).find("below --nodes"), std::string::npos);
  EXPECT_NE(stability_error({"--service", "const:0"}).find("--service"), std::string::npos);
}

TEST(SimStabilityOptions, APlanWithoutATheoryIsRefusedWithAnotherWay) {
  const auto asked = parse_sim_stability({"--plan=self-moa"});
  ASSERT_FALSE(asked.has_value());
  EXPECT_NE(asked.error().text.find("--plan: this study compares with the theory"),
            std::string::npos);
}

SimStabilityResult result() {
  SimStabilityResult result;
  result.found = {.bounded = 0.098, .growing = 0.102};
  result.theory = {.theorem = 0.2, .corrected = 0.1, .fluid = {}};
  result.judged = {{0.098, {{0.001, -0.002, 0.004}, sim::Boundedness::Bounded}},
                   {0.102, {{0.03, 0.02, 0.04}, sim::Boundedness::Growing}}};
  return result;
}

TEST(SimStabilityReport, ShowsTheRateAsAShareOfEachTheory) {
  const std::string text = stability_text({}, result());
  EXPECT_NE(text.find("bounded at 0.098 and grow at 0.102"), std::string::npos) << text;
  EXPECT_NE(text.find("0.490"), std::string::npos) << text;
  EXPECT_NE(text.find("1.020"), std::string::npos) << text;
  EXPECT_NE(text.find("0.0200 .. 0.0400"), std::string::npos) << text;
  EXPECT_EQ(text.find("fluid"), std::string::npos) << text;
}

TEST(SimStabilityReport, ShowsAFluidBoundIfThereIsOne) {
  SimStabilityResult unlike = result();
  unlike.theory.fluid = 0.125;
  EXPECT_NE(stability_text({}, unlike).find("0.816"), std::string::npos);
  EXPECT_NE(stability_json({}, unlike).find("\"fluid_rate\":0.125"), std::string::npos);
  EXPECT_EQ(stability_json({}, result()).find("fluid"), std::string::npos);
}

TEST(SimStabilityReport, ForDifferentUsersTheRateIsAMean) {
  SimStabilityOptions unlike;
  unlike.experiment.rates_per_s = {1, 3};
  EXPECT_NE(stability_text(unlike, result()).find("0.102 prompts/s per user on average"),
            std::string::npos);
  EXPECT_NE(stability_json(unlike, result()).find("\"shares\":[1,3]"), std::string::npos);
  EXPECT_NE(stability_text({}, result()).find("0.102 prompts/s per user."), std::string::npos);
}

TEST(SimStabilityReport, TheJsonHasEachVerdict) {
  const std::string json = stability_json({}, result());
  EXPECT_NE(json.find("\"bounded_rate\":0.098"), std::string::npos) << json;
  EXPECT_NE(json.find("\"growth_ci95\":[0.02,0.04],\"verdict\":\"growing\""), std::string::npos)
      << json;
}

}  // namespace
}  // namespace murmur::study
