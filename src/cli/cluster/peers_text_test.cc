#include "cli/cluster/peers_text.h"

#include <gtest/gtest.h>

#include <utility>

namespace murmur::cli {
namespace {

std::string best_of(std::vector<http::SkillView> skills, const std::string& exam) {
  return best_skill_text({.state = "alive", .skills = std::move(skills), .exam = exam});
}

TEST(BestSkill, NeedsSixAnswersFromAnySource) {
  http::SkillView facts{.kind = "facts", .accuracy = 0.8, .checked = 2, .examined = 3, .passed = 3};
  EXPECT_EQ(best_of({facts}, "open"), "exam...");
  EXPECT_EQ(best_of({facts}, "off"), "-");
  facts.judged = 1;
  EXPECT_EQ(best_of({facts}, "open"), "facts 80%");
}

TEST(BestSkill, PassesOverABetterGuess) {
  EXPECT_EQ(best_of({{"facts", 0.9, 1}, {"numbers", 0.7, 6}}, "done"), "numbers 70%");
}

TEST(BestSkill, IsNoneThatTheModelMostlyFails) {
  EXPECT_EQ(best_of({{"numbers", 0.3, 40}}, "done"), "(weak)");
  EXPECT_EQ(best_of({{"numbers", 0.3, 40}}, "open"), "exam...");
  http::SkillView numbers{.kind = "numbers", .accuracy = 0.65, .examined = 6, .passed = 2};
  EXPECT_EQ(best_of({numbers}, "done"), "(weak)");
  numbers.checked = 50;
  EXPECT_EQ(best_of({numbers}, "done"), "numbers 65%");
}

TEST(BestSkill, PromisesNoExamOfAMemberThatIsGone) {
  EXPECT_EQ(best_skill_text({.state = "dead", .exam = "open"}), "-");
}

TEST(SkillsTable, HasARowForEachMemberAndKind) {
  const std::vector<http::PeerView> members{
      {.skills = {{"numbers", 0.82, 31, 12, 10, 2, "latin", "answers"}},
       .other_scripts = {{"facts", 0.5, 4, 0, 0, 0, "chinese"}},
       .exam = "done"},
      {.state = "alive", .exam = "open"},
      {}};
  EXPECT_EQ(skills_table(members, {"desk", "pi", "old"}).render(80),
            "name  kind     script   right   exam  compared  judged  role\n"
            "desk  numbers  latin      82%  10/12        31       2  answers\n"
            "desk  facts    chinese    50%    0/0         4       0\n"
            "pi    exam...\n"
            "old   -\n");
}

}  // namespace
}  // namespace murmur::cli
