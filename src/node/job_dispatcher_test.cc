#include "node/job_dispatcher.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace murmur::node {
namespace {

using queueing::JobClass;

prompt::Generation body(std::size_t bytes = 10) { return prompt::PlainGeneration{.bytes = bytes}; }

template <class Action>
std::vector<JobId> jobs_of(const Effects& effects) {
  std::vector<JobId> jobs;
  for (const auto& action : effects.actions) {
    if (const auto* of = std::get_if<Action>(&action)) { jobs.push_back(of->job); }
  }
  return jobs;
}

RequestId request_of(const JobOwner& owner) { return std::get<AnswerOfRequest>(owner).request; }

class JobDispatcherTest : public testing::Test {
 protected:
  /// Queues request `number` and returns its job.
  JobId offer(std::uint64_t number, Instant now) {
    const auto offered = dispatcher_.offer(now, AnswerOfRequest{RequestId{number}}, JobClass::Local,
                                           body(), {10}, effects_);
    return std::get<JobId>(offered);
  }
  std::vector<JobId> start(Instant now) {
    effects_.clear();
    dispatcher_.start_waiting(now, effects_);
    return jobs_of<StartJob>(effects_);
  }

  JobDispatcher dispatcher_{{.jobs = 3, .bytes = 100}, 1};
  Effects effects_;
};

TEST_F(JobDispatcherTest, NothingStartsBeforeTheEngineIsReady) {
  const JobId job = offer(1, Instant(0s));
  EXPECT_TRUE(start(Instant(0s)).empty());
  dispatcher_.engine_ready();
  EXPECT_EQ(start(Instant(1s)), std::vector{job});
  EXPECT_TRUE(start(Instant(1s)).empty());  // one slot
}

TEST_F(JobDispatcherTest, MeasuresWhatAJobTook) {
  dispatcher_.engine_ready();
  const JobId job = offer(1, Instant(1s));
  (void)start(Instant(3s));
  (void)dispatcher_.generated(Instant(4s), job, {"a", {}, 2, nullptr});
  (void)dispatcher_.generated(Instant(5s), job, {"b", {}, 3, nullptr});
  const auto ended = dispatcher_.ended(Instant(7s), job, true, effects_);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->end.timings.queue_wait, 2s);
  EXPECT_EQ(ended->end.timings.ttft, 3s);
  EXPECT_EQ(ended->end.timings.service_time, 4s);
  EXPECT_EQ(ended->end.timings.decode_time, 3s);
  EXPECT_EQ(ended->end.usage.completion_tokens, 5U);
  EXPECT_TRUE(dispatcher_.idle());
}

TEST_F(JobDispatcherTest, AJobWithoutATokenHasNoDecodeTime) {
  dispatcher_.engine_ready();
  const JobId job = offer(1, Instant(0s));
  (void)start(Instant(0s));
  const auto ended = dispatcher_.ended(Instant(2s), job, true, effects_);
  EXPECT_EQ(ended->end.timings.ttft, 2s);
  EXPECT_EQ(ended->end.timings.decode_time, 0s);
}

TEST_F(JobDispatcherTest, ACancelledWaitingJobNeverReachesTheEngine) {
  const JobId job = offer(1, Instant(0s));
  dispatcher_.cancel(job, effects_);
  EXPECT_TRUE(jobs_of<CancelJob>(effects_).empty());
  EXPECT_TRUE(dispatcher_.idle());
  dispatcher_.engine_ready();
  EXPECT_TRUE(start(Instant(1s)).empty());
}

TEST_F(JobDispatcherTest, ACancelledRunningJobHoldsItsSlotUntilTheEngineHasEndedIt) {
  dispatcher_.engine_ready();
  const JobId first = offer(1, Instant(0s));
  const JobId second = offer(2, Instant(0s));
  (void)start(Instant(0s));
  effects_.clear();
  dispatcher_.cancel(first, effects_);
  dispatcher_.cancel(first, effects_);  // the second call does nothing
  EXPECT_EQ(jobs_of<CancelJob>(effects_), std::vector{first});
  EXPECT_FALSE(dispatcher_.generated(Instant(1s), first, {"x", {}, 1, nullptr}));
  EXPECT_TRUE(start(Instant(1s)).empty());
  EXPECT_FALSE(dispatcher_.ended(Instant(1s), first, false, effects_));  // it was cancelled
  EXPECT_EQ(start(Instant(1s)), std::vector{second});
}

TEST_F(JobDispatcherTest, ACancelledJobIsNotMeasuredEvenIfItJustFinished) {
  dispatcher_.engine_ready();
  const JobId job = offer(1, Instant(0s));
  (void)start(Instant(0s));
  dispatcher_.cancel(job, effects_);
  (void)dispatcher_.ended(Instant(5s), job, true, effects_);
  EXPECT_FALSE(dispatcher_.queue().service_times().estimate(JobClass::Local));
}

