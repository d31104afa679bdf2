#include "node/wire/abilities.h"

#include <gtest/gtest.h>

#include <memory>

namespace murmur::wire {
namespace {

TEST(Abilities, AreReadFromAmongOtherFeatures) {
  EXPECT_EQ(abilities_in("load," + to_feature(kOwnAbilities) + ",gpu"), kOwnAbilities);
  EXPECT_EQ(abilities_in("can=0"), Abilities{});
  EXPECT_EQ(abilities_in("load,gpu"), std::nullopt) << "as version 0.1.0 announces";
  EXPECT_EQ(abilities_in("can=3x,can="), std::nullopt);
}

TEST(Abilities, OfALaterVersionCoverOurs) {
  EXPECT_TRUE(abilities_in("can=255").value_or(Abilities{}).covers(kOwnAbilities));
}

TEST(Abilities, AreNeededOnlyForMoreThanText) {
  EXPECT_FALSE(needed_for({.max_tokens = 9, .temperature = 0.1}, nullptr).any());
  EXPECT_EQ(needed_for({.sampler_fields = R"("top_k":1)"}, nullptr).bits, Abilities::kFields);
  EXPECT_EQ(needed_for({}, std::make_shared<prompt::AnswerForm>()).bits, Abilities::kForm);
}

}  // namespace
}  // namespace murmur::wire
