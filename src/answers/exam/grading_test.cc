#include "answers/exam/grading.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <utility>

namespace murmur::moa::exam {
namespace {

using Texts = std::initializer_list<std::string_view>;

void expect_grades(const Grader& grader, Texts right, Texts wrong) {
  for (const std::string_view text : right) { EXPECT_TRUE(grader(text)) << text; }
  for (const std::string_view text : wrong) { EXPECT_FALSE(grader(text)) << text; }
}

TEST(ExamGrading, ANumberMayFollowItsReasons) {
  expect_grades(number_grader("What is 13 + 4?", "17", kEnglish),
                {"17", "13 + 4 = 17", "**17**.", "1. Take 13.\n2. Add 4.\nAnswer: 17 apples",
                 "The sum is \\(\\boxed{17}\\).", "Answer: 17.0"},
                {"18", "170", "1.7", "-17", "16 or 17", "17 or 18", "Answer: 17, 18, 19",
                 "15\n16\n17", "It is not 17.\nAnswer: 18"});
}

TEST(ExamGrading, ANumberIsReadAfterEachLanguagesLabelAndInItsDigits) {
  const std::initializer_list<std::pair<const Language*, std::string>> endings{
      {&kChinese, "答案：十七个"},   {&kJapanese, "答え：１７個です。"}, {&kKorean, "답: 17개"},
      {&kRussian, "Ответ: 17 руб."}, {&kArabic, "الإجابة: ١٧"},          {&kHindi, "उत्तर: १७ सेब"},
      {&kThai, "คำตอบ: ๑๗ ผล"}};
  for (const auto& [language, ending] : endings) {
    const std::string prompt = "3 * 4 + 5\n" + std::string(language->reason_first);
    EXPECT_TRUE(number_grader(prompt, "17", *language)("3 * 4 = 12\n" + ending)) << ending;
    EXPECT_FALSE(number_grader(prompt, "12", *language)("3 * 4 = 12\n" + ending)) << ending;
  }
}

TEST(ExamGrading, AnOptionIsOneLetterOrItsText) {
  const std::string prompt = "Which barks?\nA) a dog\nB) a cat\nC) a cow\nD) an owl\nAnswer.";
  expect_grades(
      option_grader(prompt, 'A'),
      {"A", "a", "(A)", "A) a dog", "The answer is **A**.", "a dog",
       "A) a dog\n\nB) is wrong: cats meow.", "A) dog\nB) cat\nC) cow\nD) owl\nAnswer: A"},
      {"B", "A or B", "A, B, C, D", "A) a dog\nB) a cat", "A\nB\nC\nD"});
  expect_grades(option_grader(prompt, 'B'), {"B) A cat"},
                {"A", "Option: A)\nOption: A)\nOption: B)"});
}

TEST(ExamGrading, AFactMayStandInASentenceButNotInAChoice) {
  expect_grades(
      fact_grader("What is the capital of Australia?", {"Canberra"}, {"Paris"}, kEnglish),
      {"canberra", "Sure! The capital of Australia is **Canberra**.", "Canberra, ACT, Australia",
       "The answer is:\n\nCanberra", "Canberra. Many think of Sydney or Melbourne."},
      {"Sydney", "Sydney. Canberra is smaller.", "Sydney or Canberra", "Canberra Paris",
       "1. Canberra\n2. Sydney\n3. Perth", "Canberran"});
}

TEST(ExamGrading, TwoAcceptedNamesAreNoChoice) {
  expect_grades(fact_grader("Which element is W?", {"tungsten", "wolfram"}, {}, kEnglish),
                {"Tungsten (or wolfram)"}, {"Tungsten or wolfram or tin", "Tin or wolfram"});
}

TEST(ExamGrading, AFactIsFoundWithoutSpacesAndWithAnEnding) {
  expect_grades(fact_grader("法国的首都是哪座城市？", {"巴黎"}, {}, kChinese),
                {"法国的首都是巴黎。"}, {"里昂或巴黎", "里昂、巴黎、马赛"});
  expect_grades(fact_grader("Сколько дней в неделе?", {"7", "семь"}, {}, kRussian),
                {"Семь дней.", "В неделе ７ дней."}, {"Восемь", "17", "7,5"});
  expect_grades(fact_grader("Где Кремль?", {"Москв"}, {}, kRussian), {"В Москве."}, {"В Туле."});
}

TEST(ExamGrading, AParagraphsAnswerMayShowItsStepsButNoOtherCandidate) {
  expect_grades(paragraph_grader("612", {"640"}), {"Her team is in room 31, whose code is 612."},
                {"612 or 640", "6120", "31"});
}

TEST(ExamGrading, AFormatAllowsNoFurtherWords) {
  expect_grades(format_grader(R"({"name":"owl"})"), {"```json\n{\n  \"name\": \"owl\"\n}\n```"},
                {R"(Here it is: {"name":"owl"})", "{name: owl}"});
  expect_grades(format_grader("1,2,3"), {"1, 2, 3.", "\"1，2，3\""}, {"1 2 3", "1,2,3,4", "3,2,1"});
}

}  // namespace
}  // namespace murmur::moa::exam
