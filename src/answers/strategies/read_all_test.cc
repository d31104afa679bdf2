#include <gtest/gtest.h>

#include <set>

#include "answers/reading/reading_test_support.h"

namespace murmur::moa::test {
namespace {

Reply takes_notes(const Seen& task) {
  return {task.is_shown || task.has("Oslo") ? "We opened in Oslo." : "Staff meets."};
}

/// Returns a text in which all parts differ.
std::string numbered_text() {
  std::string text;
  for (int i = 0; i < 80; ++i) { text += "No. " + std::to_string(i) + document::test::filler(3); }
  return text;
}

ReadingRun summary_run(std::size_t members, Plan plan = {}) {
  plan.documents = plan_to_read("auto", handbook({"A shop opened in Oslo."})).documents;
  plan.trace = TraceLevel::Stream;
  ReadingRun run(plan, "Fasse zusammen.", members);
  return run;
}

TEST(ReadAll, SharesThePartsAndCitesTheDocumentNotTheNotes) {
  ReadingRun run = summary_run(3);
  EXPECT_EQ(run.play(takes_notes), "We opened in Oslo.");
  const ReadingReport& report = run.report();
  EXPECT_EQ(report.way, "read-all");
  EXPECT_EQ(report.tokens_read, report.tokens);
  ASSERT_EQ(report.readers.size(), 3U);
  for (const ReaderShare& reader : report.readers) { EXPECT_GE(reader.parts, report.parts / 6); }
  EXPECT_EQ(report.citations.at(0).quote, "A shop opened in Oslo.");
  EXPECT_EQ(run.tasks.back().node, "node-3");
  EXPECT_TRUE(run.tasks.back().has("We opened in Oslo."));
  const ReadingProgress& half_way = run.progress.at(run.progress.size() / 2);
  EXPECT_EQ(half_way.parts_planned, report.parts);
  EXPECT_NEAR(to_seconds(half_way.left.value()), 5, 2);
}

TEST(ReadAll, LetsAWeakerModelWriteNotesButNoListsAndLeavesOutAFarWeakerOne) {
  for (const bool lists : {false, true}) {
    ReadingRun run(plan_to_read("auto", handbook({"Oslo."})),
                   lists ? "List all cities." : "Summarize.", 3);
    run.cluster.all = members_with({0.3, 0.55, 0.8});
    run.play(takes_notes);
    EXPECT_EQ(run.report().readers.size(), lists ? 1U : 2U);
    EXPECT_TRUE(run.notes().starts_with("node-1 did not read: its model is much weaker"));
    EXPECT_EQ(run.count([](const Seen& it) { return it.node == "node-1"; }), 0U);
  }
}

TEST(ReadAll, LosesNothingWhenAReaderDies) {
  ReadingRun run = summary_run(3);
  run.play([&](const Seen& it) {
    if (it.node != "node-2" || run.tasks.size() < 10) { return takes_notes(it); }
    std::erase_if(run.cluster.all, [](const Member& member) { return member.name == "node-2"; });
    return Reply{"", 0, {ProposalOutcome::PeerFailed}};
  });
  EXPECT_EQ(run.report().tokens_read, run.report().tokens);
  EXPECT_EQ(run.notes(), "");
}

TEST(ReadAll, GivesEachPartToTheMemberThatReadItBefore) {
  const Plan plan = plan_to_read("read-all", numbered_text());
  const auto readers = [](const ReadingRun& run) {
    std::map<std::uint32_t, std::string> by_part;
    for (const ReadingProgress& news : run.progress) {
      if (news.state == ReadingProgress::State::Read) { by_part[news.at.front()] = news.node; }
    }
    return by_part;
  };
  ReadingRun first(plan, "Summarize.", 3);
  first.play(takes_notes);
  ReadingRun second(plan, "And the risks?", 3);
  second.cluster.remembered = first.cluster.remembered;
  std::ranges::reverse(second.cluster.all);
  second.play(takes_notes);
  EXPECT_EQ(readers(second), readers(first));
}

TEST(ReadAll, FoldsNotesUntilTheyFit) {
  ReadingRun run = summary_run(2);
  for (Member& member : run.cluster.all) { member.context_tokens = 1024; }
  run.play([](const Seen&) {
    return Reply{times("Red apples are sold here. ", 5) + times("Pears too. ", 15)};
  });
  EXPECT_GT(run.count([](const Seen& it) { return it.has("apples") && !it.is_shown; }), 3U);
  EXPECT_LT(run.tasks.back().prompt.size(), 2500U);
}

TEST(ReadAll, SplitsWhatIsTooLongForAReader) {
  ReadingRun run = summary_run(1);
  run.play([](const Seen& it) {
    const bool is_too_long = it.prompt.size() > 1500 && !it.is_shown;
    return is_too_long ? failing(FailureKind::ContextExceeded) : takes_notes(it);
  });
  EXPECT_EQ(run.report().tokens_read, run.report().tokens);
}

TEST(ReadAll, AsksAgainWithoutTheFieldsThatAServerRefuses) {
  ReadingRun run = summary_run(1);
  run.play([&](const Seen& it) {
    const Task& task = run.states.at(run.running.front())->task;
    return task.sampling.template_fields.empty() ? takes_notes(it)
                                                 : failing(FailureKind::BadRequest);
  });
  EXPECT_EQ(run.report().tokens_read, run.report().tokens);
}

TEST(ReadAll, AnswersFromWhatWasReadByTheDeadlineAndSaysSo) {
  ReadingRun run = summary_run(1, {.deadline = 15s});
  run.play(takes_notes);
  EXPECT_LT(run.report().parts_read, run.report().parts);
  EXPECT_NE(run.notes().find("the deadline came first"), std::string::npos);
}

TEST(ReadAll, UsesALongDeadlineAndOutlivesTwoEngines) {
  Plan plan{.deadline = 600s, .layer_deadline = 5s};
  plan.documents = plan_to_read("auto", numbered_text()).documents;
  ReadingRun run(plan, "Summarize.", 2);
  std::set<std::string> died;
  run.play([&](const Seen& it) {
    const bool dies = run.tasks.size() > 5 * (died.size() + 1) && died.insert(it.node).second;
    return dies ? failing(FailureKind::EngineFailed) : takes_notes(it);
  });
  EXPECT_EQ(died.size(), 2U);
  EXPECT_EQ(run.report().parts_read, run.report().parts);
}

TEST(ReadAll, ListsEachItemOnceAndDropsInventedOnes) {
  ReadingRun run(plan_to_read("auto", handbook({"We sell in Oslo.", "Rome and OSLO pay late."})),
                 "Nenne alle Städte.", 2);
  EXPECT_EQ(run.play([](const Seen& it) {
    if (it.has("Rome")) { return Reply{"- Rome\n- OSLO.\n- Atlantis"}; }
    return Reply{it.has("Oslo") ? "- Oslo" : "- None"};
  }),
            "Found 2:\n1. Oslo\n2. Rome");
  EXPECT_EQ(run.report().citations.at(1).quote, "Rome and OSLO pay late.");
  EXPECT_NE(run.notes().find("1 of the readers' items"), std::string::npos);
  EXPECT_NE(run.notes().find("named 3 with the repetitions"), std::string::npos);
}

TEST(ReadAll, HasTheLeaderPutTheItemsIntoTheClientsSchema) {
  Plan plan = plan_to_read("auto", handbook({"Tea costs 3."}));
  plan.formed = true;
  plan.documents = std::make_shared<const Documents>(
      Documents{.files = plan.documents->files, .fields = "name, price"});
  ReadingRun run(plan, "Extract.", 1);
  run.play([](const Seen& it) {
    if (it.is_shown) { return Reply{"{}"}; }
    return Reply{it.has("Tea") ? "- name: Tea, price: 3" : "- none"};
  });
  EXPECT_TRUE(run.tasks.front().has("Wanted of each: name, price"));
  EXPECT_TRUE(run.tasks.back().is_shown);
  EXPECT_TRUE(run.tasks.back().has("1. name: Tea, price: 3"));
}

TEST(Counting, NeedsNoReader) {
  const Plan plan = plan_to_read("auto", handbook({"Ada: Yes.\nAda: No, Ada said.", "Ada: Hm."}));
  ReadingRun quoted(plan, "Wie oft steht „staff“ da?", 2);
  EXPECT_EQ(quoted.play(takes_notes), "“staff” occurs 1200 times.");
  EXPECT_TRUE(quoted.tasks.empty());
  EXPECT_EQ(quoted.report().parts_read, quoted.report().parts);

  ReadingRun turns(plan, "How many turns has Ada?", 2);
  EXPECT_EQ(turns.play([](const Seen&) { return Reply{"Ada"}; }),
            "“Ada” occurs 4 times, 3 of them at the start of a line.");

  ReadingRun words(plan, "The 2 most common words?", 2);
  EXPECT_EQ(words.play(takes_notes), "The most frequent words:\n- about: 1200\n- and: 1200");
}

}  // namespace
}  // namespace murmur::moa::test
