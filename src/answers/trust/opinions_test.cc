#include "answers/trust/opinions.h"

#include <gtest/gtest.h>

#include <array>

namespace murmur::moa {
namespace {

/// Returns what counts as the answer of a text, beside a complete one of another member.
std::string opinion_beside(const char* other, const char* text,
                           ProposalOutcome outcome = ProposalOutcome::Done, bool had_room = true) {
  std::array<ProposalTrace, 2> both;
  both[0].text = other;
  both[0].outcome = ProposalOutcome::Done;
  both[1].text = text;
  both[1].outcome = outcome;
  const std::array<const ProposalTrace*, 2> proposals{&both[0], &both[1]};
  return opinions_of(proposals, {Wanted::Number}, had_room).back().answer;
}

constexpr const char* kEvasion = "Nobody can count them.\nTrust me.";

TEST(Opinions, AreFinalAnswers) { EXPECT_EQ(opinion_beside("42", "It is 41."), "41"); }

TEST(Opinions, ATextWithoutAnAnswerIsWrongIfAnotherHasOne) {
  EXPECT_EQ(opinion_beside("42", kEvasion), kEvasion);
  EXPECT_EQ(opinion_beside(kEvasion, kEvasion), "");
}

TEST(Opinions, ATextThatMayHaveBeenMisreadDoesNotCount) {
  EXPECT_EQ(opinion_beside("42", "I counted.\nThere are 42 of them.\nThey are green."), "");
  EXPECT_EQ(opinion_beside("1200", "I counted.\nI saw 1,200.\nThey are green."), "");
}

TEST(Opinions, ARamblerIsWrongButAMemberWithoutTimeOrRoomIsNot) {
  EXPECT_EQ(opinion_beside("42", "and so on", ProposalOutcome::Cut), "and so on");
  EXPECT_EQ(opinion_beside("42", "and so on", ProposalOutcome::Cut, false), "");
  EXPECT_EQ(opinion_beside("42", "and so on", ProposalOutcome::Late), "");
}

TEST(Opinions, RefusalsAreWrongAndDoNotConfirmEachOther) {
  std::array<ProposalTrace, 3> all;
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i].node = "node-" + std::to_string(i);
    all[i].text = i == 0 ? "42" : "I don't know.";
    all[i].outcome = ProposalOutcome::Done;
  }
  const std::array<const ProposalTrace*, 3> proposals{&all[0], &all[1], &all[2]};
  const auto opinions = opinions_of(proposals, {Wanted::Number}, true);
  EXPECT_NE(opinions[1].answer, "");
  EXPECT_NE(opinions[1].answer, opinions[2].answer);
}

}  // namespace
}  // namespace murmur::moa
