#include "cluster/membership/suspicion.h"

#include <gtest/gtest.h>

namespace murmur::membership {
namespace {

TEST(Suspicion, WaitsLongestWhileNobodyElseSuspects) {
  const Suspicion suspicion("alice", {.min = 4s, .max = 24s, .wanted = 2}, Instant(1s));
  EXPECT_EQ(suspicion.deadline(), Instant(25s));
}

TEST(Suspicion, EachNewAccuserShortensTheWait) {
  Suspicion suspicion("alice", {.min = 4s, .max = 24s, .wanted = 2}, Instant(0s));
  EXPECT_TRUE(suspicion.accuse("bob"));
  EXPECT_EQ(suspicion.deadline(), Instant(11381ms));  // 24 s - ln(2) / ln(3) * 20 s
  EXPECT_TRUE(suspicion.accuse("carol"));
  EXPECT_EQ(suspicion.deadline(), Instant(4s));
}

TEST(Suspicion, TheSameAccuserCountsOnce) {
  Suspicion suspicion("alice", {.min = 4s, .max = 24s, .wanted = 2}, Instant(0s));
  EXPECT_TRUE(suspicion.accuse("bob"));
  EXPECT_FALSE(suspicion.accuse("bob"));
  EXPECT_FALSE(suspicion.accuse("alice"));
  EXPECT_EQ(suspicion.deadline(), Instant(11381ms));
}

TEST(Suspicion, NeedsNoMoreAccusersThanItWanted) {
  Suspicion suspicion("alice", {.min = 4s, .max = 24s, .wanted = 1}, Instant(0s));
  EXPECT_TRUE(suspicion.accuse("bob"));
  EXPECT_FALSE(suspicion.accuse("carol"));
  EXPECT_EQ(suspicion.deadline(), Instant(4s));
}

TEST(Suspicion, WantsNoOtherAccusersInATinyCluster) {
  Suspicion suspicion("alice", {.min = 4s, .max = 24s, .wanted = 0}, Instant(2s));
  EXPECT_EQ(suspicion.deadline(), Instant(6s));
  EXPECT_FALSE(suspicion.accuse("bob"));
}

}  // namespace
}  // namespace murmur::membership
