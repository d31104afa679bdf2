#include <gtest/gtest.h>

#include "answers/reading/reading_test_support.h"

namespace murmur::moa::test {
namespace {

constexpr const char* kHouseRules =
    "The tenant pays 1,250.50 euros a month. The tenant may keep birds, but snakes are forbidden. "
    "The tenant sweeps the stairs on Fridays. Ring Marta Quist if the boiler fails.";

/// Plays the turns of one chat on two equal members, and expects one call for each.
struct FileChat {
  Plan plan;
  prompt::Conversation messages = {};
  ReadingMemory memory = {};
  Seen call = {};
  std::string notes = {};

  ReadingReport turn(const std::string& question, const std::string& reply) {
    messages.push_back({prompt::Role::User, question});
    ReadingRun run(plan, messages, 2);
    // The estimates of the two change places from turn to turn.
    run.cluster.all =
        messages.size() % 4 == 1 ? members_with({0.5, 0.8}) : members_with({0.8, 0.5});
    for (Member& member : run.cluster.all) { member.model = "same"; }
    run.cluster.remembered = memory;
    EXPECT_EQ(run.play([&](const Seen&) { return Reply{reply}; }), reply);
    EXPECT_EQ(run.tasks.size(), 1U) << question;
    messages.push_back({prompt::Role::Assistant, reply});
    memory = run.cluster.remembered;
    call = run.tasks.back();
    notes = run.notes();
    return run.report();
  }
};

TEST(Transcript, OnlyGrowsAtItsEndAndStaysOnOneMember) {
  for (const std::string& text :
       {std::string(kHouseRules), handbook({"Snakes are forbidden.", "Marta mends boilers."})}) {
    FileChat chat{plan_to_read("auto", text)};
    chat.turn("Are snakes allowed?", "Snakes are forbidden.");
    for (const char* question :
         {"Who mends boilers?", "Translate your answer into German.", "Thanks!"}) {
      const Seen before = chat.call;
      chat.turn(question, "Marta.");
      EXPECT_TRUE(chat.call.prompt.starts_with(before.prompt)) << question;
      EXPECT_EQ(chat.call.node, before.node);
    }
  }
}

TEST(Transcript, KeepsALaterFileInItsTurnAndLosesNoFileWithItsMemory) {
  FileChat chat{plan_to_read("auto", kHouseRules)};
  chat.turn("Who is named?", "Marta Quist.");
  Documents both = *chat.plan.documents;
  both.files.push_back(document::test::named("note.txt", {"Oskar has the key."}));
  for (const bool is_new : {true, false}) {
    both.files.back().is_new = is_new;
    chat.plan.documents = std::make_shared<const Documents>(both);
    const Seen before = chat.call;
    EXPECT_EQ(chat.turn("Who has the key?", "Oskar.").citations.at(0).file, "note.txt");
    EXPECT_TRUE(chat.call.prompt.starts_with(before.prompt));
  }
  chat.memory = {};
  chat.turn("Who has the key?", "Oskar.");
  EXPECT_TRUE(chat.call.has("Oskar has the key.") && chat.call.has(kHouseRules));
}

TEST(Transcript, FramesEachQuestionInItsOwnLanguage) {
  FileChat chat{plan_to_read("auto", kHouseRules)};
  chat.turn("Wer ist der Vermieter?", "Marta Quist.");
  chat.turn("Who owns Los Robles del Sur?", "Marta Quist.");
  EXPECT_TRUE(chat.call.has("Frage: Wer ist der Vermieter? (falls angegeben)\nAntworte mit"));
  EXPECT_TRUE(chat.call.has("del Sur? (if stated)"));
}

TEST(CheckAfter, CitesOnlyWhatSupportsAFact) {
  FileChat chat{plan_to_read("auto", kHouseRules)};
  const ReadingReport pets =
      chat.turn("Are pets allowed?",
                "The tenant may keep birds. If the tenant wants snakes, that is forbidden.");
  ASSERT_EQ(pets.citations.size(), 1U);
  EXPECT_TRUE(pets.citations[0].quote.ends_with("forbidden."));
  EXPECT_EQ(chat.turn("Wie hoch ist die Miete?", "Die Miete ist 1.250,5 Euro.").citations.size(),
            1U);
  EXPECT_EQ(chat.notes, "");
  for (const char* request : {"Write a short mail to her about it.", "Thank you!"}) {
    const ReadingReport report = chat.turn(request, "Dear Marta Quist, the boiler fails.");
    EXPECT_TRUE(report.found && report.citations.empty() && report.notes.empty()) << request;
  }
}

TEST(CheckAfter, MarksWhatTheFileLacksAndKeepsTheModelsWords) {
  FileChat chat{plan_to_read("auto", kHouseRules)};
  chat.turn("Who gets the deposit?", "1. You pay 250.50 euros to Peter Lund, not to Marta Quist.");
  EXPECT_EQ(chat.notes, "Not in the text that was read, so check: 250.50, Peter Lund.");
  EXPECT_TRUE(chat.turn("Where can I park?", "Behind the garden.").citations.empty());
  EXPECT_TRUE(chat.notes.starts_with("No sentence in the text matches"));
  EXPECT_FALSE(chat.turn("Gibt es einen Aufzug?", "Dazu steht nichts im Text.").found);
}

}  // namespace
}  // namespace murmur::moa::test
