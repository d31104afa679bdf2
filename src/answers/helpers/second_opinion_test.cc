#include "answers/helpers/second_opinion.h"

#include <gtest/gtest.h>

#include "answers/run/run_test_support.h"

namespace murmur::moa {
namespace {

constexpr const char* kEggs = "How many eggs are in 3 boxes of 12?";
constexpr const char* kNovel = "Who wrote The Blue Flower?";

test::TestRun run_on_twins(prompt::Conversation chat, const Plan& plan = {}) {
  test::TestRun run(plan, {}, std::move(chat));
  run.cluster.all = test::members_with({0.6, 0.6});
  run.cluster.all[1].model = run.cluster.all[0].model;
  run.cluster.all[0].runs_own_engine = true;
  return run;
}

std::string verdict_in(test::TestRun& run) {
  run.act(test::at(1s));
  std::string text;
  for (const Sentence& it : run.trace().checks) { text += it.text(); }
  for (const Sentence& it : run.trace().remarks) { text += "! " + it.text(); }
  return text;
}

std::string verdict_on(const char* question, const char* first, const char* second) {
  test::TestRun run = run_on_twins({{.content = question}});
  run.act({});
  run.say(0, first);
  EXPECT_EQ(run.seen, first);
  run.say(1, second);
  return verdict_in(run);
}

TEST(SecondOpinions, AgreeOrSayWhatTheyGot) {
  EXPECT_EQ(verdict_on(kEggs, "There are 36.", "36 eggs"), "node-2 got the same answer");
  EXPECT_EQ(verdict_on(kEggs, "0.667", "0.67"), "node-2 got the same answer");
  EXPECT_EQ(verdict_on(kEggs, "There are 36.", "38 eggs"), "! node-2 got 38 instead");
  EXPECT_EQ(verdict_on(kEggs, "There are 36.", "I don't know."), "");
  EXPECT_EQ(verdict_on(kNovel, "It is by V. Nabokov. He was Russian.", "It is by Hesse. Read it."),
            "! node-2 answered differently: It is by Hesse.");
}

TEST(SecondOpinions, AgreeWithACorrectedResult) {
  test::TestRun run = run_on_twins({{.content = "What is 347 * 286?"}});
  run.cluster.all[0].runs_own_engine = false;  // so its text is not started again
  run.act({});
  run.say(0, "347 * 286 = 97118");
  run.say(1, "It is 99242.");
  const std::string verdict = verdict_in(run);
  EXPECT_NE(verdict.find("same answer! the model wrote 97118"), std::string::npos) << verdict;
}

TEST(SecondOpinions, ASharedDetailIsNoAgreement) {
  const std::vector<std::array<const char*, 3>> cases{
      {kNovel, "Nabokov wrote it in 1995.", "Fitzgerald wrote it in 1995."},
      {kNovel, "Hesse wrote it in 1995.", "Mann wrote it in 1995."},
      {"In which sport is the Noel Cup won?", "It is rowing in Geneva.", "It is squash in Geneva."},
      {"《红楼梦》的作者是谁？", "由罗贯中于1791年创作。", "由曹雪芹于1791年创作。"},
      {kEggs, "0.01", "0.005"}};
  for (const auto& [question, first, second] : cases) {
    EXPECT_FALSE(verdict_on(question, first, second).ends_with("same answer")) << first;
  }
}

TEST(SecondOpinions, OppositeChoicesAreNotTheSameAnswer) {
  const char* const born = "Who was born first, Mozart or Beethoven?";
  const std::vector<std::array<const char*, 3>> cases{
      {born, "Mozart was born first, in 1756.", "Beethoven was born first, in 1756."},
      {born, "Mozart came before Beethoven, in 1756.", "Beethoven came before Mozart, in 1756."},
      {born, "Mozart was first, in 1756.", "Mozart was not first, in 1756."},
      {"Which of Oslo and Bergen is older?", "Oslo, founded in 1040.", "Bergen, founded in 1040."},
      {"Was ist schwerer, Gold oder Blei?", "Gold, mit 19 Gramm.", "Blei, mit 19 Gramm."},
      {"Which is larger, 9.11 or 9.9?", "9.9 is larger by 0.79.", "9.11 is larger by 0.79."},
      {"长江还是黄河更长？", "长江更长，有6300公里。", "黄河更长，有6300公里。"}};
  for (const auto& [question, first, second] : cases) {
    EXPECT_FALSE(verdict_on(question, first, second).ends_with("same answer")) << second;
    EXPECT_TRUE(verdict_on(question, first, first).ends_with("same answer")) << first;
  }
}

TEST(SecondOpinions, CheckAFollowUp) {
  test::TestRun run = run_on_twins({{.content = "What is the capital of Chile?"},
                                    {prompt::Role::Assistant, "Santiago."},
                                    {.content = "And of Peru?"}});
  run.act({});
  EXPECT_EQ(run.running.size(), 2U);
}

TEST(SecondOpinions, NeedAnIdleMemberAndLittleTime) {
  test::TestRun loaded = run_on_twins({{.content = kEggs}});
  loaded.cluster.all[1].jobs = 1;
  loaded.act({});
  EXPECT_EQ(loaded.running.size(), 1U);

  test::TestRun run = run_on_twins({{.content = kEggs}});
  run.act({});
  run.say(0, "36", test::at(10s));
  EXPECT_EQ(run.deadline(), test::at(17500ms));
  EXPECT_EQ(run.act(test::at(17500ms)), "alone: ");
  EXPECT_TRUE(run.trace().checks.empty());
}

TEST(SecondOpinions, SayThatTheyFoundNoEnd) {
  for (const bool is_longer : {false, true}) {
    test::TestRun run = run_on_twins({{.content = kEggs}});
    run.act({});
    run.say(0, "There are 36.");
    run.write(1, is_longer ? "First we count the boxes, and then the eggs in " : "First ");
    EXPECT_EQ(verdict_in(run).starts_with("! node-2 tried too"), is_longer);
  }
}

TEST(SecondOpinions, OneDeviceNamesItsGuess) {
  for (const double odds : {0.2, 0.9}) {
    test::TestRun run = run_on_twins({{.content = kNovel}});
    run.cluster.all.resize(1);
    run.act({});
    run.send(run.seats[0], {.text = "It is by", .odds = {{"It", 0.1}}});
    run.send(run.seats[0], {.text = " Nabokov", .odds = {{" Nabokov", odds}}});
    run.say(0, ".");
    EXPECT_EQ(verdict_in(run), odds < 0.5 ? "! the model was unsure of Nabokov; check that" : "");
  }
}

TEST(SecondOpinions, AnyNewWordCanBeAGuessUnlessTheOtherSaysItToo) {
  const std::vector<std::array<std::string, 4>> cases{
      {"In which sport is the Noel Cup won?", "It is won in ", "rowing", "squash"},
      {"Which vitamin prevents scurvy?", "It is vitamin ", "C", "D"},
      {"Where is Niamey?", "It is in ", "Niger", "Nigeria"},
      {"澳大利亚的首都是哪里？", "澳大利亚的首都是", "悉尼", "堪培拉"}};
  for (const auto& [question, start, word, other] : cases) {
    for (const std::string& second : {word, other}) {
      SCOPED_TRACE(second);
      test::TestRun run = run_on_twins({{.content = question}});
      run.act({});
      run.send(run.seats[0], {.text = start, .odds = {{start, 0.9}}});
      run.send(run.seats[0], {.text = word, .odds = {{word, 0.1}}});
      run.say(0, ".");
      run.say(1, start + second + ".");
      const std::string verdict = verdict_in(run);
      EXPECT_TRUE(verdict.starts_with(second == word ? "node-2 got the same answer"
                                                     : "! the model was unsure of " + word))
          << verdict;
      EXPECT_EQ(verdict.find("differently") != verdict.npos, second == other) << verdict;
    }
  }
}

TEST(SecondOpinions, AReportHasGuessesAndAStoryHasNone) {
  for (const std::string when : {"in 1872", "long ago"}) {
    test::TestRun run = run_on_twins({{.content = "Write a text about Roald Amundsen."}});
    run.act({});
    EXPECT_EQ(run.running.size(), 1U);
    const std::vector<prompt::TokenOdds> pieces{{"## Early Life\n\n", 0.1},
                                                {"He was born " + when + " in", 0.9},
                                                {" Tønsberg", 0.1},
                                                {", Norway.", 0.9},
                                                {" Later", 0.1}};
    for (const auto& it : pieces) { run.send(run.seats[0], {.text = it.token, .odds = {it}}); }
    run.say(0, " he sailed.");
    EXPECT_EQ(verdict_in(run),
              when == "in 1872" ? "! the model was unsure of Tønsberg; check that" : "");
  }
}

TEST(SecondOpinions, CountWhenBestSettlesTheQuestion) {
  const std::string work = test::long_prose() + "\nThe answer is ";
  test::TestRun first = run_on_twins({{.content = kEggs}});
  first.act({});
  first.say(0, work + "38.");
  first.say(1, work + "36.");
  first.act({});

  test::TestRun run = run_on_twins({{.content = kEggs}}, {.strategy = Strategy::kBest});
  run.cluster.disputed = first.cluster.disputed;
  while (run.act({}) == "ask") {
    for (const AttemptId id : std::vector(run.running)) { run.say(id, work + "36."); }
  }
  const VoteCount vote = run.answer().vote.value_or(VoteCount{});
  EXPECT_EQ(vote.answers, run.states.size() + 2);
  EXPECT_EQ(vote.agree, vote.answers - 1);
  EXPECT_TRUE(run.cluster.disputed.empty());
}

}  // namespace
}  // namespace murmur::moa
