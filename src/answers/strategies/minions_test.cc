#include <gtest/gtest.h>

#include "answers/reading/reading_test_support.h"

namespace murmur::moa::test {
namespace {

Plan supervised_plan(std::string_view strategy, std::string supervisor = "") {
  Plan plan = plan_to_read(strategy, handbook({"Vortex was built by Lumen.", "Lumen is in Bern."}));
  plan.documents = std::make_shared<const Documents>(
      Documents{.files = plan.documents->files, .supervisor = std::move(supervisor)});
  return plan;
}

bool is_judging(const Seen& task) { return task.judges() && !task.has("You cannot see"); }

/// The supervisor needs two rounds.
Reply two_steps(const Seen& task) {
  if (task.is_shown) { return {"Bern."}; }
  if (task.has("You cannot see the document")) {
    if (task.has("Bern")) { return {"Yes"}; }
    return {task.has("Lumen") ? "Job 1: **ASK:** Where is Lumen?" : "ASK: Who built Vortex?"};
  }
  const bool asks_where = task.has("Question: Where is Lumen");
  const bool has_it = task.has(asks_where ? "in Bern" : "built by");
  if (task.judges()) { return yes_if(has_it); }
  if (!has_it) { return {"The text does not say."}; }
  return {asks_where ? "Bern" : "Lumen"};
}

TEST(Supervised, KeepsTheDocumentFromTheSupervisorAndCountsItsTokens) {
  for (const char* strategy : {"minions", "minion"}) {
    ReadingRun run(supervised_plan(strategy), "Where does Vortex come from?", 3);
    EXPECT_EQ(run.play(two_steps), "Bern.") << strategy;
    const std::size_t asked = run.count([](const Seen& it) { return it.node == "node-3"; });
    EXPECT_EQ(run.count([](const Seen& it) { return it.node == "node-3" && it.has("staff"); }), 0U);
    const Supervision& supervisor = run.report().supervisor.value();
    EXPECT_EQ(supervisor.node, "node-3");
    EXPECT_EQ(supervisor.rounds, 2U);
    EXPECT_EQ(supervisor.usage.prompt_tokens, 100 * asked);
    EXPECT_EQ(run.report().readers.size(), std::string_view(strategy) == "minion" ? 1U : 2U);
    EXPECT_EQ(run.report().citations.at(0).quote, "Lumen is in Bern.");
  }
}

TEST(Supervised, TakesTheSupervisorThatTheClientNames) {
  ReadingRun run(supervised_plan("minions", "node-1"), "Where does Vortex come from?", 2);
  run.play(two_steps);
  EXPECT_EQ(run.tasks.back().node, "node-1");
  ReadingRun wrong(supervised_plan("minions", "cloud"), "Where?", 2);
  EXPECT_EQ(wrong.play(two_steps), "bad_request");
  EXPECT_TRUE(wrong.failure().message.ends_with("node-1 node-2"));
}

TEST(Supervised, NeverLetsAnotherNodeBothSuperviseAndRead) {
  ReadingRun run(supervised_plan("minions", "node-2"), "Who built Vortex?", 2);
  run.cluster.all.erase(run.cluster.all.begin());  // the own engine is down
  EXPECT_EQ(run.play(two_steps), "engine_unavailable");
  EXPECT_TRUE(run.tasks.empty());
}

TEST(Supervised, FindsThePassageIfTheJobIsInAnotherLanguage) {
  ReadingRun run(plan_to_read("minions", handbook({"年假有十六天。"})), "年假有多少天？", 2);
  run.play([](const Seen& it) {
    if (is_judging(it)) { return yes_if(it.has("十六")); }
    return Reply{it.has("You cannot see") ? "ASK: How much leave?" : "Sixteen."};
  });
  EXPECT_EQ(run.report().citations.at(0).quote, "年假有十六天。");
}

TEST(Supervised, HasEveryPartReadForASummary) {
  ReadingRun run(supervised_plan("minions"), "Summarize.", 2);
  run.play([](const Seen&) { return Reply{"Staff meets."}; });
  EXPECT_EQ(run.report().parts_read, run.report().parts);
  EXPECT_EQ(run.report().way, "minions");
  EXPECT_EQ(run.report().readers.size(), 1U);
}

TEST(Supervised, SaysNotFoundIfNoReaderHasAnAnswer) {
  for (const char* strategy : {"minions", "minion"}) {
    ReadingRun run(supervised_plan(strategy), "Who is our boss?", 2);
    const std::string answer = run.play([](const Seen& it) {
      if (is_judging(it)) { return yes_if(false); }
      return Reply{it.has("You cannot see") ? "ASK: Who is our boss?" : "The text does not say."};
    });
    EXPECT_TRUE(answer.starts_with("Not found in ")) << answer;
  }
}

TEST(Supervised, NeverAnswersAQuestionForAFactWithAList) {
  ReadingRun run(supervised_plan("minions"), "Who built Vortex?", 2);
  const std::string answer = run.play([](const Seen& it) {
    if (it.has("You cannot see")) { return Reply{"LIST: builders"}; }
    return is_judging(it) ? yes_if(it.has("built by")) : Reply{"Lumen"};
  });
  EXPECT_EQ(answer, "Lumen");
}

TEST(Supervised, GivesReadersTheQuestionInPlaceOfAJobThatPresumes) {
  const auto reaches_reader = [](const std::string& question, const std::string& job) {
    ReadingRun run(supervised_plan("minion"), question, 2);
    run.play([&](const Seen& it) {
      return it.has("You cannot see") ? Reply{"ASK: " + job} : two_steps(it);
    });
    const bool is_asked = run.tasks.back().has(job + " Lumen");
    EXPECT_NE(run.tasks.back().has(question + " Lumen"), is_asked) << job;
    return is_asked;
  };
  EXPECT_FALSE(reaches_reader("Who built Vortex?", "Did Acme build Vortex?"));
  EXPECT_FALSE(reaches_reader("Who built Vortex?", "Vortex was built by nobody."));
  EXPECT_TRUE(reaches_reader("Who built Vortex?", "Which firm built Vortex?"));
  EXPECT_TRUE(reaches_reader("who built vortex", "Which firm built Vortex"));
}

TEST(Supervised, WritesTheAnswerFromFactsWithoutLabels) {
  for (const char* strategy : {"minions", "minion"}) {
    ReadingRun run(supervised_plan(strategy), "Where does Vortex come from?", 2);
    EXPECT_EQ(run.play(two_steps), "Bern.") << strategy;
    for (const char* label : {"Asked:", "Reply:", "Source:"}) {
      EXPECT_FALSE(run.tasks.back().has(label)) << strategy << " " << label;
    }
  }
}

TEST(Supervised, KeepsAReadersUnfinishedSentenceFromTheSupervisor) {
  for (const auto finish : {prompt::FinishReason::Length, prompt::FinishReason::Stop}) {
    ReadingRun run(supervised_plan("minion"), "Who built Vortex?", 2);
    run.play([&](const Seen& it) {
      if (it.is_shown || it.has("You cannot see")) { return two_steps(it); }
      return Reply{"Lumen built it. Work began", 0, {.end = {.finish = finish}}};
    });
    EXPECT_TRUE(run.tasks.back().has("? Lumen built it."));
    EXPECT_EQ(run.tasks.back().has("Work began"), finish == prompt::FinishReason::Stop);
  }
}

TEST(Supervised, TellsTheSupervisorOfAMissAndReadsDespiteAReadersNo) {
  for (const char* strategy : {"minions", "minion"}) {
    ReadingRun run(supervised_plan(strategy), "Where does Vortex come from?", 2);
    const std::string answer = run.play([](const Seen& it) {
      if (is_judging(it)) { return yes_if(false); }
      const bool knows_nothing = it.has("You cannot see") && !it.has("Nothing was found");
      if (knows_nothing) { return Reply{"ASK: What is the origin?"}; }
      return it.has("Question: What is the origin") ? Reply{"The text does not say."}
                                                    : two_steps(it);
    });
    EXPECT_EQ(answer, "Bern.") << strategy;
    EXPECT_EQ(run.report().supervisor.value().rounds, 3U) << strategy;
  }
}

TEST(Supervised, RepeatsAJobOnceTheReadersKnowMore) {
  ReadingRun run(supervised_plan("minions"), "Where does Vortex come from?", 2);
  const std::string answer = run.play([](const Seen& it) -> Reply {
    if (is_judging(it)) { return yes_if(false); }
    if (it.is_shown) { return {it.has("? From Bern.") ? "Bern." : "No idea."}; }
    if (it.has("You cannot see")) { return {it.has("From Bern") ? "Yes" : "ASK: Whence Vortex?"}; }
    if (it.has("Known from other pages: Lumen built it. \n")) { return {"From Bern."}; }
    return {"Lumen built it. The text does not say where."};
  });
  EXPECT_EQ(answer, "Bern.");
}

/// Plays three rounds with different jobs, to each of which every reader replies the same.
void play_rounds(ReadingRun& run, const std::function<std::string(int round)>& reply) {
  int round = 0;
  run.play([&](const Seen& it) {
    if (!it.has("You cannot see")) { return Reply{reply(round)}; }
    return Reply{"ASK: Who built Vortex " + std::to_string(++round) + "?"};
  });
}

TEST(Supervised, TakesNoEchoOfTheFindingsForAnAnswerButAShortReplyAgain) {
  for (const std::string reply : {"Vortex was built by the firm of Lumen.", "Lumen."}) {
    ReadingRun run(supervised_plan("minion"), "Where does Vortex come from?", 2);
    play_rounds(run, [&](int /*round*/) { return reply; });
    EXPECT_EQ(run.tasks.back().has("Vortex 2? " + reply), reply == "Lumen.");
  }
}

TEST(Supervised, GivesReadersOnlyTheNewestFindings) {
  ReadingRun run(supervised_plan("minion"), "Where does Vortex come from?", 2);
  play_rounds(run, [](int round) {
    const std::string mark = std::to_string(round);
    return "First" + mark + " Lumen built it " + std::string(700, 'o') + " last" + mark + ".";
  });
  const Seen& reader = run.tasks.at(run.tasks.size() - 2);
  EXPECT_TRUE(reader.has("last1. First2"));
  EXPECT_FALSE(reader.has("First1"));
}

TEST(Supervised, TakesCodeForWordsAndAsksTheQuestionItself) {
  ReadingRun run(supervised_plan("minion"), "Who built Vortex?", 1);
  run.play(
      [](const Seen& it) { return it.has("You cannot") ? Reply{"import os"} : two_steps(it); });
  EXPECT_EQ(run.count([](const Seen& it) { return it.has("import os"); }), 0U);
  EXPECT_TRUE(run.tasks.back().has("Who built Vortex? Lumen"));
  EXPECT_EQ(run.notes(), "There is no other member, so the supervisor read the passages itself.");
}

}  // namespace
}  // namespace murmur::moa::test
