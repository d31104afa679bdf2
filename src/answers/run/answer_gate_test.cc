#include "answers/run/answer_gate.h"

#include <gtest/gtest.h>

#include <string>

#include "answers/tuning.h"

namespace murmur::moa {
namespace {

/// Returns a text of `bytes` bytes without a loop.
std::string prose(std::size_t bytes) {
  std::string text;
  for (int word = 1; text.size() < bytes; ++word) {
    text += std::to_string(word * word) + " apples ";
  }
  return text.substr(0, bytes);
}

TEST(AnswerGate, UnguardedPassesEverythingOnAtOnce) {
  AnswerGate gate;
  EXPECT_EQ(gate.push("a"), "a");
  EXPECT_EQ(gate.push("b"), "b");
  EXPECT_EQ(gate.held(), "");
  EXPECT_EQ(gate.text(), "ab");
}

TEST(AnswerGate, UnguardedPassesLoopsOnButNoticesAnEndlessOne) {
  AnswerGate gate;
  for (int i = 0; i < 100; ++i) { EXPECT_EQ(gate.push("and then "), "and then "); }
  EXPECT_FALSE(gate.looping());
  for (int i = 0; i < 50; ++i) { (void)gate.push("and then "); }
  EXPECT_TRUE(gate.looping());
}

TEST(AnswerGate, GuardedHoldsBackTheBeginning) {
  const std::string text = prose(kTuning.texts.held_bytes);
  AnswerGate gate(kTuning.texts.held_bytes);
  EXPECT_EQ(gate.push(std::string_view(text).substr(0, text.size() - 1)), "");
  EXPECT_FALSE(gate.anything_sent());
  EXPECT_EQ(gate.push(std::string_view(text).substr(text.size() - 1)), text);
  EXPECT_TRUE(gate.anything_sent());
  EXPECT_EQ(gate.push("more"), "more");  // from here on as it comes
}

TEST(AnswerGate, HoldsBackAllOfAShortText) {
  AnswerGate gate(kTuning.texts.held_bytes);
  EXPECT_EQ(gate.push("Because."), "");
  EXPECT_EQ(gate.held(), "Because.");
}

TEST(AnswerGate, SendsNothingOfALoopAtTheBeginning) {
  AnswerGate gate(kTuning.texts.held_bytes);
  std::string sent;
  for (int i = 0; i < 100; ++i) { sent += gate.push("and then "); }
  EXPECT_EQ(sent, "");
  EXPECT_TRUE(gate.looping());
  EXPECT_FALSE(gate.anything_sent());
}

TEST(AnswerGate, StopsALaterLoopWhereItShows) {
  AnswerGate gate(kTuning.texts.held_bytes);
  const std::string start = prose(kTuning.texts.held_bytes);
  std::string sent = gate.push(start);
  for (int i = 0; i < 100; ++i) { sent += gate.push("and then "); }
  EXPECT_TRUE(gate.looping());
  EXPECT_TRUE(sent.starts_with(start));
  EXPECT_LT(sent.size(), start.size() + 60);
}

TEST(AnswerGate, SendsAnArrayOfZerosOnceItEnds) {
  AnswerGate gate(kTuning.texts.held_bytes);
  std::string text = prose(kTuning.texts.held_bytes) + " int a[] = {";
  std::string sent = gate.push(text);
  for (int i = 0; i < 64; ++i) {
    text += "0, ";
    sent += gate.push("0, ");
  }
  text += "1};";
  sent += gate.push("1};");
  EXPECT_EQ(sent, text);
  EXPECT_FALSE(gate.looping());
}

TEST(AnswerGate, SendsTheTextWithoutGaps) {
  const std::string text = prose(2000);
  for (std::size_t piece = 1; piece < 700; piece += 37) {
    AnswerGate gate(kTuning.texts.held_bytes);
    std::string sent;
    for (std::size_t at = 0; at < text.size(); at += piece) {
      sent += gate.push(std::string_view(text).substr(at, piece));
    }
    sent += gate.held();
    EXPECT_EQ(sent, text) << "in pieces of " << piece;
  }
}

}  // namespace
}  // namespace murmur::moa
