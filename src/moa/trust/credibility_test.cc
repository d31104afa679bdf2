#include "moa/trust/credibility.h"

#include <gtest/gtest.h>

namespace murmur::moa {
namespace {

using Verdicts = std::vector<Credibility>;
using enum Credibility;

/// Each witness has one letter in `models`, and one digit in each question: its answer. The first
/// witness is this node.
Verdicts judged(std::string_view models, const std::vector<std::string_view>& questions,
                int times) {
  std::vector<Witness> witnesses;
  for (std::size_t i = 0; i < models.size(); ++i) {
    witnesses.push_back({models.substr(i, 1), i == 0});
  }
  std::vector<Comparison> comparisons;
  for (int time = 0; time < times; ++time) {
    for (const std::string_view answers : questions) {
      Comparison& votes = comparisons.emplace_back();
      for (const char answer : answers) {
        votes.push_back({votes.size(), static_cast<std::size_t>(answer - '0')});
      }
    }
  }
  return judge_credibility(comparisons, witnesses);
}

TEST(Credibility, DoubtGrowsWithEachOutvotedAnswer) {
  EXPECT_EQ(judged("abc", {"001"}, 3), (Verdicts{Confirmed, Confirmed, Questioned}));
  EXPECT_EQ(judged("abc", {"001"}, 4).back(), Doubted);
  EXPECT_EQ(judged("abc", {"001"}, 8).back(), Discredited);
}

TEST(Credibility, MembersThatNeverAgreeDiscreditNobody) {
  EXPECT_EQ(judged("abc", {"012"}, 100), (Verdicts{Confirmed, Unproven, Unproven}));
}

TEST(Credibility, AnHonestMemberMayBeOutvotedTwiceAsOftenAsItIsConfirmed) {
  EXPECT_EQ(judged("abc", {"001", "001", "010"}, 20).back(), Confirmed);
}

TEST(Credibility, CopiesThatAlwaysAgreeOutvoteNobody) {
  EXPECT_EQ(judged("aaab", {"0001"}, 100).back(), Unproven);
}

TEST(Credibility, ALiarsNamesNeitherConfirmEachOtherNorOutvoteOthers) {
  EXPECT_EQ(judged("abxyz", {"01222", "01222", "01222", "00111"}, 10),
            (Verdicts{Confirmed, Confirmed, Discredited, Discredited, Discredited}));
}

TEST(Credibility, ThisNodeKnowsThatItIsHonest) {
  EXPECT_EQ(judged("abc", {"011", "012"}, 20).front(), Confirmed);
}

TEST(Credibility, AChanceAgreementWithAHopelessMemberSavesNoLiar) {
  EXPECT_FALSE(is_believed(judged("abcx", {"0012", "0012", "0012", "0012", "0122"}, 2).back()));
}

TEST(Credibility, ALiarsOtherNameSharesTheDoubt) {
  EXPECT_EQ(judged("abxy", {"0122", "001"}, 4).back(), Doubted) << "it was never outvoted itself";
}

TEST(Credibility, SamplesOfThisNodesModelExposeALiarSlowly) {
  EXPECT_EQ(judged("aax", {"002", "012"}, 15).back(), Questioned);
  EXPECT_EQ(judged("aax", {"002", "012"}, 16).back(), Doubted);
}

TEST(Credibility, CopiesThatMostlyShareAMistakeDoNotDiscreditAStrongModel) {
  std::vector<std::string_view> questions(9, "002");
  questions.push_back("010");
  EXPECT_TRUE(is_believed(judged("aab", questions, 30).back()));
}

TEST(Credibility, CopiesOfAnotherModelOutvoteNobody) {
  EXPECT_EQ(judged("axxb", {"0112", "0132"}, 100).back(), Unproven) << "one liar may run both";
}

}  // namespace
}  // namespace murmur::moa
