#include "daemon/cluster/member_roles.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace murmur::daemon {
namespace {

/// A desk whose model is clearly better than that of a laptop with half its power.
class DeskAndLaptop : public testing::Test {
 protected:
  static http::PeerView device(const std::string& name, std::uint64_t parameters, double speed) {
    http::PeerView view{.name = name + "-1", .model = name + "-model", .model_hash = name};
    view.display_name = name;
    view.parameters = parameters;
    view.offered_bytes = parameters;
    view.prefill_tokens_per_s = 4 * speed;
    view.decode_tokens_per_s = speed;
    view.memory_bytes = 8'000'000'000;
    view.exam = "done";
    for (const char* kind : {"facts", "numbers", "multiple choice", "open questions"}) {
      view.skills.push_back({.kind = kind, .role = name == "desk" ? "answers" : ""});
    }
    return view;
  }
  void describe() { describe_roles(helpers_); }

  http::PeerView desk_ = device("desk", 3'000'000'000, 12);
  http::PeerView laptop_ = device("laptop", 500'000'000, 36);
  std::vector<Helper> helpers_{{&desk_, "large", 1, 24}, {&laptop_, "small", -1, 24}};
};

TEST_F(DeskAndLaptop, TheBetterModelWritesAndTheOtherStepsIn) {
  describe();
  EXPECT_EQ(desk_.adds, "It writes most answers.");
  EXPECT_EQ(desk_.could_add, "");
  EXPECT_EQ(laptop_.adds, "It steps in when desk is away.");
}

TEST_F(DeskAndLaptop, TheLimitsOfTheBestModelsArchitectureAreNamed) {
  desk_.model = "Qwen3.5-35B-A3B-Q4_K_M";
  laptop_.model = "qwen3.5-0.8b";
  describe();
  EXPECT_EQ(desk_.adds,
            "It writes most answers. Its model checks at most three guesses a step, and none while "
            "it is split. Its model has experts, so guesses gain little.");
  EXPECT_EQ(laptop_.adds, "It steps in when desk is away.");
}

TEST_F(DeskAndLaptop, WithOneModelBothShareTheWork) {
  laptop_ = device("laptop", 3'000'000'000, 4);
  helpers_[1] = {&laptop_, "large", 1, 24};
  describe();
  EXPECT_EQ(laptop_.adds, "It takes about 25% of a batch, reads documents, and votes.");
  EXPECT_EQ(laptop_.could_add, "");
}

TEST_F(DeskAndLaptop, NoDeviceStepsInForItself) {
  desk_.skills.clear();
  std::swap(helpers_[0], helpers_[1]);
  describe();
  EXPECT_EQ(laptop_.adds, "It steps in when desk is away.");
}

TEST_F(DeskAndLaptop, NoShareIsPromisedWithoutMeasuredSpeeds) {
  laptop_.prefill_tokens_per_s = 0;
  helpers_[1].model = "large";
  describe();
  EXPECT_EQ(laptop_.adds, "It shares batches, reads documents, and votes.");
}

TEST_F(DeskAndLaptop, TheExamShowsItsProgress) {
  desk_.exam = "open";
  helpers_[0].exam_answers = 9;
  describe();
  EXPECT_EQ(desk_.adds,
            "Its model is not tested yet: it has answered 9 of its first 24 questions.");
}

TEST_F(DeskAndLaptop, AnOlderEngineIsToldToUpgrade) {
  desk_.engine_generation = 2;
  laptop_.engine_generation = 1;
  describe();
  EXPECT_TRUE(laptop_.could_add.starts_with("Its engine is older than that of desk"));
  EXPECT_EQ(laptop_.copy_from, "");
  EXPECT_EQ(desk_.could_add, "");
}

TEST_F(DeskAndLaptop, AGuesserIsNamedIfTheWriterTakesGuesses) {
  laptop_.guessing = 2;
  describe();
  EXPECT_EQ(laptop_.adds, "It steps in when desk is away.") << "the desk takes no guesses";
  desk_.guessing = 2;
  describe();
  EXPECT_TRUE(laptop_.adds.ends_with("It guesses ahead for desk, so that answers come faster."));
  EXPECT_EQ(desk_.adds, "It writes most answers.");
}

}  // namespace
}  // namespace murmur::daemon
