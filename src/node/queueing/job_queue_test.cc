#include "node/queueing/job_queue.h"

#include <gtest/gtest.h>

#include "base/client_id.h"

namespace murmur::queueing {
namespace {

bool admitted(const Admission& admission) { return std::holds_alternative<Admitted>(admission); }

bool reserves(JobQueue& queue, const Demand& demand) { return !queue.reserve(demand, Instant(0s)); }

TEST(JobQueue, ServesInOrderOfArrivalWhateverTheClass) {
  JobQueue queue({}, 1);
  ASSERT_TRUE(admitted(queue.offer(JobId{1}, JobClass::Local, {1}, Instant(0s))));
  ASSERT_TRUE(admitted(queue.offer(JobId{2}, JobClass::Aggregate, {1}, Instant(1s))));
  ASSERT_TRUE(admitted(queue.offer(JobId{3}, JobClass::Propose, {1}, Instant(2s))));
  EXPECT_EQ(queue.start_next(Instant(3s))->job, JobId{1});
  EXPECT_FALSE(queue.start_next(Instant(3s)));  // the one slot is taken
  queue.end(JobId{1}, Instant(5s), true);
  const auto second = queue.start_next(Instant(5s));
  EXPECT_EQ(second->job, JobId{2});
  EXPECT_EQ(second->queue_wait, 4s);
  queue.check_invariants();
}

/// Ids of jobs in the order in which one slot serves them.
std::vector<std::uint64_t> serve_all(JobQueue& queue) {
  std::vector<std::uint64_t> served;
  while (const auto started = queue.start_next(Instant(0s))) {
    served.push_back(started->job.value);
    queue.end(started->job, Instant(0s), true);
    queue.check_invariants();
  }
  return served;
}

TEST(JobQueue, TheOwnersJobsGoFirstButTheOthersGetTheirTurns) {
  JobQueue queue({}, 1);
  for (std::uint64_t id = 1; id <= 3; ++id) {
    ASSERT_TRUE(admitted(queue.offer(JobId{id}, JobClass::Propose, {1}, Instant(0s))));
  }
  for (std::uint64_t id = 11; id <= 15; ++id) {
    ASSERT_TRUE(admitted(queue.offer(JobId{id}, JobClass::Local, {1}, Instant(0s), Line::Owner)));
  }
  EXPECT_EQ(serve_all(queue), (std::vector<std::uint64_t>{11, 12, 13, 1, 14, 15, 2, 3}));
}

TEST(JobQueue, AnOwnersJobThatIsWithdrawnLeavesTheOthersInTheirOrder) {
  JobQueue queue({}, 1);
  ASSERT_TRUE(reserves(queue, {1}));
  ASSERT_TRUE(admitted(queue.offer(JobId{1}, JobClass::Propose, {1}, Instant(0s))));
  queue.push_reserved(JobId{11}, JobClass::Aggregate, {}, Instant(0s), Line::Owner);
  ASSERT_TRUE(admitted(queue.offer(JobId{2}, JobClass::Propose, {1}, Instant(0s))));
  ASSERT_TRUE(queue.withdraw(JobId{11}));
  EXPECT_EQ(serve_all(queue), (std::vector<std::uint64_t>{1, 2}));
}

TEST(JobQueue, JobsOfThePaperKeepTheirOrderWhoeverSendsThem) {
  JobQueue queue({}, 1);
  std::uint64_t id = 0;
  for (const std::uint32_t member : {7U, 7U, 7U, 8U, 7U, 8U}) {
    const Demand demand{.client = client_id(member), .is_member = true};
    ASSERT_TRUE(admitted(queue.offer(JobId{++id}, JobClass::Propose, demand, Instant(0s))));
  }
  EXPECT_EQ(serve_all(queue), (std::vector<std::uint64_t>{1, 2, 3, 4, 5, 6}));
}

TEST(JobQueue, AClientThatPassesAFloodExpectsAShortWait) {
  JobQueue queue({}, 1);
  const Demand flood{.client = client_id(7, 1), .is_member = true};
  for (std::uint64_t id = 1; id <= 22; ++id) {
    ASSERT_TRUE(admitted(queue.offer(JobId{id}, JobClass::Propose, flood, Instant(0s))));
  }
  queue.end(queue.start_next(Instant(0s))->job, Instant(4s), true);
  ASSERT_TRUE(queue.start_next(Instant(4s)));
  EXPECT_EQ(queue.wait_estimate(flood.client), 82s);
  EXPECT_EQ(queue.wait_estimate(client_id(7, 2)), 6s);
  EXPECT_EQ(queue.wait_estimate(client_id(8, 1)), 6s);
  EXPECT_EQ(queue.wait_estimate(client_id(8)), 82s);
}

TEST(JobQueue, RunsAsManyAsThereAreSlots) {
  JobQueue queue({}, 2);
  for (std::uint64_t id = 1; id <= 3; ++id) {
    ASSERT_TRUE(admitted(queue.offer(JobId{id}, JobClass::Propose, {1}, Instant(0s))));
  }
  EXPECT_TRUE(queue.start_next(Instant(0s)));
  EXPECT_TRUE(queue.start_next(Instant(0s)));
  EXPECT_FALSE(queue.start_next(Instant(0s)));
}

TEST(JobQueue, RefusesBeyondItsLimitOfJobs) {
  JobQueue queue({.jobs = 2, .bytes = 100}, 1);
  EXPECT_TRUE(admitted(queue.offer(JobId{1}, JobClass::Local, {1}, Instant(0s))));
  EXPECT_TRUE(queue.start_next(Instant(0s)));  // a running job takes a place too
  EXPECT_TRUE(admitted(queue.offer(JobId{2}, JobClass::Local, {1}, Instant(0s))));
  EXPECT_FALSE(admitted(queue.offer(JobId{3}, JobClass::Local, {1}, Instant(0s))));
  EXPECT_TRUE(queue.withdraw(JobId{2}));
  EXPECT_TRUE(admitted(queue.offer(JobId{3}, JobClass::Local, {1}, Instant(0s))));
}

TEST(JobQueue, RefusesBeyondItsLimitOfBytes) {
  JobQueue queue({.jobs = 10, .bytes = 100}, 1);
  EXPECT_TRUE(admitted(queue.offer(JobId{1}, JobClass::Local, {60}, Instant(0s))));
  EXPECT_FALSE(admitted(queue.offer(JobId{2}, JobClass::Local, {60}, Instant(0s))));
  EXPECT_FALSE(admitted(queue.offer(JobId{2}, JobClass::Local, {SIZE_MAX}, Instant(0s))));
  EXPECT_TRUE(admitted(queue.offer(JobId{2}, JobClass::Local, {40}, Instant(0s))));
}

TEST(JobQueue, AJobOfManyGenerationsTakesAsManyPlaces) {
  JobQueue queue({.jobs = 8, .bytes = 100}, 1);
  EXPECT_TRUE(admitted(queue.offer(JobId{1}, JobClass::Local, {1, 6}, Instant(0s))));
  EXPECT_FALSE(admitted(queue.offer(JobId{2}, JobClass::Local, {1, 3}, Instant(0s))));
  EXPECT_TRUE(admitted(queue.offer(JobId{2}, JobClass::Local, {1, 2}, Instant(0s))));
  EXPECT_FALSE(reserves(queue, {1}));
  EXPECT_EQ(queue.waiting(), 2U);
  queue.check_invariants();
  EXPECT_TRUE(queue.withdraw(JobId{1}));
  EXPECT_TRUE(reserves(queue, {1, 6}));
  queue.check_invariants();
}

TEST(JobQueue, KnowsWhatItCouldNeverHold) {
  const JobQueue queue({.jobs = 8, .bytes = 100}, 1);
  EXPECT_TRUE(queue.could_hold(100, 8));
  EXPECT_FALSE(queue.could_hold(100, 9));
  EXPECT_FALSE(queue.could_hold(101, 8));
}

TEST(JobQueue, AReservedPlaceIsKeptForTheNextJobOfItsRun) {
  JobQueue queue({.jobs = 1, .bytes = 100}, 1);
  ASSERT_TRUE(reserves(queue, {50}));
  EXPECT_FALSE(admitted(queue.offer(JobId{9}, JobClass::Local, {1}, Instant(0s))));
  queue.push_reserved(JobId{1}, JobClass::Propose, {}, Instant(0s));
  ASSERT_TRUE(queue.start_next(Instant(0s)));
  queue.end(JobId{1}, Instant(1s), true);
  EXPECT_FALSE(reserves(queue, {1}));  // the place is still the run's
  queue.check_invariants();
  queue.release({50});
  EXPECT_TRUE(admitted(queue.offer(JobId{9}, JobClass::Local, {100}, Instant(1s))));
  queue.check_invariants();
}

TEST(JobQueue, EstimatesTheWaitFromWhatItMeasured) {
  JobQueue queue({}, 1);
  EXPECT_EQ(queue.wait_estimate(), 0s);
  ASSERT_TRUE(admitted(queue.offer(JobId{1}, JobClass::Propose, {1}, Instant(0s))));
  ASSERT_TRUE(queue.start_next(Instant(0s)));
  queue.end(JobId{1}, Instant(4s), true);
  ASSERT_TRUE(admitted(queue.offer(JobId{2}, JobClass::Propose, {1}, Instant(4s))));
  ASSERT_TRUE(queue.start_next(Instant(4s)));
  ASSERT_TRUE(admitted(queue.offer(JobId{3}, JobClass::Propose, {1}, Instant(4s))));
  EXPECT_EQ(queue.wait_estimate(), 6s);  // half of the running one, all of the waiting one
}

TEST(JobQueue, NoticesWhenEverySlotTakesLongerThanUsual) {
  JobQueue queue({}, 2);
  const auto start = [&](std::uint64_t job, Duration at) {
    ASSERT_TRUE(admitted(queue.offer(JobId{job}, JobClass::Local, {1}, Instant(at))));
    ASSERT_TRUE(queue.start_next(Instant(at)));
  };
  start(1, 0s);
  queue.end(JobId{1}, Instant(4s), true);
  start(2, 4s);
  EXPECT_EQ(queue.overrun(Instant(50s)), 0s);  // a slot is free
  start(3, 50s);
  EXPECT_EQ(queue.overrun(Instant(53s)), 0s);
  EXPECT_EQ(queue.overrun(Instant(60s)), 6s);
}

TEST(JobQueue, EstimatesTheWaitByGenerations) {
  JobQueue queue({}, 1);
  ASSERT_TRUE(admitted(queue.offer(JobId{1}, JobClass::Local, {1, 10}, Instant(0s))));
  ASSERT_TRUE(queue.start_next(Instant(0s)));
  queue.end(JobId{1}, Instant(20s), true);  // 2 s each
  ASSERT_TRUE(admitted(queue.offer(JobId{2}, JobClass::Local, {1, 4}, Instant(20s))));
  EXPECT_EQ(queue.wait_estimate(), 8s);
  ASSERT_TRUE(queue.start_next(Instant(20s)));
  EXPECT_EQ(queue.wait_estimate(), 4s);  // half of it is done, on average
}

TEST(JobQueue, ACancelledJobIsNotMeasured) {
  JobQueue queue({}, 1);
  ASSERT_TRUE(admitted(queue.offer(JobId{1}, JobClass::Propose, {1}, Instant(0s))));
  ASSERT_TRUE(queue.start_next(Instant(0s)));
  queue.end(JobId{1}, Instant(4s), false);
  EXPECT_FALSE(queue.service_times().estimate(JobClass::Propose));
}

TEST(JobQueue, AnAbandonedJobGivesItsPlaceBackButKeepsItsSlot) {
  JobQueue queue({.jobs = 1, .bytes = 100}, 1);
  ASSERT_TRUE(admitted(queue.offer(JobId{1}, JobClass::Propose, {100}, Instant(0s))));
  ASSERT_TRUE(queue.start_next(Instant(0s)));
  queue.abandon(JobId{1});
  queue.check_invariants();
  ASSERT_TRUE(admitted(queue.offer(JobId{2}, JobClass::Propose, {100}, Instant(1s))));
  EXPECT_FALSE(queue.start_next(Instant(1s)));  // the engine has not let go of the first yet
  queue.end(JobId{1}, Instant(2s), false);
  queue.check_invariants();
  EXPECT_EQ(queue.start_next(Instant(2s))->job, JobId{2});
  EXPECT_FALSE(
      admitted(queue.offer(JobId{3}, JobClass::Propose, {1}, Instant(2s))));  // freed only once
}

TEST(JobQueue, AnAbandonedJobLeavesItsReservationToTheNextOfItsRun) {
  JobQueue queue({.jobs = 1, .bytes = 100}, 1);
  ASSERT_TRUE(reserves(queue, {100}));
  queue.push_reserved(JobId{1}, JobClass::Propose, {}, Instant(0s));
  ASSERT_TRUE(queue.start_next(Instant(0s)));
  queue.abandon(JobId{1});
  queue.push_reserved(JobId{2}, JobClass::Aggregate, {}, Instant(1s));
  queue.check_invariants();
  EXPECT_EQ(queue.running() + queue.waiting(), 2U);
  queue.end(JobId{1}, Instant(2s), false);
  queue.check_invariants();
  EXPECT_EQ(queue.start_next(Instant(2s))->job, JobId{2});
  queue.end(JobId{2}, Instant(3s), true);
  queue.release({100});
  queue.check_invariants();
  EXPECT_TRUE(reserves(queue, {100}));
}

TEST(JobQueue, AReservationMayBeReleasedWhileItsAbandonedJobStillHoldsTheSlot) {
  JobQueue queue({.jobs = 1, .bytes = 100}, 1);
  ASSERT_TRUE(reserves(queue, {100}));
  queue.push_reserved(JobId{1}, JobClass::Propose, {}, Instant(0s));
  ASSERT_TRUE(queue.start_next(Instant(0s)));
  queue.abandon(JobId{1});
  queue.release({100});
  queue.check_invariants();
  EXPECT_TRUE(admitted(queue.offer(JobId{2}, JobClass::Local, {100}, Instant(1s))));
  queue.end(JobId{1}, Instant(1s), false);
  queue.check_invariants();
}

TEST(JobQueue, OnlyWaitingJobsCanBeWithdrawn) {
  JobQueue queue({}, 1);
  ASSERT_TRUE(admitted(queue.offer(JobId{1}, JobClass::Local, {1}, Instant(0s))));
  ASSERT_TRUE(admitted(queue.offer(JobId{2}, JobClass::Local, {1}, Instant(0s))));
  ASSERT_TRUE(queue.start_next(Instant(0s)));
  EXPECT_FALSE(queue.withdraw(JobId{1}));
  EXPECT_FALSE(queue.withdraw(JobId{9}));
  EXPECT_TRUE(queue.withdraw(JobId{2}));
  EXPECT_FALSE(queue.withdraw(JobId{2}));
  queue.check_invariants();
}

TEST(JobQueue, SeparatesItsOwnUsersWorkFromThatOfOthers) {
  JobQueue queue({}, 1);
  ASSERT_TRUE(reserves(queue, {1}));
  Instant now = Instant(0s);
  std::uint64_t id = 0;
  const auto serve = [&] {
    ASSERT_TRUE(queue.start_next(now));
    now = now + 2s;
    queue.end(JobId{id}, now, true);
  };
  for (int round = 0; round < 1'000; ++round) {  // 2 s for its user, 4 s for others, 4 s idle
    queue.push_reserved(JobId{++id}, JobClass::Aggregate, {}, now);
    serve();
    for (int other = 0; other < 2; ++other) {
      ASSERT_TRUE(admitted(queue.offer(JobId{++id}, JobClass::Propose, {1}, now)));
      serve();
    }
    now = now + 4s;
  }
  EXPECT_NEAR(queue.own_load(now), 0.2, 0.005);
  EXPECT_NEAR(queue.measured_load(now), 0.6, 0.05);
  const double before = queue.own_load(now);
  ASSERT_TRUE(admitted(queue.offer(JobId{++id}, JobClass::Local, {1}, now)));
  EXPECT_GT(queue.own_load(now), before);  // a plain request is its user's too
}

TEST(OfferedLoad, MatchesTheorem1) {
  // M = 2, k = 3: nine generations a prompt.
  EXPECT_DOUBLE_EQ(offered_load(2, 3, 0.1, 1s), 0.9);
  EXPECT_DOUBLE_EQ(offered_load(0, 3, 0.5, 1s), 0.5);
}

}  // namespace
}  // namespace murmur::queueing
