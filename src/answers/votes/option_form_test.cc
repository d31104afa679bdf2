#include "answers/votes/option_form.h"

#include <gtest/gtest.h>

namespace murmur::moa {
namespace {

TEST(OptionForm, ReadsTheOptionsOfAQuestion) {
  const std::vector<std::string> both{" red ", " dark blue "};
  EXPECT_EQ(listed_options("which?\na) red\nb) dark blue.\nbe brief."), both);
  EXPECT_EQ(listed_options("which? (a) red (b) dark blue"), both);
  EXPECT_TRUE(listed_options("is f(a) less than f(b) here?").empty());
}

TEST(OptionForm, AnArticleOrAnArgumentIsNoOption) {
  EXPECT_EQ(as_option("a red one"), std::nullopt);
  EXPECT_EQ(last_option("it is b) the value of f(x)"), "b");
}

TEST(OptionForm, AnOptionsTextStandsForItUnlessThatIsAmbiguous) {
  const auto options = listed_options("a) red b) blue c) red and blue");
  EXPECT_EQ(quoted_option("the sky is blue", options), "b");
  EXPECT_EQ(quoted_option("it is red and blue", options), "c");
  EXPECT_EQ(quoted_option("blue or red", options), std::nullopt);
  EXPECT_EQ(quoted_option("it is not red", options), std::nullopt);
}

TEST(OptionForm, ARejectedOptionIsNotTheAnswer) {
  for (const char* line :
       {"the correct option is (b), not (d).", "it is not (a). (b) is right",
        "conclusion: (b). eliminated: (a), (c) and (d).", "it is not (a), so it is (b)",
        "take (b) rather than option (c)", "it's not (a), (b) is correct",
        "it is none other than (b)", "it is (b); it isn't (c) or (d)"}) {
    EXPECT_EQ(last_option(line), "b") << line;
  }
}

}  // namespace
}  // namespace murmur::moa
