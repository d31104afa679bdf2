#include "cluster/membership/presence.h"

#include <gtest/gtest.h>

#include <string>

#include "cluster/membership/cluster_test_support.h"

namespace murmur::membership {
namespace {

class LostMembersTest : public testing::Test {
 protected:
  void lose(Duration when, std::uint16_t number) {
    const std::string name = std::to_string(number);
    lost_.add(at(when), *pool_.get({name, endpoint(number), "", {}}));
  }
  std::optional<gossip::Endpoint> draw(Duration when, std::size_t alive = 1) {
    return lost_.draw(at(when), 1h, alive, rng_);
  }

  RecordPool pool_;
  LostMembers lost_;
  Rng rng_{1};
};

TEST_F(LostMembersTest, AreTriedUntilTheyAreForgotten) {
  EXPECT_EQ(draw(0s), std::nullopt);
  lose(0s, 1);
  lose(30min, 2);
  lost_.forget("2");
  EXPECT_EQ(draw(1h), endpoint(1));
  EXPECT_EQ(draw(1h + 1s), std::nullopt);
  EXPECT_EQ(lost_.size(), 0U);
}

TEST_F(LostMembersTest, AreTriedMoreRarelyByEachIfManyAreAlive) {
  lose(0s, 1);
  std::size_t tries = 0;
  for (int i = 0; i < 1000; ++i) { tries += draw(0s, 10) ? 1 : 0; }
  EXPECT_GT(tries, 50U);
  EXPECT_LT(tries, 150U);
}

TEST_F(LostMembersTest, TheFirstToFailMakesRoom) {
  for (std::size_t i = 0; i <= LostMembers::kMax; ++i) {
    lose(Duration(static_cast<std::int64_t>(i)), static_cast<std::uint16_t>(i));
  }
  EXPECT_EQ(lost_.size(), LostMembers::kMax);
  for (int i = 0; i < 10'000; ++i) { EXPECT_NE(draw(1s), endpoint(0)); }
}

}  // namespace
}  // namespace murmur::membership
