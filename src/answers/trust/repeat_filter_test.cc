#include "answers/trust/repeat_filter.h"

#include <gtest/gtest.h>

namespace murmur::moa {
namespace {

/// Each digit of `answers` is one member's. Returns them, with "-" for those that do not count.
std::string counted(RepeatFilter& filter, const char* question, std::string_view answers) {
  std::vector<Opinion> opinions;
  for (const char answer : answers) {
    opinions.push_back({{std::to_string(opinions.size())}, {answer}});
  }
  std::string kept;
  for (const Opinion& it : filter.apply(asked_by(question), opinions)) {
    kept += it.answer.empty() ? "-" : it.answer;
  }
  return kept;
}

TEST(RepeatFilter, AQuestionCountsOnceForTheSameMembers) {
  RepeatFilter filter;
  EXPECT_EQ(counted(filter, "How many r are in strawberry?", "322"), "322");
  EXPECT_EQ(counted(filter, "How many r are in strawberry?", "321"), "---");
  EXPECT_EQ(counted(filter, "How many r are in strawberry?", "3223"), "3223");
}

TEST(RepeatFilter, SeveralQuestionsMayHaveTheSameAnswer) {
  RepeatFilter filter;
  for (const char* question : {"What is 1 + 6?", "What is 2 + 5?", "What is 3 + 4?"}) {
    EXPECT_EQ(counted(filter, question, "77"), "77");
  }
}

}  // namespace
}  // namespace murmur::moa
