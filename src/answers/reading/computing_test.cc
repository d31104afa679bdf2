#include <gtest/gtest.h>

#include "answers/reading/reading_test_support.h"

namespace murmur::moa::test {
namespace {

constexpr const char* kNorthSum = R"(SELECT SUM("amount") FROM t WHERE "region" = 'North';)";

Plan plan_on_table(const std::string& more_rows = "") {
  Plan plan = plan_to_read("auto", "x");
  plan.documents = std::make_shared<const Documents>(Documents{{document::test::named(
      "sales.csv",
      document::test::table_of("region,amount\nNorth,5\nSouth,7\nNorth,9\n" + more_rows))}});
  return plan;
}

TEST(Computing, GivesCodesNumberWithTheQueryAndItsRows) {
  ReadingRun run(plan_on_table(), "What is the total of amount for region North?", 2);
  EXPECT_EQ(run.play([](const Seen&) { return Reply{kNorthSum}; }),
            "14 (Sum of amount where region is North: 2 rows)\n\n| region | amount |\n| --- | --- "
            "|\n| North | 5 |\n| North | 9 |");
  EXPECT_EQ(run.report().way, "table");
  EXPECT_EQ(run.report().result.at(0).cells, std::vector<std::string>{"14"});
  EXPECT_EQ(run.report().citations.at(0).line, 2U);
  EXPECT_EQ(run.tasks.size(), 1U);
}

TEST(Computing, AsksOnceMoreIfAQueryLacksAValueOfTheQuestion) {
  ReadingRun run(plan_on_table(), "What is the total amount for North?", 1);
  const std::string answer = run.play([](const Seen& task) {
    return Reply{task.has("must also use North") ? kNorthSum : R"(SELECT SUM("amount") FROM t;)"};
  });
  EXPECT_TRUE(answer.starts_with("14 (")) << answer;
}

TEST(Computing, LetsTheModelAnswerAfterAFailureOnlyIfItSeesAllRows) {
  const auto model = [](const Seen& task) { return Reply{task.is_shown ? "It is 9." : "NONE"}; };
  ReadingRun few(plan_on_table(), "What is the total amount?", 1);
  EXPECT_EQ(few.play(model), "It is 9.");
  EXPECT_TRUE(few.notes().starts_with("Murmur did not calculate this"));
  ReadingRun many(plan_on_table(times("East,3\n", 3000)), "What is the total amount?", 1);
  EXPECT_TRUE(many.play(model).starts_with("No number"));
  EXPECT_FALSE(many.report().found);
}

TEST(Computing, ShowsTheWholeChatButNotTheLookOfACheckedAnswer) {
  using enum prompt::Role;
  for (const Plan& plan : {plan_on_table(), plan_on_table(times("East,3\n", 3000))}) {
    ReadingRun run(plan,
                   {{User, "What did we sell in total?"},
                    {Assistant, "21 (Sum of amount: 3 rows)\n\n| region |"},
                    {User, "And in the South?"},
                    {Assistant, "7"},
                    {User, "And in the North?"}},
                   1);
    EXPECT_TRUE(run.play([](const Seen&) { return Reply{kNorthSum}; }).starts_with("14 ("));
    EXPECT_TRUE(run.tasks.at(0).has("sell in total"));
    EXPECT_FALSE(run.tasks.at(0).has("3 rows"));
  }
}

TEST(Computing, LeavesAModelThatAlwaysThinksRoomForThat) {
  ReadingRun run(plan_on_table(), "What is the total amount for North?", 1);
  const std::string answer = run.play([&](const Seen&) {
    if (run.task().sampling.max_tokens > 1000U) {
      return Reply{std::string("<think>Hm.</think>\n") + kNorthSum};
    }
    return Reply{"<think>Hm", 0, {.end = {.finish = prompt::FinishReason::Length}}};
  });
  EXPECT_TRUE(answer.starts_with("14 (")) << answer;
}

TEST(Computing, WarnsOfANumberThatAModelHasMadeUpFromATable) {
  Plan plan = plan_on_table();
  plan.strategy = strategy_from("lookup").value();
  ReadingRun run(plan, "What is the amount for North?", 1);
  EXPECT_EQ(run.play([](const Seen&) { return Reply{"It is 650."}; }), "It is 650.");
  EXPECT_NE(run.notes().find("nothing has calculated"), std::string::npos);
}

}  // namespace
}  // namespace murmur::moa::test