TEST_F(JobDispatcherTest, LateNewsOfAJobIsIgnored) {
  dispatcher_.engine_ready();
  const JobId job = offer(1, Instant(0s));
  (void)start(Instant(0s));
  (void)dispatcher_.ended(Instant(1s), job, true, effects_);
  EXPECT_FALSE(dispatcher_.generated(Instant(2s), job, {"x", {}, 1, nullptr}));
  EXPECT_FALSE(dispatcher_.ended(Instant(2s), job, true, effects_));
  dispatcher_.cancel(job, effects_);
  dispatcher_.cancel(JobId{99}, effects_);
  EXPECT_TRUE(jobs_of<CancelJob>(effects_).empty());
}

TEST_F(JobDispatcherTest, AFullQueueSaysWhenToRetry) {
  for (std::uint64_t number = 1; number <= 3; ++number) { (void)offer(number, Instant(0s)); }
  const auto refused = dispatcher_.offer(Instant(0s), AnswerOfRequest{RequestId{4}},
                                         JobClass::Local, body(), {10}, effects_);
  EXPECT_EQ(std::get<Failure>(refused).kind, FailureKind::QueueFull);
  EXPECT_GE(std::get<Failure>(refused).retry_after, 1s);
}

TEST_F(JobDispatcherTest, RefusesWhatTheQueueCouldNeverHold) {
  const prompt::PlainGeneration list{.generations = 4};  // the queue has three places
  const auto refused = dispatcher_.offer(Instant(0s), AnswerOfRequest{RequestId{1}},
                                         JobClass::Local, list, {0, 4}, effects_);
  EXPECT_EQ(std::get<Failure>(refused).kind, FailureKind::BadRequest);
  EXPECT_NE(std::get<Failure>(refused).message.find("needs 4 generations"), std::string::npos);
  EXPECT_EQ(dispatcher_.reserve(Instant(0s), {1, 4})->kind, FailureKind::BadRequest);
  EXPECT_EQ(dispatcher_.reserve(Instant(0s), {1, 3}), std::nullopt);
  EXPECT_EQ(dispatcher_.reserve(Instant(0s), {1, 1})->kind, FailureKind::QueueFull);
}

TEST_F(JobDispatcherTest, WaitingJobsSurviveOneLossOfTheEngine) {
  dispatcher_.engine_ready();
  const JobId first = offer(1, Instant(0s));
  const JobId second = offer(2, Instant(0s));
  (void)start(Instant(0s));
  EXPECT_TRUE(dispatcher_.engine_lost("killed", effects_).empty());
  EXPECT_TRUE(dispatcher_.ended(Instant(1s), first, false, effects_));
  EXPECT_TRUE(start(Instant(1s)).empty());
  const JobId third = offer(3, Instant(1s));  // a restart follows
  dispatcher_.engine_ready();
  EXPECT_EQ(start(Instant(2s)), std::vector{second});
  (void)dispatcher_.ended(Instant(3s), second, true, effects_);
  EXPECT_EQ(start(Instant(3s)), std::vector{third});
}

TEST_F(JobDispatcherTest, ASecondLossInARowFailsWaitingAndNewJobs) {
  dispatcher_.engine_ready();
  const JobId running = offer(1, Instant(0s));
  (void)offer(2, Instant(0s));
  (void)offer(3, Instant(0s));
  (void)start(Instant(0s));
  (void)dispatcher_.engine_lost("killed", effects_);
  const auto owners = dispatcher_.engine_lost("no such file", effects_);
  ASSERT_EQ(owners.size(), 2U);  // in order of arrival; the running one's end is still to come
  EXPECT_EQ(request_of(owners[0]), RequestId{2});
  EXPECT_EQ(request_of(owners[1]), RequestId{3});
  EXPECT_TRUE(dispatcher_.ended(Instant(1s), running, false, effects_));
  const auto refused = dispatcher_.offer(Instant(1s), AnswerOfRequest{RequestId{4}},
                                         JobClass::Local, body(), {10}, effects_);
  EXPECT_EQ(std::get<Failure>(refused).kind, FailureKind::EngineUnavailable);
  EXPECT_NE(std::get<Failure>(refused).message.find("no such file"), std::string::npos);
  dispatcher_.engine_ready();  // it came back after all
  const JobId job = offer(5, Instant(2s));
  EXPECT_EQ(start(Instant(2s)), std::vector{job});
}

}  // namespace
}  // namespace murmur::node
