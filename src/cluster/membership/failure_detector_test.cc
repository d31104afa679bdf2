#include "cluster/membership/failure_detector.h"

#include <gtest/gtest.h>

namespace murmur::membership {
namespace {

Instant after(Duration time) { return Instant(time); }

/// Returns a suspicion that ends after `max`, or after 1 s when two others have confirmed it.
Suspicion suspected_for(Duration max) {
  return Suspicion("carol", {.min = 1s, .max = max, .wanted = 2}, after(0s));
}

TEST(Suspicions, TheOneThatEndsFirstIsDueFirst) {
  Suspicions suspicions;
  EXPECT_EQ(suspicions.deadline(), Instant::never());
  suspicions.add("alice", suspected_for(20s));
  suspicions.add("bob", suspected_for(10s));
  EXPECT_EQ(suspicions.deadline(), after(10s));
  EXPECT_EQ(suspicions.due(after(9s)), std::nullopt);
  EXPECT_EQ(suspicions.due(after(20s)), "bob");
  suspicions.drop("bob");
  EXPECT_EQ(suspicions.due(after(20s)), "alice");
}

TEST(Suspicions, AnotherAccuserBringsTheEndForward) {
  Suspicions suspicions;
  suspicions.add("alice", suspected_for(20s));
  suspicions.add("bob", suspected_for(10s));
  EXPECT_TRUE(suspicions.accuse("alice", "dave"));
  EXPECT_FALSE(suspicions.accuse("alice", "dave"));
  EXPECT_TRUE(suspicions.accuse("alice", "erin"));
  EXPECT_EQ(suspicions.due(after(1s)), "alice");
  EXPECT_EQ(suspicions.size(), 2U);
}

TEST(Suspicions, WhatWasDroppedCanBeginAgain) {
  Suspicions suspicions;
  suspicions.drop("alice");
  suspicions.add("alice", suspected_for(10s));
  suspicions.drop("alice");
  EXPECT_FALSE(suspicions.contains("alice"));
  suspicions.add("alice", suspected_for(20s));
  EXPECT_EQ(suspicions.deadline(), after(20s));
}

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
