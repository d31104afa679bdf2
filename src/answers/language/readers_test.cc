#include <gtest/gtest.h>

#include "answers/language/months.h"
#include "answers/language/numbers.h"
#include "answers/language/sentences.h"
#include "answers/language/words.h"

namespace murmur::document {
namespace {

TEST(Figures, AreReadInEachNotationButNotAsDatesOrLists) {
  for (const char* it :
       {"1,234,567.5", "1.234.567,5", "1 234 567,5", "1'234'567.5", "12,34,567.5"}) {
    EXPECT_EQ(figure_preferring(it, '.').value_or(Figure()).plain, "1234567.5") << it;
  }
  for (const char* it : {"", "3.4.2026", "1,2,3", "12 34", "1x234", "1,234 567"}) {
    EXPECT_FALSE(figure_preferring(it, '.')) << it;
  }
}

TEST(Sentences, EndAfterAUnitButNotAfterATitleOrADay) {
  for (const char* it : {"Ask Mrs. J. Watson.", "Er kam am 8. Mai an.", "See e.g. Oslo."}) {
    EXPECT_EQ(sentences_in(it).size(), 1U) << it;
  }
  for (const char* it : {"It is 5 m. That is far.", "The sum is 5. April was dry."}) {
    EXPECT_EQ(sentences_in(it).size(), 2U) << it;
  }
}

TEST(Quotations, NeedBothMarks) {
  EXPECT_EQ(quoted_in("Zähle „Miete“ und 'Zins'"), "Miete");
  EXPECT_EQ(quoted_in("Ann's and Bo's 5\" disk"), "");
  EXPECT_TRUE(ends_within_quotation("«a» 「b"));
  EXPECT_FALSE(ends_within_quotation("«a» 「b」"));
}

TEST(Months, AShortNameMustFitItsLanguage) {
  EXPECT_EQ(month_named("Jänner"), 1U);
  EXPECT_EQ(month_named("Sie", "pol"), 8U);
  EXPECT_EQ(month_named("Sie", "deu"), 0U);
}

}  // namespace
}  // namespace murmur::document
