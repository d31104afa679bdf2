#include "lab/eval/rater.h"

#include <gtest/gtest.h>

namespace murmur::eval {
namespace {

TEST(Comparison, EachSkillHasItsOwnBestMember) {
  const Comparison comparison({"sums", "sums", "facts", ""}, {{1, 1, 0, 1}, {0, 0, 1, 0}});
  EXPECT_EQ(comparison.best_member(), 0U);
  const Scores all_right(4, 1.0);
  EXPECT_EQ(comparison.over_best_member(all_right).mean, 0.25);
  const auto by_skill = comparison.over_best_by_skill(all_right);
  ASSERT_EQ(by_skill.size(), 2U) << "questions without a skill belong to none";
  EXPECT_EQ(by_skill.at("sums").mean, 0);
  EXPECT_EQ(by_skill.at("facts").mean, 0);
  EXPECT_EQ(comparison.by_skill({1, 0, 1, 1}).at("sums"), 0.5);
}

}  // namespace
}  // namespace murmur::eval
