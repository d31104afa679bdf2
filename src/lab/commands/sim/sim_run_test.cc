#include "lab/commands/sim/sim_run.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <fstream>
#include <set>

#include "cli/options/options.h"
#include "lab/commands/sim/sim_options.h"
#include "lab/commands/sim/sim_swarm_command.h"

namespace murmur::study {
namespace {

SimResult run_of(const cli::CommandLine& line) {
  const auto sim = parse_sim(line);
  EXPECT_TRUE(sim.has_value()) << sim.error().text;
  auto result = run_sim(*sim);
  EXPECT_TRUE(result.has_value()) << result.error().text;
  return *std::move(result);
}

TEST(SimRun, ChecksAndTracesChangeNothing) {
  const cli::CommandLine plain{"-M", "2", "-k", "3", "--horizon", "300"};
  cli::CommandLine watched = plain;
  watched.insert(watched.end(), {"--check", "--trace", testing::TempDir() + "same.jsonl"});
  EXPECT_EQ(run_of(watched).report.trace_hash, run_of(plain).report.trace_hash);
}

TEST(SimRun, EveryLineOfATraceIsAnObjectWithTimeAndEvent) {
  const std::string path = testing::TempDir() + "trace.jsonl";
  const SimResult result = run_of({"-n", "3", "-M", "1", "-k", "2", "--horizon", "400", "--crashes",
                                   "0.01", "--gossip", "--trace", path});
  std::ifstream file(path);
  std::string line;
  std::size_t steps = 0;
  std::set<std::string> events;
  double last = 0;
  while (std::getline(file, line)) {
    const auto object = boost::json::parse(line).as_object();
    const std::string event(object.at("event").as_string());
    const double time = object.at("t").to_number<double>();
    EXPECT_GE(time, last);
    last = time;
    events.insert(event);
    if (object.contains("waiting")) { ++steps; }
  }
  EXPECT_EQ(steps, result.report.events);
  for (const char* event : {"world", "prompt_submitted", "proposal_asked", "job_ended",
                            "prompt_ended", "crash", "gossip_heard"}) {
    EXPECT_TRUE(events.contains(event)) << event;
  }
}

TEST(SimRun, ATraceThatCannotBeWrittenIsReportedBeforeTheStart) {
  const auto sim = parse_sim({"--trace", "/nowhere/trace.jsonl"});
  ASSERT_TRUE(sim.has_value());
  const auto result = run_sim(*sim);
  ASSERT_FALSE(result.has_value());
  EXPECT_EQ(result.error().exit_code, cli::kUsage);
  EXPECT_EQ(result.error().text, "murmur sim: --trace: cannot write /nowhere/trace.jsonl");
}

TEST(SimRun, StopsAtTheGivenTime) {
  const SimResult whole = run_of({"--horizon", "1000"});
  const SimResult part = run_of({"--horizon", "1000", "--until", "250"});
  EXPECT_EQ(part.report.simulated, 250s);
  EXPECT_LT(part.report.events, whole.report.events / 2);
  EXPECT_GT(part.report.completed, 0U);
}

TEST(SimRun, TheSwarmScenarioIsRandomAndAlwaysChecked) {
  const auto sim = parse_sim({"--scenario", "swarm", "--seed", "17"});
  ASSERT_TRUE(sim.has_value()) << sim.error().text;
  EXPECT_TRUE(sim->check);
  EXPECT_EQ(sim->experiment.world.seed, 17U);
  EXPECT_FALSE(parse_sim({"--scenario", "swarm", "--rate", "3"}).has_value());
}

TEST(SimSwarm, HasTwoEquivalentForms) {
  EXPECT_EQ(swarm_line({"--swarm", "9", "--jobs", "2"}),
            (cli::CommandLine{"--seeds", "9", "--jobs", "2"}));
  EXPECT_EQ(swarm_line({"--swarm=9"}), (cli::CommandLine{"--seeds=9"}));
  EXPECT_FALSE(swarm_line({"--seed", "9"}));
  const auto asked = parse_sim_swarm({"--seeds", "9", "--first-seed", "100", "--jobs", "2"});
  ASSERT_TRUE(asked.has_value());
  EXPECT_EQ(asked->seeds, 9U);
  EXPECT_EQ(asked->first_seed, 100U);
  EXPECT_EQ(asked->jobs, 2U);
}

TEST(SimViolation, IsOneLineWithTheCommandThatReproducesIt) {
  const sim::Violation violation{Instant(12'345'678'901ns), "order", "node-1: wrong"};
  EXPECT_EQ(violation_text({"--scenario", "scenarios/churn.toml", "--json"}, 7, violation),
            "murmur sim --scenario scenarios/churn.toml --seed 7 --until 12.345679"
            "  # order: node-1: wrong");
}

TEST(SimViolation, KeepsOtherFlagsAndReplacesItsOwn) {
  EXPECT_EQ(reproduction({"-n", "4", "--seed", "3", "--check", "--until=9", "--trace", "a.jsonl",
                          "--topology", "my file", "--seed=5"},
                         8, Instant(2s)),
            "murmur sim -n 4 --check --topology 'my file' --seed 8 --until 2.000001");
}

TEST(SimViolation, IncludesWhatTheEnvironmentSets) {
  ::setenv("MURMUR_SERVICE", "exp:2,const:3", 1);
  ::setenv("MURMUR_GOSSIP", "true", 1);
  ::setenv("MURMUR_LAYERS", "2", 1);
  const auto sim = parse_sim({"-M", "1", "--check"});
  for (const char* name : {"MURMUR_SERVICE", "MURMUR_GOSSIP", "MURMUR_LAYERS"}) {
    ::unsetenv(name);
  }
  ASSERT_TRUE(sim.has_value()) << sim.error().text;
  EXPECT_EQ(sim->experiment.world.engines.size(), 2U);
  EXPECT_EQ(reproduction(sim->line, 8, Instant(2s)),
            "murmur sim --service=exp:2,const:3 --gossip -M 1 --check --seed 8 --until 2.000001");
}

TEST(SimViolation, ItsTimeIsJustAfterTheViolation) {
  const Instant at(86'400'000'000'999ns);
  const auto sim = parse_sim({"--scenario", "swarm", "--seed", "1", "--until", "86400.000001"});
  ASSERT_TRUE(sim.has_value());
  EXPECT_EQ(reproduction({}, 1, at), "murmur sim --seed 1 --until 86400.000001");
  EXPECT_GE(Instant(sim->experiment.until), at);
}

}  // namespace
}  // namespace murmur::study
