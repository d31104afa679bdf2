#include "models/pull.h"

#include <gtest/gtest.h>

namespace murmur::models {
namespace {

TEST(RetryPolicy, WaitsLongerEachTimeAndEnds) {
  RetryPolicy retry_policy(3);
  EXPECT_EQ(retry_policy.after_failure({}), 1s);
  EXPECT_EQ(retry_policy.after_failure({}), 2s);
  EXPECT_EQ(retry_policy.after_failure({}), 4s);
  EXPECT_EQ(retry_policy.after_failure({}), std::nullopt);
}

TEST(RetryPolicy, LimitsThePauses) {
  RetryPolicy retry_policy(100);
  for (int i = 0; i < 50; ++i) { (void)retry_policy.after_failure({}); }
  EXPECT_EQ(retry_policy.after_failure({}), RetryPolicy::kLongestWait);
}

TEST(RetryPolicy, ObeysTheServerWithinLimits) {
  RetryPolicy retry_policy(3);
  EXPECT_EQ(retry_policy.after_failure(7s), 7s);
  EXPECT_EQ(retry_policy.after_failure(0s), 0s);
  EXPECT_EQ(retry_policy.after_failure(1h), std::nullopt);
}

TEST(RetryPolicy, IsRenewedByProgress) {
  RetryPolicy retry_policy(1);
  EXPECT_TRUE(retry_policy.after_failure({}));
  retry_policy.take(RetryPolicy::kProgressBytes);
  EXPECT_EQ(retry_policy.after_failure({}), 1s);
  retry_policy.take(RetryPolicy::kProgressBytes - 1);
  EXPECT_FALSE(retry_policy.after_failure({})) << "that little is none";
}

}  // namespace
}  // namespace murmur::models
