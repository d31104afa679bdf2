#include "answers/kind/signs.h"

#include <gtest/gtest.h>

namespace murmur::moa {
namespace {

/// Returns "?" for each question, ":" for each sentence before material, and "." for the others.
std::string outline_of(std::string_view prompt) {
  std::string outline;
  for (const PromptSentence& sentence : signs_of(prompt).sentences) {
    const char statement = sentence.introduces ? ':' : '.';
    outline += sentence.has_question_mark ? '?' : statement;
  }
  return outline;
}

TEST(PromptSigns, SentencesEndInEveryScript) {
  EXPECT_EQ(outline_of("It rains. Who has a hat?"), ".?");
  EXPECT_EQ(outline_of("下雨了。谁有帽子？"), ".?");
  EXPECT_EQ(outline_of("बारिश है। टोपी किसके पास है?"), ".?");
  EXPECT_EQ(outline_of("إنها تمطر. من لديه قبعة؟"), ".?");
  EXPECT_EQ(outline_of("Βρέχει. Ποιος έχει καπέλο;"), ".?");
  EXPECT_EQ(outline_of("it rains; nobody has a hat"), ".");
  EXPECT_EQ(outline_of(" \n"), "");
}

TEST(PromptSigns, AbbreviationsQuotationsAndWrappedLinesEndNoSentence) {
  EXPECT_EQ(outline_of("Which U.S. state did Mr. Lee leave?"), "?");
  EXPECT_EQ(outline_of("Wer regierte im 19. Jahrhundert?"), "?");
  EXPECT_EQ(outline_of("Sing \"Who? Me? Yes.\" for us"), ".");
  EXPECT_EQ(outline_of("Who was the first\nto arrive?"), "?");
}

TEST(PromptSigns, AColonOrABlankLineIntroducesMaterial) {
  EXPECT_EQ(outline_of("Translate: Who is there?"), ":?");
  EXPECT_EQ(outline_of("翻译：谁在那里？"), ":?");
  EXPECT_EQ(outline_of("Shorten this.\n\nIt rains."), ":.");
  EXPECT_EQ(outline_of("Come at 9:30 to this place:"), ".");
}

TEST(PromptSigns, QuantitiesCountInAnyNumerals) {
  for (const char* two : {"1,250.5 and 3", "١٢ و ٣", "১২ আর ৩", "１２と３", "十七乘以二十四"}) {
    EXPECT_EQ(signs_of(two).numbers, 2U) << two;
  }
  EXPECT_EQ(signs_of("An mp3 of 1969").numbers, 0U);
  EXPECT_EQ(signs_of("1. Wash\n2. Dry").numbers, 0U);
  EXPECT_EQ(signs_of("这是什么，一个苹果").numbers, 0U);
  EXPECT_EQ(signs_of("Sort 52, 17, 88").numbers, 1U);
}

TEST(PromptSigns, FormulasDifferFromDatesAndPrices) {
  for (const char* formula : {"17*24", "１７×２４", "90-17", "Is 90 - 17 odd?", "Find $x^2$."}) {
    EXPECT_TRUE(signs_of(formula).has_formula) << formula;
  }
  for (const char* text : {"The war of 1914-1918", "After 9/11", "From $5 to $8", "5 $ or 8 $"}) {
    EXPECT_FALSE(signs_of(text).has_formula) << text;
  }
}

TEST(PromptSigns, CodeHasAFenceOrSeveralStatements) {
  EXPECT_TRUE(signs_of("```\nprint(1)\n```").has_code);
  EXPECT_TRUE(signs_of("a = 1;\nb = 2;").has_code);
  EXPECT_FALSE(signs_of("Ποιος;\nΠού;").has_code);
  EXPECT_FALSE(signs_of("Find the area.\n[asy]\ndraw(a);\ndraw(b);\n[/asy]").has_code);
}

TEST(PromptSigns, APageIsMeasuredInLettersAndNotInBytes) {
  std::string thai;
  std::string chinese;
  for (int i = 0; i < 1000; ++i) {
    thai += "ก";
    chinese += "字";
  }
  EXPECT_FALSE(signs_of(thai).is_document);
  EXPECT_TRUE(signs_of(chinese).is_document);
  EXPECT_TRUE(signs_of(std::string(1'000'000, 'a')).is_document);
}

TEST(PromptSigns, TaggedPartsGoUnlessNothingElseIsLeft) {
  EXPECT_EQ(without_tagged_parts("Why?<note>Who?</note>"), "Why? ");
  EXPECT_EQ(without_tagged_parts("<q>Who?</q>"), "<q>Who?</q>");
}

}  // namespace
}  // namespace murmur::moa
