#include "moa/trust/reliability.h"

#include <gtest/gtest.h>

#include "base/rng.h"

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
    reliability.record(Wanted::Number, std::move(opinions));
  }
  return reliability;
}

double accuracy_of(const Reliability& reliability, const Pupil& pupil) {
  return reliability.of(peer_with(pupil.model, pupil.parameters))[Wanted::Number].accuracy;
}

TEST(Reliability, LearnsFromAgreementAloneHowOftenEachModelIsRight) {
  const std::vector<Pupil> pupils{
      {"a", 1'000'000'000, 0.85}, {"b", 1'000'000'000, 0.7}, {"c", 1'000'000'000, 0.4}};
  const Reliability reliability = taught_by(pupils, 200);
  for (const Pupil& pupil : pupils) {
    EXPECT_NEAR(accuracy_of(reliability, pupil), pupil.accuracy, 0.1) << pupil.model;
  }
}

TEST(Reliability, AgreementCountsMoreThanAModelsSize) {
  const Pupil liar{"liar", 70'000'000'000, 0};
  const Pupil honest{"honest", 500'000'000, 0.7};
  EXPECT_GT(accuracy_of({}, liar), accuracy_of({}, honest));
  const Reliability reliability =
      taught_by({liar, honest, {"b", 500'000'000, 0.7}, {"c", 500'000'000, 0.7}}, 80);
  EXPECT_LT(accuracy_of(reliability, liar), 0.2);
  EXPECT_GT(accuracy_of(reliability, honest), 0.6);
}

TEST(Reliability, KnowsNothingButTheSizeOfAModelThatWasNeverCompared) {
  const Reliability reliability;
  const Skills skills = reliability.of(peer_with("new", 7'000'000'000));
  for (const Wanted kind : kClosedKinds) {
    EXPECT_EQ(skills[kind].accuracy, expected_accuracy(7'000'000'000));
    EXPECT_EQ(skills[kind].checked, 0U);
  }
  EXPECT_GT(expected_accuracy(7'000'000'000), expected_accuracy(500'000'000));
}

TEST(Reliability, LearnsNothingFromASingleAnswer) {
  Reliability reliability;
  for (int i = 0; i < 300; ++i) {
    reliability.record(Wanted::Number,
                       {{peer_with("speaks", 1'000'000'000), "42"}, {peer_with("rambles", 0), ""}});
  }
  const Skill skill = reliability.of(peer_with("speaks", 1'000'000'000))[Wanted::Number];
  EXPECT_NEAR(skill.accuracy, expected_accuracy(1'000'000'000), 1e-9);
  EXPECT_EQ(skill.asked, 300U);
  EXPECT_EQ(skill.checked, 0U);
}

TEST(Reliability, KeepsKindsOfQuestionsApart) {
  Reliability reliability;
  for (int question = 0; question < 50; ++question) {
    reliability.record(
        Wanted::Number,
        {{peer_with("sums", 0), "1"}, {peer_with("b", 0), "1"}, {peer_with("facts", 0), "2"}});
    reliability.record(
        Wanted::Fact,
        {{peer_with("sums", 0), "x"}, {peer_with("b", 0), "y"}, {peer_with("facts", 0), "y"}});
  }
  const Skills sums = reliability.of(peer_with("sums", 0));
  const Skills facts = reliability.of(peer_with("facts", 0));
  EXPECT_GT(sums[Wanted::Number].accuracy, facts[Wanted::Number].accuracy + 0.3);
  EXPECT_GT(facts[Wanted::Fact].accuracy, sums[Wanted::Fact].accuracy + 0.3);
  EXPECT_EQ(sums[Wanted::Option].checked, 0U);
}

TEST(Reliability, CopiesOfOneModelCountOnce) {
  Reliability reliability;
  for (int question = 0; question < 50; ++question) {
    reliability.record(Wanted::Number, {{peer_with("same", 0), "1"}, {peer_with("same", 0), "1"}});
  }
  EXPECT_EQ(reliability.of(peer_with("same", 0))[Wanted::Number].checked, 0U)
      << "a model that agrees with itself shows nothing";
}

TEST(Reliability, ForgetsOldQuestions) {
  Reliability reliability;
  const auto ask = [&](const char* good, const char* bad) {
    for (std::size_t i = 0; i < Reliability::kQuestionsMax; ++i) {
      reliability.record(
          Wanted::Number,
          {{peer_with(good, 0), "1"}, {peer_with("b", 0), "1"}, {peer_with(bad, 0), "2"}});
    }
  };
  ask("old", "new");
  ask("new", "old");  // both devices got another model
  EXPECT_GT(reliability.of(peer_with("new", 0))[Wanted::Number].accuracy, 0.8);
  EXPECT_LT(reliability.of(peer_with("old", 0))[Wanted::Number].accuracy, 0.2);
}

TEST(Reliability, SurvivesARestartWithoutTheAnswers) {
  const std::vector<Pupil> pupils{{"a", 1'000'000'000, 0.9}, {"b", 0, 0.7}, {"c", 0, 0.2}};
  Reliability before = taught_by(pupils, 50);
  before.record(Wanted::Fact, {{peer_with("a", 0), "secret"}, {peer_with("b", 0), ""}});
  const std::string text = before.to_text();
  EXPECT_EQ(text.find("secret"), std::string::npos);
  const Reliability after = Reliability::from_text(text);
  for (const Pupil& pupil : pupils) {
    EXPECT_DOUBLE_EQ(accuracy_of(after, pupil), accuracy_of(before, pupil));
  }
  EXPECT_EQ(after.of(peer_with("b", 0))[Wanted::Fact].asked, 1U);
}

TEST(Reliability, IgnoresDamagedLines) {
  const Reliability reliability = Reliability::from_text(
      "2\tnumber\ta\ta\t0\t1\tb\tb\t0\t1\n2\tnumber\ta\ta\tx\n2\tweather\ta\ta\t0\t1\tb\tb\t0\t1\n"
      "\n\t\n3\tnumber\ta\ta\t0\t1\tb\tb\t0\t1\n2\tnumber\ta");
  EXPECT_EQ(reliability.of(peer_with("a", 0))[Wanted::Number].checked, 1U);
}

TEST(Reliability, ALargerNewcomerLeadsAlthoughTheOthersHadEasyQuestions) {
  const Pupil known{"a", 1'000'000'000, 0.9};
  const Reliability reliability = taught_by({known, {"b", 500'000'000, 0.87}}, 100);
  for (const Wanted kind : {Wanted::Number, Wanted::Anything}) {
    EXPECT_GT(reliability.of(peer_with("new", 7'000'000'000))[kind].accuracy,
              reliability.of(peer_with("a", known.parameters))[kind].accuracy);
  }
}

TEST(Reliability, AnImpostorLosesItsClaimForAllKindsAndTheModelDoesNotSuffer) {
  const Source honest{"desk", "large", 7'000'000'000};
  const Source impostor{"attic", "large", 7'000'000'000};
  Reliability reliability;
  for (int question = 0; question < 10; ++question) {
    reliability.record(Wanted::Number, {{impostor, "7"}, {honest, "1"}, {{"", "small"}, "1"}});
  }
  EXPECT_GT(reliability.of(honest)[Wanted::Number].accuracy, 0.7);
  for (const Wanted kind : {Wanted::Number, Wanted::Option, Wanted::Anything}) {
    EXPECT_LT(reliability.of(impostor)[kind].accuracy, 0.1);
  }
}

TEST(Reliability, TwoQuantisationsOfASmallModelDoNotOutvoteALargeOne) {
  const Source q4{"", "q4", 494'000'000};
  const Source q8{"pi", "q8", 494'000'000};
  const Source large{"desk", "large", 7'000'000'000};
  Reliability reliability;
  for (int question = 0; question < 50; ++question) {
    const char* const small = question % 5 == 0 ? "right" : "wrong";
    reliability.record(Wanted::Number, {{q4, small}, {q8, small}, {large, "right"}});
  }
  EXPECT_GT(reliability.of(large)[Wanted::Number].accuracy,
            reliability.of(q4)[Wanted::Number].accuracy + 0.1);
}

TEST(VoteWeight, IsZeroForAGuess) {
  EXPECT_NEAR(vote_weight(0.25, Wanted::Option), 0, 1e-9);
  EXPECT_GT(vote_weight(0.25, Wanted::Number), 1);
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

}  // namespace
}  // namespace murmur::moa
