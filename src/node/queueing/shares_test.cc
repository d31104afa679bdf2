#include "node/queueing/shares.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <string>

#include "base/client_id.h"
#include "base/rng.h"

namespace murmur::queueing {
namespace {

Demand of_user(std::uint32_t party, std::uint32_t program = 1) {
  return {.bytes = 100, .client = client_id(party, program)};
}

Demand of_member(std::uint32_t party, std::uint32_t program = 1) {
  return {.bytes = 100, .client = client_id(party, program), .is_member = true};
}

bool gets_in(Shares& shares, const Demand& demand, Duration at = 0s) {
  const bool is_in = !shares.take(demand, Instant(at), 1s);
  shares.check_invariants();
  return is_in;
}

/// Returns how many such requests get in before one is refused.
std::size_t fill(Shares& shares, const Demand& demand, Duration at = 0s) {
  std::size_t count = 0;
  while (count < 10'000 && gets_in(shares, demand, at)) { ++count; }
  return count;
}

TEST(Shares, ALoneUserOrMemberGetsSixtyFourPlaces) {
  for (const Demand& demand : {of_user(1), of_member(1), Demand{}}) {
    Shares shares(limits_for({}, {}), 1);
    EXPECT_EQ(fill(shares, demand), 64U);
  }
}

TEST(Shares, FloodsOfManyUsersLeaveRoomForAnother) {
  Shares shares(limits_for({}, {}), 1);
  for (std::uint32_t party = 1; party <= 8; ++party) {
    EXPECT_GE(fill(shares, of_user(party)), 1U);
  }
  EXPECT_TRUE(gets_in(shares, of_user(99)));
}

TEST(Shares, InventedProgramsLeaveRoomForOtherParties) {
  Shares shares(limits_for({}, {}), 1);
  for (std::uint32_t program = 1; program <= 500; ++program) { fill(shares, of_user(1, program)); }
  EXPECT_GE(fill(shares, of_user(2)), 16U);
}

TEST(Shares, AFloodLeavesRoomForAnotherProgramOfItsParty) {
  for (const auto of : {of_user, of_member}) {
    Shares shares(limits_for({}, {}), 1);
    fill(shares, of(1, 1));
    EXPECT_GE(fill(shares, of(1, 2)), 8U);
  }
}

TEST(Shares, LargePromptsLeaveBytesForOthers) {
  Shares shares(limits_for({}, {}), 1);
  Demand large = of_user(1);
  large.bytes = 4U << 20U;
  EXPECT_EQ(fill(shares, large), 16U);
  large.client = client_id(2, 1);
  EXPECT_GE(fill(shares, large), 8U);
}

TEST(Shares, MembersNeverTakeTheLastPlace) {
  for (const std::optional<std::size_t> jobs : {std::optional<std::size_t>(), {2}, {8}, {100}}) {
    for (const std::size_t slots : {1U, 8U}) {
      Shares shares(limits_for(jobs, {}), slots);
      for (std::uint32_t party = 1; party <= 200; ++party) { fill(shares, of_member(party)); }
      EXPECT_GT(shares.parts_taken(), 0U);
      EXPECT_TRUE(gets_in(shares, of_user(1))) << jobs.value_or(0) << " places";
    }
  }
}

TEST(Shares, SmallRequestsTakeLessUnlessTheOwnerHasSetALimit) {
  Demand small = of_user(1);
  small.parts = parts_for(2'000, 0);
  Shares usual(limits_for({}, {}), 1);
  EXPECT_EQ(fill(usual, small), 512U);
  Shares set(limits_for(64, {}), 1);
  EXPECT_EQ(fill(set, small), 64U);
}

TEST(Shares, TheCostOfARequestIsWhatItReadsAndMayWrite) {
  EXPECT_EQ(parts_for(0, 0), 1U);
  EXPECT_EQ(parts_for(1'000, 16), 1U);
  EXPECT_EQ(parts_for(1'000, 100), 4U);
  EXPECT_EQ(parts_for(30'000, 0), 4U);
  EXPECT_EQ(parts_for(60'000, 200), kPlaceParts);
  EXPECT_EQ(parts_for(10, std::nullopt), kPlaceParts);
  EXPECT_EQ(parts_for(SIZE_MAX, UINT32_MAX), kPlaceParts);
}

TEST(Shares, ALimitThatIsSetHoldsForAllAndOneUserMayFillIt) {
  Shares shares(limits_for(10, {}), 1);
  EXPECT_EQ(fill(shares, of_user(1)), 10U);
  shares.give_back(of_user(1));
  EXPECT_TRUE(gets_in(shares, of_user(1)));
  EXPECT_FALSE(gets_in(shares, of_user(2)));
}

TEST(Shares, SuchALimitIsSharedWhileTheQueueIsCrowded) {
  Shares shares(limits_for(10, {}), 1);
  fill(shares, of_user(1));
  for (std::size_t i = 0; i < Shares::kFloodRefusals; ++i) { gets_in(shares, of_user(1)); }
  shares.give_back(of_user(1));
  EXPECT_FALSE(gets_in(shares, of_user(1)));
  EXPECT_TRUE(gets_in(shares, of_user(2)));
  shares.give_back(of_user(2));
  EXPECT_TRUE(gets_in(shares, of_user(1), Shares::kCrowdMemory));
}

TEST(Shares, RoomIsClearedForALargeRequest) {
  Shares shares(limits_for({}, {}), 1);
  std::deque<Demand> open;
  const auto flood = [&](Duration at) {
    for (std::uint32_t i = 0; i < 200; ++i) {
      Demand demand = of_user(1 + (i % 3));
      demand.digest = static_cast<std::uint64_t>(at.count()) + i;
      if (gets_in(shares, demand, at)) { open.push_back(demand); }
    }
  };
  Duration now = 0s;
  const auto live = [&](Duration time) {
    for (const Duration end = now + time; now < end; now += 1s) {
      flood(now);
      shares.give_back(open.front());
      open.pop_front();
    }
  };
  live(30s);
  Demand large = of_user(9);
  large.generations = 64;
  const std::optional<Duration> wait = shares.take(large, Instant(now), 1s);
  ASSERT_TRUE(wait);
  live(*wait);
  EXPECT_TRUE(gets_in(shares, large, now));
}

struct Overload {
  std::uint32_t parties;
  double returning;  ///< the share of refused requests that come again
  std::optional<std::size_t> jobs = {};
};

/// Sends ten requests in each service time, for 20 s. Returns the share of those that get in after
/// their Retry-After.
double admitted_on_return(const Overload& load) {
  constexpr Duration kService = 100ms;
  Shares shares(limits_for(load.jobs, {}), 1);
  Rng rng(1);
  std::deque<Demand> open;
  std::multimap<Duration, Demand> coming;
  double returned = 0;
  double admitted = 0;
  for (Duration now = 0s; now < 20s || !coming.empty(); now += kService / 10) {
    if (now % kService == 0s && !open.empty()) {
      shares.give_back(open.front());
      open.pop_front();
    }
    Demand fresh = of_user(1 + static_cast<std::uint32_t>(rng.below(load.parties)));
    fresh.digest = rng.next();
    if (const auto wait = shares.take(fresh, Instant(now), kService); !wait) {
      open.push_back(fresh);
    } else if (now < 20s && rng.uniform01() < load.returning) {
      coming.emplace(now + *wait, fresh);
    }
    for (; !coming.empty() && coming.begin()->first <= now; coming.erase(coming.begin())) {
      ++returned;
      if (shares.take(coming.begin()->second, Instant(now), kService)) { continue; }
      ++admitted;
      open.push_back(coming.begin()->second);
    }
  }
  return admitted / returned;
}

TEST(Shares, ThereIsRoomAfterRetryAfterAlthoughTheFloodGoesOn) {
  for (const Overload& load : {Overload{1, 1}, Overload{1, 0.1}, Overload{5, 1}, Overload{5, 0.1},
                               Overload{100'000, 1}, Overload{1, 0.1, 16}, Overload{1, 1, 16}}) {
    EXPECT_GE(admitted_on_return(load), 0.8)
        << load.parties << " parties, " << load.returning << " return, " << load.jobs.value_or(0);
  }
}

TEST(Appointments, ARequestIsRecognisedOnceAndOnlyAtItsTime) {
  Appointments appointments;
  const ClientId client = client_id(1, 1);
  appointments.add(client, client, 7, Instant(5s));
  appointments.add(client, client, 8, Instant(5s));
  EXPECT_FALSE(appointments.redeem(client, 7, Instant(4s)));
  EXPECT_FALSE(appointments.redeem(client_id(2, 1), 7, Instant(5s)));
  EXPECT_TRUE(appointments.redeem(client, 7, Instant(5s)));
  EXPECT_FALSE(appointments.redeem(client, 7, Instant(5s)));
  EXPECT_FALSE(appointments.redeem(client, 8, Instant(6s + Appointments::kGrace)));
  EXPECT_EQ(appointments.size(), 0U);
}

TEST(Appointments, FewAreExpectedOfAClientThatDoesNotReturn) {
  Appointments appointments;
  const ClientId flood = client_id(1, 1);
  for (std::uint64_t i = 0; i < 200; ++i) {
    appointments.add(flood, flood, i, Instant(i < 100 ? 1s : 60s));
  }
  EXPECT_EQ(appointments.expected(flood), 200);
  EXPECT_FALSE(appointments.redeem(flood, 999, Instant(4s)));
  EXPECT_LT(appointments.expected(flood), 10);
}

TEST(Appointments, AFloodFillsOnlyHalfOfThem) {
  Appointments appointments;
  const ClientId flood = client_id(1, 1);
  for (std::uint64_t i = 0; i < 20'000; ++i) { appointments.add(flood, flood, i, Instant(5s)); }
  EXPECT_EQ(appointments.size(), Appointments::kEntriesMax / 2);
  appointments.add({}, client_id(2, 1), 7, Instant(1s));
  EXPECT_TRUE(appointments.redeem(client_id(2, 1), 7, Instant(1s)));
}

/// A line whose jobs are known by the letters of their clients.
class FairLineTest : public testing::Test {
 protected:
  void push(char letter, ClientId client, std::size_t count, std::size_t cost = 8) {
    for (std::size_t i = 0; i < count; ++i) {
      line_.push(JobId{letters_.size()}, client, cost);
      letters_ += letter;
    }
  }
  std::string serve(std::size_t count = SIZE_MAX) {
    std::string served;
    while (served.size() < count && !line_.empty()) { served += letters_.at(line_.pop().value); }
    return served;
  }

  FairLine line_;
  std::string letters_;
};

TEST_F(FairLineTest, OneClientsJobsKeepTheirOrderWhateverTheyCost) {
  push('a', {}, 1, 64);
  push('b', {}, 1, 1);
  push('c', {}, 1, 8);
  EXPECT_EQ(serve(), "abc");
}

TEST_F(FairLineTest, ANewcomerIsNextBesideAFlood) {
  push('f', client_id(1, 1), 6);
  EXPECT_EQ(serve(2), "ff");
  push('p', client_id(2, 1), 2);
  EXPECT_EQ(serve(), "pfpfff");
}

TEST_F(FairLineTest, SoIsAnotherProgramOfTheSameParty) {
  push('f', client_id(1, 1), 5);
  EXPECT_EQ(serve(2), "ff");
  push('p', client_id(1, 2), 1);
  EXPECT_EQ(serve(), "pfff");
}

TEST_F(FairLineTest, MoreProgramsGiveAPartyNoMoreTurns) {
  for (std::uint32_t program = 1; program <= 6; ++program) { push('f', client_id(1, program), 1); }
  push('p', client_id(2, 1), 3);
  EXPECT_EQ(serve(), "fpfpfpfff");
}

TEST_F(FairLineTest, SmallJobsGetMoreTurns) {
  push('L', client_id(1, 1), 2, 8);
  push('s', client_id(2, 1), 9, 2);
  EXPECT_EQ(serve(), "sssLssssLss");
}

TEST_F(FairLineTest, EverNewClientsStarveNobody) {
  push('f', client_id(1, 1), 3);
  std::string served;
  for (std::uint32_t party = 2; party < 8; ++party) {
    push('n', client_id(party, 1), 1);
    served += serve(1);
  }
  EXPECT_EQ(std::ranges::count(served, 'f'), 2) << served;
}

TEST_F(FairLineTest, AClientWhoseJobsAreRemovedHasNoTurn) {
  push('a', client_id(1, 1), 1);
  push('b', client_id(2, 1), 2);
  line_.remove(JobId{0});
  EXPECT_EQ(line_.ahead_of(client_id(1, 1)), 1U);
  EXPECT_EQ(serve(), "bb");
}

}  // namespace
}  // namespace murmur::queueing
