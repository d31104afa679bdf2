#include "lab/eval/judge.h"

#include <gtest/gtest.h>

namespace murmur::eval {
namespace {

Question expecting(std::string answer) {
  Question question;
  question.prompt = "What is the capital of Australia?";
  question.answer = std::move(answer);
  return question;
}

bool is_right(std::string_view text, std::string expected) {
  return is_right(text, expecting(std::move(expected)));
}

TEST(Judge, IgnoresTheFormOfAnAnswer) {
  EXPECT_TRUE(is_right("The answer is **42**.", "42"));
  EXPECT_TRUE(is_right("paris", "Paris"));
  EXPECT_TRUE(is_right("12, 45, 78 ", "12, 45, 78"));
  EXPECT_TRUE(is_right("1,200", "1200"));
  EXPECT_TRUE(is_right("That makes 3 boxes of 6.\nIn all she has $18 left.", "18"));
  EXPECT_TRUE(is_right("It was launched on December 18, 1958.", "1958"));
}

TEST(Judge, FindsAShortAnswerInItsSentence) {
  EXPECT_TRUE(is_right("The capital of Australia is Canberra.", "Canberra"));
  EXPECT_TRUE(is_right("Canberra is the capital of Australia. It lies inland.", "Canberra"));
  EXPECT_TRUE(is_right("The play was written by William Shakespeare.", "William Shakespeare"));
  EXPECT_TRUE(is_right("Yes, it is.", "yes"));
}

TEST(Judge, AcceptsNothingElse) {
  EXPECT_FALSE(is_right("43", "42"));
  EXPECT_FALSE(is_right("", "42"));
  EXPECT_FALSE(is_right("Paris, Texas", "Paris"));
  EXPECT_FALSE(is_right("12, 78, 45", "12, 45, 78"));
  EXPECT_FALSE(is_right("The capital of Australia is Sydney, not Canberra.", "Canberra"));
  EXPECT_FALSE(is_right("Canberra is small. So the answer is Sydney.", "Canberra"));
}

TEST(Judge, ComparesLongTextsLiterally) {
  const char* const text = "a sentence with more words than a closed answer may have";
  EXPECT_TRUE(is_right(std::string(text) + "\n", text));
  EXPECT_FALSE(is_right(std::string(text) + " now", text));
}

TEST(Judge, ReturnsWhatItReadAsTheAnswer) {
  EXPECT_EQ(read_answer("2 and 2 make four.\n\n**4**", expecting("5")), "4");
  EXPECT_EQ(read_answer("The capital of Australia is Sydney.", expecting("Canberra")), "sydney");
  EXPECT_EQ(read_answer("I do not know that, and neither does anybody else here.", expecting("5")),
            "");
}

TEST(Judge, GradesAnswersInAnyScript) {
  const Question capital{.prompt = "澳大利亚的首都是哪里？", .answer = "堪培拉"};
  EXPECT_TRUE(is_right("澳大利亚的首都是堪培拉。", capital));
  EXPECT_FALSE(is_right("澳大利亚的首都是悉尼，不是堪培拉。", capital));
  EXPECT_TRUE(is_right("首都是堪培拉。", Question{.accepted = {"Canberra", "堪培拉"}}));
  EXPECT_FALSE(is_right("它在罗马尼亚。", Question{.accepted = {"罗马"}}));
  EXPECT_TRUE(
      is_right("Gern! Das ist Köln.", Question{.prompt = "Welche Stadt?", .answer = "KÖLN"}));
  EXPECT_TRUE(is_right("Es sind 1.250 Euro.", Question{.prompt = "Wie viel?", .answer = "1250"}));
  EXPECT_FALSE(is_right("It is 1.250 dollars.", Question{.prompt = "How much?", .answer = "1250"}));
}

TEST(Judge, AnAccentMayBeACharacterOfItsOwn) {
  EXPECT_TRUE(is_right("Zürich", Question{.prompt = "Which city?", .answer = "Zu\u0308rich"}));
  EXPECT_TRUE(is_right("Zu\u0308rich", Question{.accepted = {"Bern", "Zürich"}}));
  EXPECT_FALSE(is_right("Basel", Question{.accepted = {"Bern", "Zürich"}}));
}

}  // namespace
}  // namespace murmur::eval
