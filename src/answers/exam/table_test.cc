#include "answers/exam/table.h"

#include <gtest/gtest.h>

#include <set>

namespace murmur::moa::exam {

TEST(ExamTable, ARecipeCalculatesByPrecedence) {
  Rng rng(1);
  const Blanks blanks = drawn("a=7 b=2+a*3 c=(b-3)/4 d=b:a e=b%a", rng).value();
  EXPECT_EQ(filled("{b} {c} {d} {e} {\"a\":{a}}", blanks), "23 5 3 2 {\"a\":7}");
}

TEST(ExamTable, ARecipeRejectsRemaindersAndDifferencesThatAreNotPositive) {
  Rng rng(1);
  for (const std::string_view recipe : {"x=7/2", "x=3-3", "x=3-4+9", "x=8/(2-2)", "x=7/2*2/1"}) {
    EXPECT_FALSE(drawn(recipe, rng)) << recipe;
  }
}

TEST(ExamTable, ADrawIncludesBothBounds) {
  Rng rng(1);
  std::set<std::string> seen;
  for (int i = 0; i < 50; ++i) { seen.insert(drawn("a=(2~4)*10", rng)->at('a')); }
  EXPECT_EQ(seen, (std::set<std::string>{"20", "30", "40"}));
}

}  // namespace murmur::moa::exam
