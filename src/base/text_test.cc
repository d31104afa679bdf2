#include "base/text.h"

#include <gtest/gtest.h>

namespace murmur {
namespace {

TEST(Utf8, AcceptsEveryLengthOfSequence) {
  EXPECT_TRUE(is_valid_utf8("a\xc3\xa9\xe6\xbc\xa2\xf0\x9f\x98\x80"));
}

TEST(Utf8, RefusesWhatIsNotUtf8) {
  EXPECT_FALSE(is_valid_utf8("\xff"));
  EXPECT_FALSE(is_valid_utf8("\xc3"));              // cut
  EXPECT_FALSE(is_valid_utf8("\xc0\x80"));          // overlong NUL
  EXPECT_FALSE(is_valid_utf8("\xed\xa0\x80"));      // surrogate
  EXPECT_FALSE(is_valid_utf8("\xf4\x90\x80\x80"));  // over U+10FFFF
  EXPECT_FALSE(is_valid_utf8("\x80"));              // continuation alone
}

TEST(Utf8, PrefixNeverSplitsACharacter) {
  EXPECT_EQ(utf8_prefix("a\xc3\xa9z", 2), "a");
  EXPECT_EQ(utf8_prefix("a\xc3\xa9z", 3), "a\xc3\xa9");
  EXPECT_EQ(utf8_prefix("abc", 9), "abc");
  EXPECT_EQ(utf8_prefix("\xf0\x9f\x98\x80", 3), "");
}

TEST(Printable, LeavesTextAsItIs) {
  EXPECT_EQ(printable(""), "");
  EXPECT_EQ(printable("attic, Küche 🐟 至"), "attic, Küche 🐟 至");
}

TEST(Printable, ReplacesWhatControlsATerminalOrForgesALine) {
  EXPECT_EQ(printable("evil\x1b[31mRED\nline2\r\x7f"), "evil?[31mRED?line2??");
  EXPECT_EQ(printable("a\xC2\x9B"
                      "31m"),
            "a?31m");  // CSI as one character
  EXPECT_EQ(printable("a\xE2\x80\xAE"
                      "b\xE2\x81\xA6"
                      "c"),
            "a?b?c");  // directions
  EXPECT_EQ(printable("a\xE2\x80\xA8"
                      "b"),
            "a?b");  // a line separator
}

TEST(Printable, ReplacesEachByteOfInvalidUtf8) { EXPECT_EQ(printable("a\xFF\xC3z"), "a??z"); }

TEST(Trimmed, IsATextWithoutTheWhiteSpaceAtItsEnds) {
  EXPECT_EQ(trimmed(" \t two words\r\n"), "two words");
  EXPECT_EQ(trimmed("x"), "x");
  EXPECT_EQ(trimmed(" \r\n\t"), "");
  EXPECT_EQ(trimmed(""), "");
}

TEST(Folded, HasSingleSpacesBetweenWords) {
  EXPECT_EQ(folded("\n two \t\r\n  words\n"), "two words");
  EXPECT_EQ(folded(" \n "), "");
}

}  // namespace
}  // namespace murmur
