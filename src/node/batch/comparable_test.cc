#include "node/batch/comparable.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace murmur::batch {
namespace {

bool agree(std::string_view question, std::string_view first, std::string_view second) {
  const std::optional<std::string> form = comparable(question, first);
  return form && form == comparable(question, second);
}

TEST(Comparable, ALabelIsFoundInItsSpellings) {
  const std::vector<std::string> labels{"Needs a reply by the end of this week", "C", "C++",
                                        "垃圾"};
  EXPECT_EQ(comparable("?", "**needs a reply by the end of this week.**", labels), labels[0]);
  EXPECT_EQ(comparable("?", "<think>C?</think>\n\"C++\"", labels), "C++");
  EXPECT_EQ(comparable("?", "C", labels), "C");
  EXPECT_EQ(comparable("?", "垃圾。", labels), "垃圾");
}

TEST(Comparable, JsonAgreesByItsValue) {
  EXPECT_TRUE(agree("?", R"({"town": "Köln", "sum": 12.50, "tags": ["😀", null]})",
                    "```json\n{\"tags\":[\"\\ud83d\\ude00\",null],\"sum\":1.25e1,"
                    "\"town\":\" k\\u00f6ln\"}\n```"));
  EXPECT_FALSE(agree("?", R"({"sum": 1})", R"({"sum": -1})"));
  EXPECT_FALSE(agree("?", R"({"sum": 1})", R"({"sum": "1e0"})"));
  EXPECT_FALSE(agree("?", "[1, 2]", "[2, 1]"));
  EXPECT_FALSE(agree("?", "[[1], 2]", "[[1, 2]]"));
  EXPECT_FALSE(agree("?", "[12345678901234567890]", "[12345678901234567891]"));
}

TEST(Comparable, OtherTextIsNoJson) {
  for (const char* text : {"", "{", "[1,]", "[1 2]", R"({"a" 1})", "{1:1}", R"(["\u12"])", R"(["\)",
                           R"(["a)", "[1e]", "[1e99999999999]", "[] []"}) {
    EXPECT_FALSE(normal_json(text)) << text;
  }
  EXPECT_FALSE(normal_json(std::string(100'000, '[') + std::string(100'000, ']')));
}

TEST(Comparable, FinalAnswersAgreeInAnyLanguage) {
  EXPECT_TRUE(agree("Is this review positive or negative? I loved it.", "Positive.", "positive"));
  EXPECT_FALSE(agree("Is this review positive or negative? I loved it.", "Positive", "Negative"));
  EXPECT_TRUE(agree("Wie viel ist 6 mal 7?", "Sechs mal sieben, also:\nAntwort: 42", "42"));
  EXPECT_TRUE(agree("六乘以七等于多少？", "答案是４２。", "42"));
}

TEST(Comparable, FreeTextIsNot) {
  const std::string prose =
      "The writer thanks the shop for the quick delivery, complains about the scratched lid, and "
      "asks for a new one. She adds that she will order again if that comes before Friday.";
  EXPECT_EQ(comparable("Summarise this letter.", prose), std::nullopt);
  EXPECT_EQ(comparable("Summarise this letter.", "**Summary**\n\n" + prose), std::nullopt);
  EXPECT_EQ(comparable("?", R"({"language": "en", "summary": ")" + prose + "\"}"), std::nullopt);
}

}  // namespace
}  // namespace murmur::batch
