#include "cli/terminal/layout.h"

#include <gtest/gtest.h>

#include <initializer_list>

namespace murmur::cli {
namespace {

TEST(TextWidth, CountsColumnsInsteadOfBytes) {
  EXPECT_EQ(display_width("river"), 5U);
  EXPECT_EQ(display_width("Fluß"), 4U);
  EXPECT_EQ(display_width("川"), 2U);
  EXPECT_EQ(display_width("e\u0301"), 1U);  // e and a combining accent
  EXPECT_EQ(display_width("🙂"), 2U);
  EXPECT_EQ(display_width(""), 0U);
}

TEST(TextWidth, KnowsAllOfUnicode) {
  EXPECT_EQ(display_width("✅"), 2U);
  EXPECT_EQ(display_width("🟢"), 2U);
  EXPECT_EQ(display_width("\u0e17\u0e35\u0e48"), 1U);  // Thai: a letter with two marks
  EXPECT_EQ(display_width("👍🏽"), 2U);
}

TEST(TextWidth, ACutTextFillsItsColumnsAndIsMarked) {
  EXPECT_EQ(cut_end("three rivers", 12), "three rivers");
  EXPECT_EQ(cut_end("three rivers", 6), "three…");
  EXPECT_EQ(cut_begin("three rivers", 7), "…rivers");
  EXPECT_EQ(cut_begin("three rivers", 12), "three rivers");
}

TEST(TextWidth, ACutNeverSplitsACharacter) {
  EXPECT_EQ(cut_end("川川川", 5), "川川…");
  EXPECT_EQ(cut_end("川川川", 4), "川…");
  EXPECT_EQ(cut_begin("川川川", 4), "…川");
  EXPECT_EQ(cut_end("ab", 0), "");
  EXPECT_EQ(cut_begin("ab", 1), "…");
}

TEST(TextWidth, TheEndOfAVeryLongTextIsFoundWithoutReadingItAll) {
  const std::string text = std::string(1U << 20U, 'x') + "end";
  EXPECT_EQ(cut_begin(text, 4), "…end");
  EXPECT_EQ(display_width(cut_begin(std::string(1U << 20U, 'x'), 40)), 40U);
}

TEST(TextWidth, PaddingCountsColumns) {
  EXPECT_EQ(pad_right("川", 4), "川  ");
  EXPECT_EQ(pad_left("7", 3), "  7");
  EXPECT_EQ(pad_right("long", 2), "long");
}

TEST(TextWidth, OneLineHasNoBreaksAndNoControls) {
  EXPECT_EQ(one_line("  a\r\n\tb\x1b[31m c "), "a b [31m c");
  EXPECT_EQ(one_line("a\xff"), "a?");
  EXPECT_EQ(one_line("\n\n"), "");
}

TEST(TextWidth, AModelsTextCannotControlTheTerminal) {
  EXPECT_EQ(without_controls("a\n\tb\x1b]0;owned\x07"), "a\n\tb]0;owned");
  EXPECT_EQ(without_controls("a\u009bb\u202ec"), "abc");  // the C1 form of an escape; right-to-left
  EXPECT_EQ(without_controls("\xc3"), "?");
}

std::string wrapped(std::initializer_list<std::string_view> pieces, std::size_t columns) {
  WordWrap wrap;
  std::string text;
  for (const std::string_view piece : pieces) { text += wrap.add(piece, columns); }
  return text + wrap.finish(columns);
}

TEST(WordWrap, BreaksBetweenWordsThatArriveInPieces) {
  EXPECT_EQ(wrapped({"birds of pr", "ey"}, 10), "birds of\nprey");
  EXPECT_EQ(wrapped({"birds of prey"}, 13), "birds of prey");
  EXPECT_EQ(wrapped({"one\ntwo three"}, 7), "one\ntwo\nthree");
}

TEST(WordWrap, KeepsIndentationAndLeavesLongWordsToTheTerminal) {
  EXPECT_EQ(wrapped({"  if x:\n    y()"}, 20), "  if x:\n    y()");
  EXPECT_EQ(wrapped({"aaaaaaaaaaaa b"}, 8), "aaaaaaaaaaaa b");
}

TEST(WordWrap, ALineMayBreakAfterAnyWideCharacter) {
  WordWrap wrap;
  EXPECT_EQ(wrap.add("川川川", 4), "川川\n川") << "and none is held back";
}

Table three_nodes() {
  Table table({{"node"}, {"model"}, {"tokens", Table::Align::Right}});
  table.add({"node-1", "tiny-1", "7"});
  table.add({"node-2", "川の模型", "120"});
  return table;
}

TEST(Table, ColumnsAreAsWideAsTheirWidestCell) {
  EXPECT_EQ(three_nodes().render(80),
            "node    model     tokens\n"
            "node-1  tiny-1         7\n"
            "node-2  川の模型     120\n");
}

TEST(Table, ANarrowTerminalCutsTheLongestTextFirst) {
  EXPECT_EQ(three_nodes().render(22),
            "node    model   tokens\n"
            "node-1  tiny-1       7\n"
            "node-2  川の…      120\n");
}

TEST(Table, NumbersAreNeverCut) {
  EXPECT_EQ(three_nodes().render(1),
            "node    model   tokens\n"
            "node-1  tiny-1       7\n"
            "node-2  川の…      120\n");
}

TEST(Table, ACellStaysOnOneLine) {
  Table table({{"node"}});
  table.add({"a\n\x1b[2Jb"});
  EXPECT_EQ(table.render(80), "node\na [2Jb\n");
}

}  // namespace
}  // namespace murmur::cli
