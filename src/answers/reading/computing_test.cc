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

TEST(Computing, GivesASentenceWithTheQueryAndItsRows) {
  ReadingRun run(plan_on_table(), "Wie hoch ist die Summe für North?", 1);
  EXPECT_EQ(run.play([](const Seen& task) {
    return Reply{task.has("Result: 14") ? "Es sind 14." : kNorthSum};
  }),
            "Es sind 14.\n\nBerechnet: Summe von amount für region = North (2 Zeilen) → 14\n\n"
            "| region | amount |\n| --- | --- |\n| North | 5 |\n| North | 9 |");
  EXPECT_EQ(run.report().opening, "14 (Sum of amount where region is North: 2 rows)");
  EXPECT_EQ(run.report().way, "table");
  EXPECT_EQ(run.report().result.at(0).cells, std::vector<std::string>{"14"});
  EXPECT_EQ(run.report().citations.at(0).line, 2U);
  EXPECT_EQ(run.tasks.size(), 3U);
}

TEST(Computing, ComparesTheQueryOfAnIdleDevice) {
  const auto told = [](const char* second, std::uint32_t jobs = 0) {
    ReadingRun run(plan_on_table(), "What is the amount for North?", 2);
    run.cluster.all[0].jobs = jobs;
    const std::string text =
        run.play([&](const Seen& it) { return Reply{it.node == "node-1" ? second : kNorthSum}; });
    return text.substr(0, text.find("\n\n|")) + " " + run.notes();
  };
  const char* const most = "SELECT MAX(amount) FROM t WHERE region = 'North';";
  EXPECT_EQ(told(most),
            "There are two results: 14 (Sum of amount where region is North), or 9 (Greatest "
            "amount where region is North).\n\nCalculated: Sum of amount where region is North "
            "(2 rows) → 14 The question was read in two ways. Check which you mean.");
  EXPECT_TRUE(told(most, 1).ends_with("→ 14 "));
  EXPECT_TRUE(told("SELECT region, SUM(amount) FROM t WHERE region = 'North';").ends_with("→ 14 "));
  EXPECT_TRUE(told("DROP").ends_with("→ 14 "));
  EXPECT_TRUE(told("NONE").ends_with("Check the calculation."));
}

TEST(Computing, ALoneDeviceWritesTheSecondQueryItself) {
  const auto notes = [](const char* second) {
    ReadingRun run(plan_on_table(), "What is the amount for North?", 1);
    int asked = 0;
    const std::string text =
        run.play([&](const Seen&) { return Reply{++asked == 2 ? second : kNorthSum}; });
    const std::vector<ResultLine>& other = run.report().other_result;
    EXPECT_EQ(text.starts_with("The result is 14."), other.empty()) << text;
    EXPECT_EQ(run.report().result.at(0).cells.at(0), "14");
    return (other.empty() ? "" : other[0].cells.at(0) + ": ") + run.notes();
  };
  EXPECT_EQ(notes(kNorthSum), "");
  EXPECT_EQ(notes("SELECT MAX(amount) FROM t WHERE region = 'North';"),
            "9: The question was read in two ways. Check which you mean.");
  EXPECT_TRUE(notes("NONE").ends_with("Check the calculation."));
}

TEST(Computing, AListOfAllGroupsContradictsTheFirstQueryOnlyByItsWinner) {
  const auto has_two = [](const std::string& measure) {
    ReadingRun run(plan_on_table("South,8\nEast,10\n"), "Which region has the most?", 1);
    int asked = 0;
    run.play([&](const Seen&) {
      return Reply{++asked == 2 ? "SELECT region, " + measure + "(amount) FROM t GROUP BY region;"
                                : "SELECT region FROM t ORDER BY amount DESC LIMIT 1;"};
    });
    return !run.report().other_result.empty();
  };
  EXPECT_FALSE(has_two("MAX"));
  EXPECT_TRUE(has_two("SUM"));
}

TEST(Computing, AsksForTheMeaningOfPricesAndCountsTheirPieces) {
  Plan plan = plan_on_table();
  plan.documents = std::make_shared<const Documents>(Documents{{document::test::named(
      "list.csv", document::test::table_of("what,n,each\nNail,3,0.50\nSaw,1,20\nGlue,7,2\n"))}});
  ReadingRun run(plan, "What is the total cost?", 1);
  const std::string answer = run.play([](const Seen& it) {
    return Reply{it.has("CREATE TABLE") ? "SELECT SUM(each) FROM t;"
                                        : "n = quantity\neach = price\n"};
  });
  EXPECT_TRUE(answer.starts_with("The result is 35.50.")) << answer;
  EXPECT_TRUE(run.notes().contains("which was: Sum of each")) << run.notes();
}

TEST(Computing, AsksOnceMoreIfAQueryLacksAValueOfTheQuestion) {
  ReadingRun run(plan_on_table(), "What is the total amount for North?", 1);
  const std::string answer = run.play([](const Seen& task) {
    return Reply{task.has("must also use North") ? kNorthSum : R"(SELECT SUM("amount") FROM t;)"};
  });
  EXPECT_TRUE(answer.starts_with("The result is 14.")) << answer;
}

