#include "cli/ask/proposal_board.h"

#include <gtest/gtest.h>

#include "cli/terminal/layout.h"

namespace murmur::cli {
namespace {

ProposalPiece piece(std::uint32_t layer, std::uint32_t seat, std::string node, std::string text) {
  return {layer, seat, std::move(node), std::move(text)};
}

TEST(ProposalBoard, BeforeTheFirstTextEveryProposerIsShownAsWaiting) {
  const ProposalBoard board(1, 2);
  const auto lines = board.lines({60, 24}, 1200ms);
  ASSERT_EQ(lines.size(), 3U);
  EXPECT_NE(lines[0].find("1.20 s, layer 1 of 1: 0 of 2 have ended"), std::string::npos);
  EXPECT_NE(lines[1].find("waiting for its first word"), std::string::npos);
}

TEST(ProposalBoard, ATextGrowsOnItsProposersLine) {
  ProposalBoard board(1, 2);
  board.add(piece(1, 1, "node-3", "The Rhine,\n"), 800ms);
  board.add(piece(1, 1, "node-3", "the Elbe"), 900ms);
  const auto lines = board.lines({60, 24}, 1s);
  EXPECT_EQ(lines[2], "  node-3   0.80 s  The Rhine, the Elbe");
}

TEST(ProposalBoard, ALongTextShowsItsEndWithinTheTerminal) {
  ProposalBoard board(1, 1);
  board.add(piece(1, 0, "node-1", std::string(500, 'x') + " 川 and so on"), 1s);
  for (const unsigned columns : {20U, 40U, 80U}) {
    const auto lines = board.lines({columns, 24}, 1s);
    for (const auto& line : lines) { EXPECT_LT(display_width(line), columns); }
  }
  EXPECT_EQ(board.lines({32, 24}, 1s)[1], "  node-1   1.00 s  … and so on");
}

TEST(ProposalBoard, ACompletedLayerShowsTheBeginningsOfItsTexts) {
  ProposalBoard board(1, 2);
  board.add(piece(1, 0, "node-1", "The Rhine is a river that bends"), 1s);
  const auto lines = board.final_lines({40, 24}, 2s);
  EXPECT_EQ(lines[0], "layer 1 of 1, finished after 2.00 s");
  EXPECT_EQ(lines[1], "  node-1   1.00 s  The Rhine is a rive…");
  EXPECT_EQ(lines[2], "  ?        2.00 s  no text");
}

TEST(ProposalBoard, AnEndedOrLostProposerIsNotShownAsWriting) {
  ProposalBoard board(0, 0);
  for (std::uint32_t seat = 0; seat < 4; ++seat) {
    board.note({1, seat, "node-" + std::to_string(seat), "pending"}, 100ms);
  }
  board.add(piece(1, 1, "node-1", "The Rhine is a river that bends"), 1s);
  board.add(piece(1, 2, "node-2", "The El"), 1s);
  board.note({1, 1, "node-1", "done"}, 2s);
  board.note({1, 2, "node-2", "peer_failed"}, 2s);
  board.note({1, 3, "node-3", "refused"}, 2s);
  const auto lines = board.lines({40, 24}, 3s);
  EXPECT_NE(lines[0].find("3.00 s, layer 1: 3 of 4 have ended"), std::string::npos) << lines[0];
  EXPECT_NE(lines[1].find("waiting for"), std::string::npos) << lines[1];
  EXPECT_EQ(lines[2], "✓ node-1   2.00 s  The Rhine is a rive…") << "the time until its end";
  EXPECT_EQ(lines[3], "✕ node-2   2.00 s  peer failed: The El");
  EXPECT_EQ(lines[4], "✕ node-3   2.00 s  refused");
}

TEST(ProposalBoard, ShowsWhichNodeReadsTheProposals) {
  ProposalBoard board(0, 0);
  for (std::uint32_t seat = 0; seat < 2; ++seat) {
    board.add(piece(1, seat, "node-1", "one"), 1s);
    board.note({1, seat, "node-1", seat == 0 ? "done" : "late"}, 1s);
  }
  board.note({0, 0, "attic", "pending"}, 2s);
  EXPECT_NE(board.lines({80, 24}, 9s)[0].find("9.00 s, attic reads the proposals (1)"),
            std::string::npos);
  EXPECT_EQ(board.final_lines({80, 24}, 9s)[0], "layer 1, finished after 2.00 s");
}

TEST(ProposalBoard, OneNodeMayWriteTheAnswerWithoutProposals) {
  ProposalBoard board(1, 4);
  board.note({.layer = 0, .seat = 0, .node = "attic", .state = "pending"}, 100ms);
  const auto lines = board.lines({60, 24}, 2s);
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_NE(lines[0].find("2.00 s, attic writes the answer"), std::string::npos);
  EXPECT_NE(board.lines({80, 24}, 20s)[0].find("attic has no text yet"), std::string::npos);
  EXPECT_EQ(board.final_lines({60, 24}, 3s), std::vector<std::string>{"attic answers"});
}

TEST(ProposalBoard, ProposersWithoutARowAreCounted) {
  const ProposalBoard board(1, 64);
  const auto lines = board.lines({60, 5}, 1s);
  ASSERT_EQ(lines.size(), 5U);
  EXPECT_EQ(lines.back(), "  and 61 more");
}

TEST(ProposalBoard, SamplesThatHaveEndedMakeRoomForThoseThatAreWritten) {
  ProposalBoard board(0, 0);
  for (std::uint32_t seat = 0; seat < 10; ++seat) {
    board.add({.layer = 1, .seat = seat, .node = "attic", .text = std::to_string(seat)}, 1s);
    board.note({.layer = 1, .seat = seat, .node = "attic", .state = seat < 8 ? "done" : "pending"},
               1s);
  }
  const auto lines = board.lines({.columns = 80, .rows = 5}, 2s);
  ASSERT_EQ(lines.size(), 5U);
  EXPECT_TRUE(lines[0].ends_with("8 of 10 have ended")) << lines[0];
  EXPECT_TRUE(lines[3].ends_with("9")) << lines[3];
  EXPECT_EQ(lines[4], "  and 7 more");
}

TEST(ProposalBoard, ANewLayerBeginsWithEmptySeats) {
  ProposalBoard board(2, 1);
  board.add(piece(1, 0, "node-1", "one"), 1s);
  EXPECT_TRUE(board.is_later(2));
  board.next_layer(2);
  board.add(piece(1, 0, "node-1", " late"), 2s);
  board.add(piece(2, 0, "node-2", "two"), 2s);
  EXPECT_EQ(board.plain_lines(), std::vector<std::string>{"layer 2, node-2: two"});
}

TEST(ProposalBoard, AnImplausibleSeatNumberIsIgnored) {
  ProposalBoard board(1, 1);
  board.add(piece(1, 4'000'000'000U, "liar", "text"), 1s);
  EXPECT_EQ(board.lines({60, 24}, 1s).size(), 2U);
}

TEST(ProposalBoard, APeersTextCannotControlTheTerminal) {
  ProposalBoard board(1, 1);
  board.add(piece(1, 0, "no\x1b[2Jde", "a\x1b[2Jb"), 1s);
  for (const auto& line : board.lines({60, 24}, 1s)) {
    EXPECT_EQ(line.find('\x1b'), std::string::npos);
  }
}

TEST(ProposalBoard, SaysWhyThereIsNoTextYet) {
  for (const std::uint32_t layer : {0U, 1U}) {
    ProposalBoard board(1, 0);
    const auto last_line = [&] { return board.lines({}, 3s).back(); };
    board.note({.layer = layer, .node = "desk", .busy = true}, 0s);
    EXPECT_TRUE(last_line().ends_with("has other questions to answer first")) << last_line();
    board.note({.layer = layer, .node = "desk", .prefill = prompt::Prefill{256, 900}}, 1s);
    EXPECT_TRUE(last_line().ends_with("reads the prompt: 256 of 900 tokens")) << last_line();
    board.note({.layer = layer, .node = "desk", .prefill = prompt::Prefill{512, 900, 14}}, 1s);
    EXPECT_TRUE(last_line().ends_with("512 of 900 tokens, 14 s left")) << last_line();
    board.note({.layer = layer, .node = "desk", .prefill = prompt::Prefill{900, 900}}, 2s);
    EXPECT_EQ(last_line().find("reads"), std::string::npos);
  }
}

}  // namespace
}  // namespace murmur::cli
