#include "base/numbers.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace murmur {
namespace {

TEST(Numbers, AWholeTextHasNothingBesideItsNumber) {
  EXPECT_EQ(as_number<int>("-12"), -12);
  EXPECT_EQ(as_number<unsigned>("fF", 16), 255U);
  for (const char* text : {"", " 1", "1 ", "+1", "-1", "1.0", "256"}) {
    EXPECT_FALSE(as_number<std::uint8_t>(text)) << text;
  }
}

TEST(Numbers, ARangeHasItsEndsAndNoNan) {
  EXPECT_EQ(as_number_within("0", 0.0, 2.5), 0.0);
  EXPECT_EQ(as_number_within("2.5", 0.0, 2.5), 2.5);
  for (const char* text : {"-0.1", "2.6", "nan"}) {
    EXPECT_FALSE(as_number_within(text, 0.0, 2.5)) << text;
  }
}

TEST(Numbers, OnlyANumberThatFitsIsTaken) {
  std::string_view rest = "300h";
  EXPECT_FALSE(take_leading<std::uint8_t>(rest));
  EXPECT_EQ(take_leading<int>(rest), 300);
  EXPECT_EQ(rest, "h");
  EXPECT_EQ(number_or(rest, 7), 7);
}

}  // namespace
}  // namespace murmur