TEST(Computing, LetsTheModelAnswerAfterAFailureOnlyIfItSeesAllRows) {
  const auto model = [](const Seen& task) {
    return Reply{task.is_shown ? "It is 9." : "SELECT STD"};
  };
  ReadingRun few(plan_on_table(), "What is the total amount?", 1);
  EXPECT_EQ(few.play(model), "It is 9.");
  EXPECT_TRUE(few.notes().starts_with("Murmur did not calculate this"));
  ReadingRun many(plan_on_table(times("East,3\n", 3000)), "What is the total amount?", 1);
  EXPECT_TRUE(many.play(model).starts_with("No number"));
  EXPECT_FALSE(many.report().found);
  ReadingRun one(plan_on_table(times("East,3\n", 3000) + "P1600,9\n"),
                 "How many of P1600 do we have?", 1);
  EXPECT_EQ(one.play(model), "It is 9.");
  ReadingRun word(plan_on_table(times("East,3\n", 3000) + "Isle of Wight,9\n"),
                  "What is the total amount without the isle?", 1);
  EXPECT_TRUE(word.play(model).starts_with("No number"));
  ReadingRun none(plan_on_table(), "What is the total weight?", 1);
  EXPECT_TRUE(none.play([](const Seen&) { return Reply{"NONE"}; }).starts_with("No number"));
}

TEST(Computing, AModelsOwnReadingFollowsNoNumberAsUnchecked) {
  const char* const lakers = "SELECT SUM(amount) FROM t WHERE region = 'Lakers';";
  const auto play = [](ReadingRun& run, const char* query, const char* read) {
    return run.play([&](const Seen& it) { return Reply{it.has("CREATE TABLE") ? query : read}; });
  };
  ReadingRun run(plan_on_table(), "What is the total of the Lakers?", 1);
  EXPECT_EQ(
      play(run, lakers, "21"),
      "No number: no row has “Lakers” in region.\n\nUnchecked, as the model reads the table: 21");
  EXPECT_FALSE(run.report().found);
  EXPECT_TRUE(run.report().result.empty());
  EXPECT_TRUE(run.notes().starts_with("Murmur did not calculate this"));
  ReadingRun missed(plan_on_table(), "What is the total of the Lakers?", 1);
  EXPECT_TRUE(play(missed, lakers, "NONE").ends_with("in region."));
  ReadingRun declined(plan_on_table(), "What is the total weight?", 1);
  EXPECT_TRUE(play(declined, "NONE", "21").ends_with("region, amount."));
  ReadingRun many(plan_on_table(times("East,3\n", 3000)), "What is the total of the Lakers?", 1);
  EXPECT_TRUE(play(many, lakers, "21").ends_with("in region."));
}

TEST(Computing, ShowsTheWholeChatButNotTheLookOfACheckedAnswer) {
  using enum prompt::Role;
  for (const Plan& plan : {plan_on_table(), plan_on_table(times("East,3\n", 3000))}) {
    ReadingRun run(plan,
                   {{User, "What did we sell in total?"},
                    {Assistant, "21.\n\nCalculated: Sum of amount (3 rows) → 21\n\n| region |"},
                    {User, "And in the South?"},
                    {Assistant, "7"},
                    {User, "And in the North?"}},
                   1);
    EXPECT_TRUE(
        run.play([](const Seen&) { return Reply{kNorthSum}; }).starts_with("The result is 14."));
    EXPECT_TRUE(run.tasks.at(0).has("sell in total"));
    EXPECT_FALSE(run.tasks.at(0).has("3 rows"));
  }
}

TEST(Computing, AQuestionThatStandsAloneGetsThePromptOfANewChat) {
  using enum prompt::Role;
  const auto prompt_for = [](const prompt::Conversation& chat) {
    ReadingRun run(plan_on_table(), chat, 1);
    run.play([](const Seen&) { return Reply{kNorthSum}; });
    return run.tasks.at(0);
  };
  const auto sees_chat = [&](const std::string& question) {
    return prompt_for({{User, "What did the East sell?"},
                       {Assistant, "3"},
                       {User, "What is the total amount that South sold?"},
                       {Assistant, "7"},
                       {User, question}});
  };
  EXPECT_FALSE(sees_chat("What is the total amount in the North?").has("South sold"));
  EXPECT_FALSE(sees_chat("Wie hoch ist die Summe für North?").has("South sold"));
  EXPECT_TRUE(sees_chat("And in the North?").has("South sold"));
  EXPECT_TRUE(sees_chat("How many units did she sell in May?").has("South sold"));
  EXPECT_FALSE(sees_chat("And in the North?").has("East sell"));
  EXPECT_TRUE(sees_chat("What is the difference between those two?").has("East sell"));
}

TEST(Computing, DropsNoOtherPartOfTheChat) {
  using enum prompt::Role;
  const std::string asked = "What is the total amount?";
  for (const prompt::Conversation& chat : std::vector<prompt::Conversation>{
           {{User, asked}, {Assistant, "Look (2 rows)\n\n| kept |"}, {User, "Translate that."}},
           {{User, asked}, {Assistant, ""}, {Tool, "kept"}},
           {{User, asked}, {Assistant, "We kept"}}}) {
    ReadingRun run(plan_on_table(), chat, 1);
    run.play([](const Seen&) { return Reply{"Yes."}; });
    EXPECT_TRUE(run.tasks.back().has("kept"));
  }
}

TEST(Requests, HowOftenCountsWordsOnlyIfItIsAboutWords) {
  const auto counts = [](const char* it) {
    return wish_of({{.content = it}}, true).request == Request::Mentions;
  };
  for (const char* it :
       {"How often is the rent due?", "How often is the boiler serviced?",
        "How often does the committee meet?", "Wie oft wird das Treppenhaus geputzt?",
        "How many times is the fee charged?"}) {
    EXPECT_FALSE(counts(it)) << it;
  }
  for (const char* it : {"How often is the rent mentioned?", "How often does Anna speak?",
                         "Wie oft kommt das Wort Miete vor?", "How many times does Oslo appear?"}) {
    EXPECT_TRUE(counts(it)) << it;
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
  EXPECT_TRUE(answer.starts_with("The result is 14.")) << answer;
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
