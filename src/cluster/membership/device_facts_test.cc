#include "cluster/membership/device_facts.h"

#include <gtest/gtest.h>

namespace murmur::membership {
namespace {

std::string verdict_on_name(std::string_view text) {
  const auto name = to_display_name(text);
  if (name) { return "[" + *name + "]"; }
  return name.error() == NameFault::TooLong ? "too long" : "not printable";
}

TEST(DisplayName, MayBeInAnyScript) {
  for (const std::string name : {"Annas Laptop", "客廳電腦", "Büro <b>\"1\"</b>", "מחשב", "कंप्यूटर",
                                 "لپ\u200Cتاپ", "👩\u200D💻", "❤\uFE0F", "Cafe\u0301"}) {
    EXPECT_EQ(verdict_on_name(name), "[" + name + "]");
  }
}

TEST(DisplayName, LosesTheSpacesAtItsEnds) {
  EXPECT_EQ(verdict_on_name("  a b\u00A0"), "[a b]");
  EXPECT_EQ(verdict_on_name("\u3000客廳\u3000電腦\u3000"), "[客廳\u3000電腦]");
  EXPECT_EQ(verdict_on_name(" \u3000"), "[]");
}

TEST(DisplayName, HasAtMost64Bytes) {
  const std::string longest(64, 'x');
  EXPECT_EQ(verdict_on_name(" " + longest + " "), "[" + longest + "]");
  EXPECT_EQ(verdict_on_name(longest + "x"), "too long");
  EXPECT_EQ(verdict_on_name(std::string(62, 'x') + "電"), "too long");
}

TEST(DisplayName, HidesNothing) {
  const std::string override_direction{'\xE2', '\x80', '\xAE'};
  const std::string isolate_direction{'\xE2', '\x81', '\xA7'};
  for (const std::string& bad :
       {std::string("\n"), std::string("\x1b"), std::string(1, '\0'), std::string("\xC2\x9B"),
        override_direction, isolate_direction, std::string("\xE2\x80\x8F"), std::string("\xD8\x9C"),
        std::string("\u200B"), std::string("\uFEFF"), std::string("\u3164"), std::string("\xC3"),
        std::string("\uFFFD")}) {
    EXPECT_EQ(verdict_on_name("x" + bad + "y"), "not printable") << testing::PrintToString(bad);
  }
  EXPECT_EQ(verdict_on_name("\u200D \uFE0F"), "not printable");
}

}  // namespace
}  // namespace murmur::membership
