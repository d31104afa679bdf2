#include "giving_way.h"

#include <gtest/gtest.h>

namespace murmur {
namespace {

TEST(GivingWay, AStepEndsOnceAllOfItsBackgroundRequestsHaveHungUp) {
  GivingWay steps;
  bool has_hung_up = false;
  auto first = steps.enter([&] { return has_hung_up; });
  auto second = steps.enter([] { return false; });
  steps.begin_step();
  const auto owners = steps.enter(nullptr);  // too late for this step
  has_hung_up = true;
  EXPECT_FALSE(steps.is_step_unwanted());
  second.reset();
  EXPECT_TRUE(steps.is_step_unwanted());
}

TEST(GivingWay, AStepThatMayServeAnotherRequestGoesOn) {
  GivingWay steps;
  steps.begin_step();
  EXPECT_FALSE(steps.is_step_unwanted());  // the warm-up
  const auto line = steps.enter([] { return true; });
  auto owners = steps.enter(nullptr);
  steps.begin_step();
  owners.reset();
  EXPECT_FALSE(steps.is_step_unwanted());
}

}  // namespace
}  // namespace murmur
