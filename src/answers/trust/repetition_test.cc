#include "answers/trust/repetition.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "answers/run/run_test_support.h"

namespace murmur::moa {
namespace {

using test::times;

bool repeats_itself(std::string_view text) {
  LoopWatch watch;
  watch.push(text);
  return watch.repeats();
}

TEST(Repetition, DetectsALoopAtTheEnd) {
  EXPECT_TRUE(repeats_itself("A good start. " + times("and then ", 8)));
  EXPECT_TRUE(repeats_itself(times("This sentence comes back again and again. ", 4)));
}

TEST(Repetition, LeavesOrdinaryTextAlone) {
  EXPECT_FALSE(repeats_itself(""));
  EXPECT_FALSE(repeats_itself("no no no, that is not it"));
  EXPECT_FALSE(
      repeats_itself("The cat sat on the mat, the dog sat on the log, and so they stayed."));
}

TEST(Repetition, IgnoresLinesOfDashesAndLongNumbers) {
  EXPECT_FALSE(repeats_itself("Title\n" + times("-", 80)));
  EXPECT_FALSE(repeats_itself("| a | b |\n" + times("|---", 20)));
  EXPECT_FALSE(repeats_itself("1" + times("0", 100)));
}

TEST(Repetition, IgnoresALoopThatEnded) {
  EXPECT_FALSE(
      repeats_itself(times("row row ", 8) + "your boat, gently down the stream, my dear."));
}

TEST(Repetition, KeepsTheFirstRoundOfALoop) {
  EXPECT_EQ(without_loop("A good start. " + times("and then ", 8)), "A good start. and then");
  EXPECT_EQ(without_loop(times("Yes. ", 20)), "Yes. ");
  // The byte before the loop equals the last byte of its unit, and lies within a character.
  EXPECT_EQ(without_loop("\xc3\xa9" + times("x\xc4\xa9", 20)), "\xc3\xa9x");
  EXPECT_EQ(without_loop("no loop\n"), "no loop\n");
}

TEST(Repetition, IsDetectedWhileTheTextIsWritten) {
  LoopWatch watch;
  for (int i = 0; i < 2000; ++i) {
    watch.push(std::to_string(i) + " ");
    ASSERT_FALSE(watch.repeats()) << i;
  }
  int rounds = 0;
  for (; rounds < 100 && !watch.loops(); ++rounds) { watch.push("and then "); }
  EXPECT_EQ(rounds, 29);  // 256 bytes
}

TEST(Repetition, IgnoresAnArrayOfZeros) {
  LoopWatch watch;
  for (int i = 0; i < 64; ++i) { watch.push("0, "); }
  EXPECT_TRUE(watch.repeats());
  EXPECT_FALSE(watch.loops());
  watch.push("1};");
  EXPECT_FALSE(watch.repeats());
}

}  // namespace
}  // namespace murmur::moa
