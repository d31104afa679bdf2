#include "cli/ask/unused_flag.h"

#include <gtest/gtest.h>

#include "cli/ask/ask_options.h"
#include "cli/demo/demo_options.h"

namespace murmur::cli {
namespace {

std::string refusal_of_ask(CommandLine line) {
  line.emplace_back("Why?");
  const auto ask = parse_ask(line, true);
  return ask ? "accepted" : ask.error().text;
}

TEST(UnusedFlag, IsNamedAsTheUserTypesIt) {
  const std::vector<std::pair<CommandLine, std::string>> wrong{
      {{"--plan", "auto", "--samples", "3"}, "--samples has no effect with the plan auto"},
      {{"--plan", "local", "--samples", "3"}, "--samples has no effect with the plan local"},
      {{"--plan", "best", "--aggregator", "own"}, "--aggregator has no effect with the plan best"},
      {{"--plan", "self-moa", "-k", "2"}, "--fan-out has no effect with the plan self-moa"},
      {{"--plan", "self-moa", "--choose", "distinct"}, "--choose has no effect"},
      {{"--plan", "self-moa-seq", "-M", "2"}, "--layers must be 0 or 1"}};
  for (const auto& [flags, why] : wrong) {
    EXPECT_NE(refusal_of_ask(flags).find(why), std::string::npos) << refusal_of_ask(flags);
  }
}

TEST(UnusedFlag, OnlyTheNodeKnowsItsDefaultPlan) {
  EXPECT_EQ(refusal_of_ask({"--samples", "3"}), "accepted");
}

TEST(UnusedFlag, ADemoSendsOnlyTheOptionsOfItsPlan) {
  const auto demo = parse_demo({"--plan", "self-moa"});
  ASSERT_TRUE(demo.has_value()) << demo.error().text;
  EXPECT_FALSE(unused_flag(demo->question).has_value());
  EXPECT_EQ(demo->seats(), 6U);
  EXPECT_EQ(parse_demo({"--plan", "moa"})->seats(), 4U);
  EXPECT_FALSE(parse_demo({"--samples", "3"}).has_value());
}

}  // namespace
}  // namespace murmur::cli
