#include <gtest/gtest.h>

#include <cctype>

#include "answers/reading/reading_test_support.h"
#include "base/text.h"

namespace murmur::moa::test {
namespace {

/// Translates into capitals.
Reply shouting(const Seen& task) {
  std::string_view piece =
      std::string_view(task.prompt).substr(task.prompt.rfind("Translate\n") + 10);
  if (task.has(" becomes \"")) {
    piece = piece.substr(piece.find('"') + 1, piece.find("\".") - piece.find('"') - 1);
  }
  std::string text(trimmed(piece));
  for (char& c : text) { c = static_cast<char>(std::toupper(static_cast<unsigned char>(c))); }
  return {text};
}

ReadingRun translation_of(document::Source source, std::size_t members = 1) {
  Plan plan = plan_to_read("auto", "x");
  plan.documents = std::make_shared<const Documents>(
      Documents{{document::test::named("a.md", std::move(source))}});
  ReadingRun run(plan, "Translate", members);
  return run;
}

TEST(Rewriting, KeepsMarksCodeAndFiguresInPlace) {
  ReadingRun run = translation_of(
      {"## A title\n\n1. first\n   - [x] inner\n\n```\ncode stays\n```\n~~~\ntoo\n~~~\n"
       "This line is surely long enough to have been wrapped at its\nend by hand.\n\n12,5 "
       "%\nhttps://a.example\n请写信到a@b.cn找jo"});
  EXPECT_EQ(run.play(shouting),
            "## A TITLE\n\n1. FIRST\n   - [x] INNER\n\n```\ncode stays\n```\n~~~\ntoo\n~~~\n"
            "THIS LINE IS SURELY LONG ENOUGH TO HAVE BEEN WRAPPED AT ITS END BY HAND.\n\n12,5 "
            "%\nhttps://a.example\n请写信到a@b.cn找JO");
  EXPECT_EQ(run.report().way, "rewrite");
  EXPECT_TRUE(run.report().citations.empty());
  EXPECT_TRUE(run.notes().starts_with("Pieces that were done in parts"));  // for the address
}

TEST(Rewriting, KeepsLinksTagsAndTimesEvenIfTheModelChangesThem) {
  for (const auto& [text, wanted] : std::map<std::string, std::string>{
           {"See the [old path](a.md \"b\") and `run()` there.",
            "SEE THE [OLD PATH](a.md \"b\") AND `run()` THERE."},
           {"---\nkey: value\n---\n![a mill](m.jpg)\n\n    code",
            "---\nkey: value\n---\n![A MILL](m.jpg)\n\n    code"},
           {"Use [this][id] or [id].[^a]\n\n[id]: http://a.example",
            "USE [THIS][id] OR [id].[^a]\n\n[id]: http://a.example"},
           {"<p class=\"a\">some text</p>\n\n<!-- stays -->",
            "<p class=\"a\">SOME TEXT</p>\n\n<!-- stays -->"},
           {"00:01.000 --> 00:02.000 align:start\n{\\an8}<i>so quiet</i>",
            "00:01.000 --> 00:02.000 align:start\n{\\an8}<i>SO QUIET</i>"}}) {
    EXPECT_EQ(translation_of({text}).play(shouting), wanted);
  }
}

TEST(Rewriting, DisarmsOnlyTheLinksThatTheModelHasAdded) {
  ReadingRun run = translation_of({"Please read the [list](a.md) before you leave."});
  EXPECT_EQ(run.play([](const Seen&) { return Reply{"Lies die [Liste](a.md) ![x](//e) <img>."}; }),
            "Lies die [Liste](a.md) ! [x] (//e) < img>.");
  EXPECT_EQ(run.tasks.size(), 1U);
  EXPECT_EQ(translation_of({"Some more text[^1] and so on"}).play([](const Seen&) {
    return Reply{"Text ![^1](//e) mehr"};
  }),
            "Text ! [^1] (//e) mehr");
}

TEST(Rewriting, DoesTablesCellByCellAndEqualCellsOnce) {
  ReadingRun csv =
      translation_of(document::test::table_of("item,cost\n\"tea, green\",5\nmilk,\"1,5\"\nmilk,7"));
  EXPECT_EQ(csv.play(shouting), "ITEM,COST\n\"TEA, GREEN\",5\nMILK,\"1,5\"\nMILK,7");
  EXPECT_EQ(csv.tasks.size(), 4U);
  document::Source made = document::test::table_of("item | cost\ntea | 5", '|');
  made.has_lines = false;
  EXPECT_EQ(translation_of(made).play(shouting), "| ITEM | COST |\n| --- | --- |\n| TEA | 5 |");
}

TEST(Rewriting, SharesALongTextAndSendsItInOrderWhileItGrows) {
  std::string text;
  std::string wanted;
  for (int i = 0; i < 150; ++i) {
    text += "This is the paragraph " + std::to_string(i) + ".\n\n";
    wanted += "THIS IS THE PARAGRAPH " + std::to_string(i) + ".\n\n";
  }
  ReadingRun run = translation_of({text}, 2);
  EXPECT_EQ(run.play(shouting) + "\n\n", wanted);
  EXPECT_EQ(run.answer().text, "");
  EXPECT_GT(run.count([](const Seen& it) { return it.node == "node-1"; }), 50U);
  EXPECT_GT(run.count([](const Seen& it) { return it.node == "node-2"; }), 50U);
}

TEST(Rewriting, NamesThePiecesThatWentWrong) {
  ReadingRun run =
      translation_of({"The first one is fine.\n\nThe second one fails always.\n\nThe rent is 950 a "
                      "month.\n\nThis one comes back again."});
  const std::string answer = run.play([](const Seen& task) {
    if (task.has("second")) { return Reply{""}; }
    if (task.has("comes back")) { return Reply{"This one comes back again."}; }
    return task.has("rent") ? Reply{"THE RENT IS 590 A MONTH."} : shouting(task);
  });
  EXPECT_EQ(answer,
            "THE FIRST ONE IS FINE.\n\nThe second one fails always.\n\nTHE RENT IS 590 A "
            "MONTH.\n\nThis one comes back again.");
  for (const char* note : {"unchanged: 1. The first is “The second", "untranslated: 1",
                           "differ from the original: 1"}) {
    EXPECT_NE(run.notes().find(note), std::string::npos) << note;
  }
}

TEST(Rewriting, FailsIfNoModelDoesAnything) {
  ReadingRun run = translation_of({"Just a few words of text."});
  EXPECT_EQ(run.play([](const Seen&) { return failing(FailureKind::EngineFailed); }),
            "no_proposals");
}

}  // namespace
}  // namespace murmur::moa::test
