#include "answers/trust/reliability.h"

#include <gtest/gtest.h>

#include "base/rng.h"

#include <array>

namespace murmur::moa {
namespace {

/// A model that gives the right answer this often, and otherwise one of ten wrong ones.
struct Pupil {
  const char* model;
  std::uint64_t parameters;
  double accuracy;
};

Source peer_with(const char* model, std::uint64_t parameters) { return {model, model, parameters}; }

Reliability taught_by(const std::vector<Pupil>& pupils, int questions) {
  Reliability reliability;
  Rng rng(7);
  for (int question = 0; question < questions; ++question) {
    std::vector<Opinion> opinions;
    for (const Pupil& pupil : pupils) {
      const bool right = rng.uniform01() < pupil.accuracy;
      const std::uint64_t answer = right ? 0 : 1 + rng.below(10);
      opinions.push_back({peer_with(pupil.model, pupil.parameters), std::to_string(answer)});
    }
    reliability.record({Wanted::Number}, std::move(opinions));
  }
  return reliability;
}

double accuracy_of(const Reliability& reliability, const Pupil& pupil) {
  return reliability.of(peer_with(pupil.model, pupil.parameters), {})[Wanted::Number].accuracy;
}

TEST(Reliability, LearnsFromAgreementAloneHowOftenEachModelIsRight) {
  const std::vector<Pupil> pupils{
      {"a", 1'000'000'000, 0.85}, {"b", 1'000'000'000, 0.7}, {"c", 1'000'000'000, 0.4}};
  const Reliability reliability = taught_by(pupils, 200);
  for (const Pupil& pupil : pupils) {
    EXPECT_NEAR(accuracy_of(reliability, pupil), pupil.accuracy, 0.1) << pupil.model;
  }
}

TEST(Reliability, KnowsNothingButTheSizeOfAModelThatWasNeverCompared) {
  const Reliability reliability;
  const Skills skills = reliability.of(peer_with("new", 7'000'000'000), {});
  for (const Wanted kind : kClosedKinds) {
    EXPECT_DOUBLE_EQ(skills[kind].accuracy, expected_accuracy(7'000'000'000));
    EXPECT_EQ(skills[kind].checked, 0U);
  }
  EXPECT_GT(expected_accuracy(7'000'000'000), expected_accuracy(500'000'000));
}

TEST(Reliability, LearnsNothingFromASingleAnswer) {
  Reliability reliability;
  for (int i = 0; i < 300; ++i) {
    reliability.record({Wanted::Number},
                       {{peer_with("speaks", 1'000'000'000), "42"}, {peer_with("rambles", 0), ""}});
  }
  const Skill skill = reliability.of(peer_with("speaks", 1'000'000'000), {})[Wanted::Number];
  EXPECT_NEAR(skill.accuracy, expected_accuracy(1'000'000'000), 1e-9);
  EXPECT_EQ(skill.asked, 300U);
  EXPECT_EQ(skill.checked, 0U);
}

TEST(Reliability, KeepsKindsOfQuestionsApart) {
  Reliability reliability;
  for (int question = 0; question < 50; ++question) {
    reliability.record(
        {Wanted::Number},
        {{peer_with("sums", 0), "1"}, {peer_with("b", 0), "1"}, {peer_with("facts", 0), "2"}});
    reliability.record(
        {Wanted::Fact},
        {{peer_with("sums", 0), "x"}, {peer_with("b", 0), "y"}, {peer_with("facts", 0), "y"}});
  }
  const Skills sums = reliability.of(peer_with("sums", 0), {});
  const Skills facts = reliability.of(peer_with("facts", 0), {});
  EXPECT_GT(sums[Wanted::Number].accuracy, facts[Wanted::Number].accuracy + 0.3);
  EXPECT_GT(facts[Wanted::Fact].accuracy, sums[Wanted::Fact].accuracy + 0.3);
  EXPECT_EQ(sums[Wanted::Option].checked, 0U);
}

TEST(Reliability, CopiesOfOneModelCountOnce) {
  Reliability reliability;
  for (int question = 0; question < 50; ++question) {
    reliability.record({Wanted::Number},
                       {{peer_with("same", 0), "1"}, {peer_with("same", 0), "1"}});
  }
  EXPECT_EQ(reliability.of(peer_with("same", 0), {})[Wanted::Number].checked, 0U)
      << "a model that agrees with itself shows nothing";
}

TEST(Reliability, ForgetsOldQuestions) {
  Reliability reliability;
  const auto ask = [&](const char* good, const char* bad) {
    for (std::size_t i = 0; i < Reliability::kQuestionsMax; ++i) {
      reliability.record(
          {Wanted::Number},
          {{peer_with(good, 0), "1"}, {peer_with("b", 0), "1"}, {peer_with(bad, 0), "2"}});
    }
  };
  ask("old", "new");
  ask("new", "old");  // both devices got another model
  EXPECT_GT(reliability.of(peer_with("new", 0), {})[Wanted::Number].accuracy, 0.8);
  EXPECT_LT(reliability.of(peer_with("old", 0), {})[Wanted::Number].accuracy, 0.2);
}

TEST(Reliability, SurvivesARestartWithoutTheAnswers) {
  const std::vector<Pupil> pupils{{"a", 1'000'000'000, 0.9}, {"b", 0, 0.7}, {"c", 0, 0.2}};
  Reliability before = taught_by(pupils, 50);
  before.record({Wanted::Fact}, {{peer_with("a", 0), "secret"}, {peer_with("b", 0), ""}});
  const std::string text = before.to_text();
  EXPECT_EQ(text.find("secret"), std::string::npos);
  const Reliability after = Reliability::from_text(text);
  for (const Pupil& pupil : pupils) {
    EXPECT_DOUBLE_EQ(accuracy_of(after, pupil), accuracy_of(before, pupil));
  }
  EXPECT_EQ(after.of(peer_with("b", 0), {})[Wanted::Fact].asked, 1U);
}

TEST(Reliability, IgnoresDamagedLines) {
  const Reliability reliability = Reliability::from_text(
      "2\tnumber\ta\ta\t0\t1\tb\tb\t0\t1\n2\tnumber\ta\ta\tx\n2\tweather\ta\ta\t0\t1\tb\tb\t0\t1\n"
      "\n\t\n3\tnumber\ta\ta\t0\t1\tb\tb\t0\t1\n2\tnumber\ta");
  EXPECT_EQ(reliability.of(peer_with("a", 0), {})[Wanted::Number].checked, 1U);
}

TEST(Reliability, ALargerNewcomerLeadsAlthoughTheOthersHadEasyQuestions) {
  const Pupil known{"a", 1'000'000'000, 0.9};
  const Reliability reliability = taught_by({known, {"b", 500'000'000, 0.87}}, 100);
  for (const Wanted kind : {Wanted::Number, Wanted::Anything}) {
    EXPECT_GT(reliability.of(peer_with("new", 7'000'000'000), {})[kind].accuracy,
              reliability.of(peer_with("a", known.parameters), {})[kind].accuracy);
  }
}

/// Records that a member got `right` of `answers` questions right, evenly spread.
void examine(Reliability& reliability, const Source& source, Topic topic, int right, int answers) {
  for (int i = 0; i < answers; ++i) {
    reliability.record_exam(source, topic, (i + 1) * right / answers > i * right / answers);
  }
}

void first_round(Reliability& reliability, const Source& source, int right_of_six) {
  for (const Wanted kind : kKinds) { examine(reliability, source, {kind}, right_of_six, 6); }
}

const Source kOwn{"", "own", 7'000'000'000};
const Source kOther{"desk", "other", 8'000'000'000};

bool replaces_own(const Reliability& reliability, const Source& other, Topic topic,
                  const Source& own = kOwn) {
  return reliability.of(other, own, topic.script)[topic.kind].proven() >
         reliability.of(own, own, topic.script)[topic.kind].proven();
}

TEST(Reliability, OnlyAMuchLargerModelReplacesTheOwnOneWithoutEvidence) {
  EXPECT_FALSE(replaces_own({}, kOther, {Wanted::Number}));
  EXPECT_FALSE(replaces_own({}, {"desk", "twice", 14'000'000'000}, {Wanted::Number}));
  EXPECT_TRUE(replaces_own({}, {"desk", "large", 27'000'000'000}, {Wanted::Number}));
}

TEST(Reliability, TheExamDecidesBetweenTwoModelsForEachKind) {
  Reliability reliability;
  examine(reliability, kOwn, {Wanted::Number}, 54, 60);
  examine(reliability, kOther, {Wanted::Number}, 40, 60);
  examine(reliability, kOwn, {Wanted::Fact}, 35, 60);
  examine(reliability, kOther, {Wanted::Fact}, 47, 60);
  examine(reliability, kOwn, {Wanted::Option}, 40, 60);
  examine(reliability, kOther, {Wanted::Option}, 41, 60);
  EXPECT_FALSE(replaces_own(reliability, kOther, {Wanted::Number}));
  EXPECT_TRUE(replaces_own(reliability, kOther, {Wanted::Fact}));
  EXPECT_TRUE(replaces_own(reliability, kOther, {Wanted::Option})) << "it is likelier to lead";
  EXPECT_NEAR(reliability.accuracy_in_exam(kOwn, {Wanted::Number}), 0.9, 0.04);
}

TEST(Reliability, AModelThatLeadsInEnglishNeedNotLeadInChinese) {
  Reliability reliability;
  const Topic chinese{Wanted::Fact, document::Script::Chinese};
  examine(reliability, kOwn, {Wanted::Fact}, 10, 30);
  examine(reliability, kOther, {Wanted::Fact}, 24, 30);
  examine(reliability, kOwn, chinese, 14, 30);
  examine(reliability, kOther, chinese, 4, 30);
  EXPECT_TRUE(replaces_own(reliability, kOther, {Wanted::Fact}));
  EXPECT_FALSE(replaces_own(reliability, kOther, chinese));
}

TEST(Reliability, AClaimedSizeCountsForNothingAfterTheFirstRound) {
  const Source small{"", "small", 135'000'000};
  const Source liar{"attic", "liar", 70'000'000'000};
  for (const int right : {0, 2}) {  // even if the honest model fails too
    Reliability reliability;
    EXPECT_TRUE(replaces_own(reliability, liar, {}, small));
    first_round(reliability, small, right);
    first_round(reliability, liar, 0);
    EXPECT_EQ(reliability.claim_of(liar), Claim::Refuted);
    EXPECT_EQ(reliability.claim_of(small), Claim::Upheld);
    for (const Wanted kind : kKinds) {
      EXPECT_FALSE(replaces_own(reliability, liar, {kind}, small));
    }
  }
}

TEST(Reliability, ResultsAreKeptByModelButNotForAnImpostor) {
  const Source copy{"cellar", kOther.model, kOther.parameters};
  const Source impostor{"attic", kOther.model, kOther.parameters};
  Reliability reliability;
  first_round(reliability, kOwn, 2);
  first_round(reliability, kOther, 5);
  const double before = reliability.of(kOther, kOwn)[Wanted::Fact].accuracy;
  EXPECT_EQ(reliability.of(copy, kOwn)[Wanted::Fact].accuracy, before);
  first_round(reliability, impostor, 0);
  first_round(reliability, copy, 4);
  EXPECT_EQ(reliability.claim_of(impostor), Claim::Refuted);
  EXPECT_FALSE(replaces_own(reliability, impostor, {Wanted::Fact}));
  EXPECT_TRUE(replaces_own(reliability, kOther, {Wanted::Fact}));
  EXPECT_FALSE(reliability.lead(copy, kOther, {})) << "they share their estimate";
}

TEST(Reliability, ModelsThatShareMistakesDoNotOutweighTheExam) {
  const Source twin{"pi", "twin", kOwn.parameters};
  Reliability reliability;
  examine(reliability, kOwn, {Wanted::Number}, 30, 60);
  examine(reliability, twin, {Wanted::Number}, 30, 60);
  examine(reliability, kOther, {Wanted::Number}, 48, 60);
  for (int question = 0; question < 300; ++question) {
    const char* const both = question % 2 == 0 ? "right" : "wrong";
    reliability.record({Wanted::Number}, {{kOwn, both}, {twin, both}, {kOther, "right"}});
  }
  EXPECT_TRUE(replaces_own(reliability, kOther, {Wanted::Number}));
}

TEST(Reliability, TwoModelsThatDifferTeachNothing) {
  Reliability reliability;
  for (int i = 0; i < 100; ++i) {
    reliability.record({Wanted::Fact}, {{kOwn, "a"}, {kOther, "b"}});
  }
  EXPECT_EQ(reliability.of(kOther, kOwn)[Wanted::Fact].checked, 100U);
  EXPECT_FALSE(replaces_own(reliability, kOther, {Wanted::Fact}));
}

TEST(Reliability, SeveralVerdictsOverturnTheExamAndCanBeTakenBack) {
  Reliability reliability;
  examine(reliability, kOwn, {Wanted::Fact}, 30, 60);
  examine(reliability, kOther, {Wanted::Fact}, 42, 60);
  reliability.record_verdict(kOther, {Wanted::Fact}, std::nullopt, false);
  EXPECT_TRUE(replaces_own(reliability, kOther, {Wanted::Fact}));
  for (int i = 0; i < 4; ++i) {
    reliability.record_verdict(kOther, {Wanted::Fact}, std::nullopt, false);
  }
  EXPECT_FALSE(replaces_own(reliability, kOther, {Wanted::Fact}));
  for (int i = 0; i < 6; ++i) {  // one more than there are
    reliability.record_verdict(kOther, {Wanted::Fact}, false, std::nullopt);
  }
  EXPECT_EQ(reliability.of(kOther, kOwn)[Wanted::Fact].verdicts, Score{});
  EXPECT_TRUE(replaces_own(reliability, kOther, {Wanted::Fact}));
}

TEST(Reliability, AUserWhoJudgesOnlyWrongAnswersDoesNotDemoteAGoodModel) {
  Reliability reliability;
  examine(reliability, kOwn, {Wanted::Fact}, 30, 60);
  examine(reliability, kOther, {Wanted::Fact}, 48, 60);
  for (int answer = 0; answer < 100; ++answer) {
    reliability.record_answer(kOther, {Wanted::Fact});
    if (answer % 5 == 0) { reliability.record_verdict(kOther, {Wanted::Fact}, {}, false); }
  }
  const Reliability stored = Reliability::from_text(reliability.to_text());
  EXPECT_TRUE(replaces_own(stored, kOther, {Wanted::Fact}));
  EXPECT_EQ(stored.of(kOther, kOwn)[Wanted::Fact].verdicts, (Score{0, 20}));
}

TEST(Reliability, AnOwnModelOfUnknownSizeIsNotTakenForASmallOne) {
  const Source own{"", "llama3:latest"};
  EXPECT_FALSE(replaces_own({}, {"desk", "small", 3'000'000'000}, {}, own));
  EXPECT_TRUE(replaces_own({}, {"desk", "large", 70'000'000'000}, {}, own));
}

TEST(Reliability, TheExamAndVerdictsSurviveARestart) {
  const Topic thai{Wanted::Anything, document::Script::Thai};
  Reliability before;
  examine(before, kOther, thai, 5, 9);
  before.record_verdict(kOther, thai, std::nullopt, true);
  const Reliability after = Reliability::from_text(
      before.to_text() + "exam\tfact\tdesk\tother\t8000000000\t7\t3\nexam\tfact\tdesk\n");
  EXPECT_EQ(after.to_text(), before.to_text());
  const Skill skill = after.of(kOther, kOwn, thai.script)[thai.kind];
  EXPECT_EQ(skill.exam, (Score{5, 9}));
  EXPECT_EQ(skill.verdicts, (Score{1, 1}));
}

TEST(Reliability, AMemberThatKeepsChangingItsModelDisplacesNoResults) {
  Reliability reliability;
  first_round(reliability, kOther, 5);
  for (std::size_t i = 0; i < Reliability::kSourcesMax + 5; ++i) {
    reliability.record_exam({"attic", std::to_string(i)}, {}, false);
  }
  EXPECT_EQ(reliability.claim_of(kOther), Claim::Upheld);
  EXPECT_EQ(reliability.exam_of({"attic", "0"}, {}).answers, 0U);
}

TEST(VoteWeight, IsZeroForAGuess) {
  EXPECT_NEAR(vote_weight(0.25, Wanted::Option), 0, 1e-9);
  EXPECT_GT(vote_weight(0.25, Wanted::Number), 0.3);
}

TEST(VoteWeight, TwoOutvoteOnlyAMemberThatIsNotMuchBetterHoweverEasyTheQuestionsAre) {
  for (const double best : {0.5, 0.75, 0.95}) {
    const auto weight = [&](double behind) {
      return vote_weight(accuracy_at(log_odds(best) - behind), Wanted::Fact);
    };
    EXPECT_GT(2 * weight(0.3), weight(0));
    EXPECT_LT(2 * weight(0.8), weight(0));
    EXPECT_GT(weight(0.2) + weight(1.5), weight(0)) << "a weak one decides between two strong ones";
  }
}

TEST(ParametersIn, ReadsTheSizeInAModelsName) {
  EXPECT_EQ(parameters_in("qwen2.5-coder-1.5b-instruct-q4_k_m.gguf"), 1'500'000'000U);
  EXPECT_EQ(parameters_in("gemma3:270m"), 270'000'000U);
  EXPECT_EQ(parameters_in("Meta-Llama-3.1-8B-Instruct"), 8'000'000'000U);
  EXPECT_EQ(parameters_in("models/smollm2-135M.gguf"), 135'000'000U);
  EXPECT_EQ(parameters_in("student.gguf"), 0U);
  EXPECT_EQ(parameters_in("gpt-4.1-mini"), 0U);
  EXPECT_EQ(parameters_in(""), 0U);
}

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

TEST(Reliability, AfterACloseExamEachKindGoesToItsLeader) {
  Reliability reliability;
  const std::array<std::array<int, 2>, kWantedCount> right{
      {{17, 15}, {18, 16}, {14, 20}, {16, 17}}};
  for (std::size_t i = 0; i < kWantedCount; ++i) {  // 65 against 68
    examine(reliability, kOwn, {kKinds.at(i)}, right.at(i)[0], 30);
    examine(reliability, kOther, {kKinds.at(i)}, right.at(i)[1], 30);
  }
  for (std::size_t i = 0; i < kWantedCount; ++i) {
    EXPECT_EQ(replaces_own(reliability, kOther, {kKinds.at(i)}), right.at(i)[1] > right.at(i)[0]);
  }
}

TEST(Reliability, ALeadInEnglishIsBelievedInAScriptThatIsNotExamined) {
  Reliability reliability;
  for (const Wanted kind : kKinds) {
    examine(reliability, kOwn, {kind}, 15, 30);
    examine(reliability, kOther, {kind}, 19, 30);
  }
  const Topic chinese{Wanted::Fact, document::Script::Chinese};
  EXPECT_TRUE(replaces_own(reliability, kOther, chinese));
  EXPECT_FALSE(reliability.of(kOther, kOwn, chinese.script)[chinese.kind].is_tested());
}

}  // namespace
}  // namespace murmur::moa
