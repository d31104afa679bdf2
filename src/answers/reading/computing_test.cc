#include <gtest/gtest.h>

#include "answers/reading/reading_test_support.h"

namespace murmur::moa::test {
namespace {

constexpr const char* kNorthSum = R"(SELECT SUM("amount") FROM t WHERE "region" = 'North';)";

Plan plan_on_table() {
  Plan plan = plan_to_read("auto", "x");
  plan.documents = std::make_shared<const Documents>(Documents{{document::test::named(
      "sales.csv", document::test::table_of("region,amount\nNorth,5\nSouth,7\nNorth,9\n"))}});
  return plan;
}

/// Returns a model that passes the test of queries, and then replies as `write` does.
std::function<Reply(const Seen&)> writing_queries(
    const std::function<std::string(const Seen&)>& write) {
  return [write](const Seen& task) -> Reply {
    if (task.has("pears from Ghent")) {
      return {R"(SELECT SUM("weight") FROM t WHERE "fruit" = 'pear' AND "town" = 'Ghent';)"};
    }
    if (task.has("How many crates")) { return {R"(SELECT COUNT(*) FROM t WHERE "weight" > 8;)"}; }
    if (task.has("Which town")) {
      return {R"(SELECT "town" FROM t GROUP BY "town" ORDER BY AVG("weight") DESC LIMIT 1;)"};
    }
    return {task.has("(calculate)") ? "calculate" : write(task)};
  };
}

TEST(Computing, GivesCodesNumberWithTheQueryAndItsRows) {
  ReadingRun run(plan_on_table(), "What is the total of amount for region North?", 2);
  EXPECT_EQ(run.play(writing_queries([](const Seen&) { return kNorthSum; })),
            "14 (Sum of amount where region is North: 2 rows)\n\n| region | amount |\n| --- | --- "
            "|\n| North | 5 |\n| North | 9 |");
  EXPECT_EQ(run.report().way, "table");
  EXPECT_EQ(run.report().result.at(0).cells, std::vector<std::string>{"14"});
  EXPECT_EQ(run.report().citations.at(0).line, 2U);
  EXPECT_TRUE(run.answer().reason.ends_with(": 2"));
}

TEST(Computing, GivesNoNumberIfTheModelsDisagree) {
  ReadingRun run(plan_on_table(), "What is the amount for North?", 2);
  const std::string answer = run.play(writing_queries([](const Seen& task) {
    return task.node == "node-1" ? R"(SELECT MAX("amount") FROM t WHERE "region" = 'North';)"
                                 : kNorthSum;
  }));
  EXPECT_TRUE(answer.starts_with("No number: the models disagree")) << answer;
  EXPECT_FALSE(run.report().found);
}

TEST(Computing, AsksOnceMoreIfAQueryLacksAValueOfTheQuestion) {
  ReadingRun run(plan_on_table(), "What is the amount for North?", 1);
  const std::string answer = run.play(writing_queries([](const Seen& task) {
    return task.has("must also use North") ? kNorthSum : R"(SELECT SUM("amount") FROM t;)";
  }));
  EXPECT_TRUE(answer.starts_with("14 (")) << answer;
}

TEST(Computing, TakesNoQueryFromAModelThatFailedTheTest) {
  ReadingRun run(plan_on_table(), "What is the amount for North?", 1);
  const std::string answer = run.play(
      [](const Seen& task) { return Reply{task.has("(calculate)") ? "calculate" : kNorthSum}; });
  EXPECT_TRUE(answer.starts_with("No number: no model has passed")) << answer;
}

TEST(Computing, WarnsOfANumberThatAModelHasMadeUpFromATable) {
  Plan plan = plan_on_table();
  plan.strategy = strategy_from("lookup").value();
  ReadingRun run(plan, "What is the amount for North?", 1);
  EXPECT_EQ(
      run.play([](const Seen& task) { return task.judges() ? yes_if(true) : Reply{"It is 650."}; }),
      "It is 650.");
  EXPECT_NE(run.notes().find("nothing has calculated"), std::string::npos);
}

}  // namespace
}  // namespace murmur::moa::test
