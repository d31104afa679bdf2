#include "answers/trust/vote.h"

#include <gtest/gtest.h>

#include <set>
#include <vector>

namespace murmur::moa {
namespace {

std::optional<Plurality> vote(std::vector<std::string_view> answers) {
  return plurality(answers, {});
}

TEST(Plurality, TheMostFrequentClosedAnswerWins) {
  const auto result = vote({"41", "The answer is 42.", "42", "43"});
  ASSERT_TRUE(result);
  EXPECT_EQ(result->winner, 1U);
  EXPECT_EQ(result->votes, 2U);
}

TEST(Plurality, ATieDecidesNothing) {
  EXPECT_FALSE(vote({"1", "1", "2", "2"}));
  EXPECT_FALSE(vote({"1", "2"}));
}

TEST(Plurality, OneVoterIsNoPlurality) { EXPECT_FALSE(vote({"1"})); }

TEST(Plurality, MostAnswersMustBeFinalForOneOfThemToWin) {
  const std::string_view open = "a long explanation that goes on and on without an end";
  EXPECT_FALSE(vote({"1", "1", open, "another long explanation that has no end either"}));
  EXPECT_TRUE(vote({"1", "1", "1", open}));
}

TEST(Plurality, EqualTextsAgreeWhateverTheirLength) {
  const std::string_view text =
      "Rivers bend because the outer bank erodes faster than the inner one.";
  const std::string_view wrapped =
      "Rivers bend because the outer bank\nerodes faster than the inner one.\n";
  const auto result = vote({"It is unclear to us why, but many rivers do.", text, wrapped});
  ASSERT_TRUE(result);
  EXPECT_EQ(result->winner, 1U);
  EXPECT_EQ(result->votes, 2U);
}

TEST(Plurality, EmptyAnswersDoNotAgree) { EXPECT_FALSE(vote({"", " ", "\n", "1"})); }

TEST(Plurality, ReasonedAnswersAgreeIfTheirFinalAnswersDo) {
  const std::vector<std::string_view> answers{"Each of the 3 boxes holds 4 pens, so there are 12.",
                                              "3 boxes with 4 pens:\n3 * 4 = 12 pens.",
                                              "I count 4 + 3 = 7."};
  const auto result = plurality(answers, {Wanted::Number});
  ASSERT_TRUE(result);
  EXPECT_EQ(result->winner, 0U);
  EXPECT_EQ(result->votes, 2U);
  EXPECT_FALSE(plurality(answers, {})) << "numbers in open answers are no votes";
}

TEST(Plurality, SentencesAgreeIfTheyAddTheSameToTheQuestion) {
  const std::vector<std::string_view> answers{"Sydney is the capital of Australia.",
                                              "The capital of Australia is Canberra.", "Canberra"};
  const auto result = plurality(answers, asked_by("What is the capital of Australia?"));
  ASSERT_TRUE(result);
  EXPECT_EQ(result->winner, 1U);
  EXPECT_EQ(result->votes, 2U);
}

TEST(Plurality, IsMissingWithoutAnswers) { EXPECT_FALSE(vote({})); }

// --- Weighted

std::optional<Verdict> weigh(const std::vector<Ballot>& ballots, Wanted wanted = Wanted::Number) {
  return weighted_vote(ballots, {wanted, " who wrote it "});
}

TEST(WeightedVote, OneReliableMemberCountsMoreThanTwoWeakOnes) {
  const std::vector<Ballot> ballots{{"7", "a", 0.2}, {"7", "b", 0.2}, {"42", "c", 0.9}};
  const auto verdict = weigh(ballots);
  ASSERT_TRUE(verdict);
  EXPECT_EQ(verdict->winner, 2U);
  EXPECT_EQ(verdict->votes, 1U);
}

TEST(WeightedVote, TheWinnersTextIsThatOfTheMostReliableMember) {
  const auto verdict = weigh({{"I say 42", "a", 0.4}, {"It is 42.", "b", 0.6}, {"7", "c", 0.5}});
  ASSERT_TRUE(verdict);
  EXPECT_EQ(verdict->winner, 1U);
  EXPECT_EQ(verdict->votes, 2U);
  EXPECT_GT(verdict->lead, 0);
}

TEST(WeightedVote, FurtherAnswersOfOneModelCountLess) {
  const std::vector<Ballot> same{{"7", "a", 0.5}, {"7", "a", 0.5}, {"42", "b", 0.64}};
  EXPECT_EQ(weigh(same)->winner, 2U);
  const std::vector<Ballot> different{{"7", "a", 0.5}, {"7", "c", 0.5}, {"42", "b", 0.64}};
  EXPECT_EQ(weigh(different)->winner, 0U);
}

TEST(WeightedVote, ATieGoesToTheFirstOfTheMostReliable) {
  EXPECT_EQ(weigh({{"9", "a", 0.5}, {"1", "b", 0.5}})->winner, 0U);
  EXPECT_EQ(weigh({{"", "a", 0.9}, {" ", "b", 0.9}}), std::nullopt);
}

TEST(WeightedVote, RefusalsDoNotAddUp) {
  for (const char* refusal : {"I don't know.", "..."}) {
    const auto verdict = weigh({{refusal, "a", 0.5}, {refusal, "b", 0.5}, {"42", "c", 0.6}});
    EXPECT_EQ(verdict->winner, 2U) << refusal;
    EXPECT_FALSE(vote({refusal, refusal, "42"})) << refusal;
  }
}

TEST(WeightedVote, AWeakMembersGuessDoesNotReplaceTheStrongestOnesRefusal) {
  EXPECT_EQ(weigh({{"42", "a", 0.3}, {"I cannot know that.", "b", 0.6}})->winner, 1U);
}

TEST(FinalAnswers, FactsAgreeIfOneHasAllWordsOfTheOther) {
  const std::vector<std::string_view> texts{"Jane Austen\n\nShe wrote it in 1813.",
                                            "It was written by Austen, an English novelist.",
                                            "Charlotte Bronte wrote it.", ""};
  const auto answers = final_answers(texts, asked_by("Who wrote Pride and Prejudice?"));
  EXPECT_EQ(answers[0], answers[1]);
  EXPECT_NE(answers[0], answers[2]);
  EXPECT_EQ(answers[3], "");
}

TEST(FinalAnswers, OppositeFactsAndHomonymsDoNotAgree) {
  const auto verdicts = std::vector<std::string_view>{"Guilty.", "Not guilty."};
  const auto said = final_answers(verdicts, asked_by("What was the verdict?"));
  EXPECT_NE(said[0], said[1]);
  const auto places = std::vector<std::string_view>{"Korea", "North Korea", "South Korea"};
  const auto named = final_answers(places, asked_by("Where was she born?"));
  EXPECT_EQ(std::set<std::string>(named.begin(), named.end()).size(), 3U);
}

TEST(FinalAnswers, AWordySentenceAgreesWithTheFactThatItContains) {
  const std::vector<std::string_view> texts{
      "In Norse myth, the god of thunder is called Thor. He has a hammer.",
      "Many old sagas tell how mighty Thor makes thunder by swinging a hammer.", "Odin"};
  EXPECT_EQ(final_answers(texts, asked_by("Who is the god of thunder in Norse myth?")),
            (std::vector<std::string>{"thor", "thor", "odin"}));
}

std::optional<std::size_t> by_number(std::string_view reply, std::size_t count) {
  return selected_index(reply, prompt::Proposals(count), prompt::SelectionMode::Number);
}

std::optional<std::size_t> by_text(std::string_view reply, const prompt::Proposals& offered) {
  return selected_index(reply, offered, prompt::SelectionMode::Text);
}

TEST(SelectedIndex, IsTheFirstNumberCountedFromOne) {
  EXPECT_EQ(by_number("2", 4), 1U);
  EXPECT_EQ(by_number("[4]", 4), 3U);
  EXPECT_EQ(by_number("Number 3, since 1 and 2 are wrong.", 4), 2U);
  EXPECT_EQ(by_number("**1**\n", 1), 0U);
}

TEST(SelectedIndex, IsEmptyWhereNoProposalIsNamed) {
  for (const char* reply : {"", "none of them", "0", "5", "99999999999999999999999"}) {
    EXPECT_FALSE(by_number(reply, 4)) << reply;
  }
}

TEST(SelectedIndex, ByTextIsTheFirstThatSaysTheSame) {
  EXPECT_EQ(by_text("2", {"3", "2", "2"}), 1U);
  EXPECT_EQ(by_text("B) Paris", {"B) London", "B) Paris"}), 1U) << "though both are the choice b";
  EXPECT_EQ(by_text("The answer is Paris.", {"Rome", "paris"}), 1U);
  EXPECT_EQ(by_text(" Rivers bend because the outer bank erodes faster.\n",
                    {"Rivers bend because the inner bank erodes faster.",
                     "Rivers bend because the outer bank erodes faster."}),
            1U);
}

TEST(SelectedIndex, ByTextIsEmptyWhereNoProposalSaysIt) {
  EXPECT_FALSE(by_text("1", {"Rome", "Paris"}));
  EXPECT_FALSE(by_text("Rivers bend because the outer bank", {"Rivers bend because it is so."}));
  EXPECT_FALSE(by_text("", {"Rome", "Paris"}));
  EXPECT_FALSE(by_text("", {}));
}

}  // namespace
}  // namespace murmur::moa
