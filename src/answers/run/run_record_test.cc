#include "answers/run/run_record.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

namespace murmur::moa {
namespace {

struct SaidBy {
  std::string node;
  std::string text;
  std::uint32_t layer = 1;
  ProposalOutcome outcome = ProposalOutcome::Done;
};

/// Returns the remark if the first text is the answer.
std::string dissent_among(const std::vector<SaidBy>& texts, Wanted kind = Wanted::Number) {
  std::vector<TaskPtr> tasks;
  for (const SaidBy& said : texts) {
    auto task = std::make_shared<TaskState>();
    task->node = said.node;
    task->text = said.text;
    task->task.layer = said.layer;
    task->outcome = said.outcome;
    tasks.push_back(task);
  }
  return dissent_from(*tasks.front(), tasks, {.wanted = kind}).value_or("").text();
}

TEST(Dissent, NamesTheMembersWithAnotherFinalAnswer) {
  EXPECT_EQ(dissent_among({{"a", "The answer is 42."}, {"b", "42"}, {"c", "41"}, {"d", "7"}}),
            "2 of 4 members answered differently: c said 41; d said 7");
  EXPECT_EQ(dissent_among({{"a", "(A)"}, {"b", "(C)"}}, Wanted::Option),
            "1 of 2 members answered differently: b said C");
}

TEST(Dissent, QuotesAFactAsItWasWritten) {
  EXPECT_EQ(dissent_among({{"a", "Canberra"}, {"b", "The answer is Sydney."}}, Wanted::Fact),
            "1 of 2 members answered differently: b said Sydney");
}

TEST(Dissent, ATextThatMentionsTheGivenFactMayMeanIt) {
  EXPECT_EQ(
      dissent_among({{"a", "Canberra"},
                     {"b", "Canberra has been that since 1927.\nAnswer: the capital territory"}},
                    Wanted::Fact),
      "");
}

TEST(Dissent, OtherWordsForTheSameAnswerAreNone) {
  EXPECT_EQ(dissent_among({{"a", "The answer is 1,200."}, {"b", "\\boxed{1200}"}}), "");
}

TEST(Dissent, OpenQuestionsAndUnfinishedTextsHaveNone) {
  EXPECT_EQ(dissent_among({{"a", "Hello"}, {"b", "Good day"}}, Wanted::Anything), "");
  EXPECT_EQ(dissent_among({{"a", "42"}, {"b", "4", 1, ProposalOutcome::Late}}), "");
  EXPECT_EQ(dissent_among({{"a", "4", 1, ProposalOutcome::Cut}, {"b", "42"}}), "");
}

TEST(Dissent, AMemberCountsOnceWithItsLastWord) {
  EXPECT_EQ(dissent_among({{"a", "42"}, {"b", "41"}, {"b", "42", 2}}), "");
  EXPECT_EQ(dissent_among({{"a", "42"}, {"b", "42"}, {"b", "40", 2}}),
            "1 of 2 members answered differently: b said 40");
  EXPECT_EQ(dissent_among({{"a", "42"}, {"b", "42"}, {"b", "40"}}), "");  // samples
  EXPECT_EQ(dissent_among({{"a", "42"}, {"a", "40"}}), "");
}

}  // namespace
}  // namespace murmur::moa
