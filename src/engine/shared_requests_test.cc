// EngineJobs with sibling jobs, and a server that writes several answers to one request.
#include "engine/shared_requests.h"

#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <string>
#include <vector>

#include "api/json/json_reader.h"
#include "engine/engine_jobs.h"
#include "engine/fake_server.h"
#include "engine/recording_sink.h"

namespace murmur::engine {
namespace {

/// A wait that only the arrival or the withdrawal of siblings ends.
constexpr Duration kWaitsForAll = std::chrono::hours(1);

std::string piece_of(std::uint64_t index, const std::string& text) {
  return R"({"choices":[{"index":)" + std::to_string(index) + R"(,"delta":{"content":")" + text +
         R"("}}]})";
}

/// Adds the end of an answer. The answer with index i has 10 + i tokens; only the first one stops
/// by itself.
void add_end_of(std::uint64_t index, std::vector<std::string>& events) {
  events.push_back(R"({"choices":[{"index":)" + std::to_string(index) + R"(,"finish_reason":")" +
                   (index == 0 ? "stop" : "length") + R"("}]})");
  events.push_back(R"({"choices":[],"usage":{"prompt_tokens":7,"completion_tokens":)" +
                   std::to_string(10 + index) + "}}");
}

/// Returns a stream that stays open after these events.
testing::FakeReply unfinished(const std::vector<std::string>& events) {
  std::string bytes = testing::events(events).bytes;
  bytes.resize(bytes.rfind("0\r\n\r\n"));
  return {.bytes = bytes, .hangs = true};
}

/// Answers like llama-server. Each text names its seed. If the question is "endless", the first
/// answer never ends.
testing::FakeReply serve_samples(const testing::FakeRequest& request) {
  if (request.is("GET /slots ")) { return testing::ok("[]"); }
  if (request.says("silent")) { return unfinished({}); }
  if (request.says("refused")) {
    return testing::reply("400 Bad Request", R"({"error":{"message":"no"}})");
  }
  openai::JsonReader body(request.body, {});
  const std::uint64_t answers = body.root()["n_cmpl"].whole_number(1, 99).value_or(1);
  const std::uint64_t seed = body.root()["seed"].seed().value_or(0);
  std::vector<std::string> events{
      R"({"choices":[{"index":0,"delta":{}}],"prompt_progress":{"processed":3,"total":7}})"};
  for (std::uint64_t i = 0; i < answers; ++i) { events.push_back(piece_of(i, "seed ")); }
  for (std::uint64_t i = answers; i-- > 0;) {
    events.push_back(piece_of(i, std::to_string(seed + i)));
    if (i == 0 && request.says("endless")) { return unfinished(events); }
    if (i == 0 && request.says("broken")) {
      events.emplace_back(R"({"error":{"code":400,"message":"it broke"}})");
      return testing::events(events);
    }
    add_end_of(i, events);
  }
  events.emplace_back("[DONE]");
  return testing::events(events);
}

class SiblingJobs : public ::testing::Test {
 protected:
  ~SiblingJobs() override {
    jobs_.stop("the test is over");
    bool drained = false;
    boost::asio::co_spawn(io_, jobs_.drained(), [&](const std::exception_ptr&) { drained = true; });
    run_until([&] { return drained; });
    for (const std::string& event : sink_.history) {
      EXPECT_FALSE(event.starts_with("ended twice")) << event;
    }
  }

  void be_ready(PromptSharing sharing) {
    jobs_.became_ready({.model = "m", .context_tokens = 1024},
                       {.counting = Counting::Estimate, .sharing = sharing});
  }

  /// Starts one job for each seed, which is also its id.
  void start(const std::vector<std::uint32_t>& seeds, std::uint32_t siblings,
             const std::string& question = "why?") {
    for (const std::uint32_t seed : seeds) {
      jobs_.start(JobId{seed}, chat(question, {.seed = seed, .siblings = siblings}));
    }
  }

  void run_until(const std::function<bool()>& is_true) {
    // Only a failing test waits that long.
    const auto give_up_at = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    while (!is_true() && std::chrono::steady_clock::now() < give_up_at) {
      io_.restart();
      io_.run_one_for(std::chrono::milliseconds(100));
    }
    EXPECT_TRUE(is_true());
  }

  const RecordingSink::JobRecord& ended(std::uint32_t job) {
    run_until([&] { return sink_.jobs[JobId{job}].ended(); });
    return sink_.jobs[JobId{job}];
  }

  std::optional<FailureKind> failure_of(std::uint32_t job) {
    const Failure* const failure = ended(job).failure();
    return failure == nullptr ? std::nullopt : std::optional(failure->kind);
  }

  [[nodiscard]] std::size_t completions() const {
    const auto is_completion = [](const auto& request) { return request.is("POST /v1/chat/"); };
    return static_cast<std::size_t>(std::ranges::count_if(server_.requests(), is_completion));
  }

  boost::asio::io_context io_;
  testing::FakeServer server_{io_, serve_samples};
  RecordingSink sink_;
  EngineJobs jobs_{io_.get_executor(),
                   prompt::PromptTemplates{},
                   std::chrono::seconds(60),
                   sink_,
                   {.connect = [this](Duration silence_max) {
                     net::Endpoint endpoint;
                     endpoint.host = "127.0.0.1";
                     endpoint.port = server_.port();
                     return net::HttpClient(io_.get_executor(), endpoint, {.silence = silence_max});
                   }}};
};

TEST_F(SiblingJobs, ShareOneRequestAndEachGetsTheAnswerOfItsSeed) {
  be_ready({4, kWaitsForAll});
  start({6, 7, 5}, 3);
  for (const std::uint32_t job : {5U, 6U, 7U}) {
    const RecordingSink::JobRecord& record = ended(job);
    ASSERT_NE(record.done(), nullptr);
    EXPECT_EQ(record.text(), "seed " + std::to_string(job));
    EXPECT_EQ(record.done()->usage.completion_tokens, job + 5);
    EXPECT_EQ(record.done()->finish == prompt::FinishReason::Stop, job == 5);
    EXPECT_TRUE(record.deltas.front().prefill);
  }
  EXPECT_EQ(completions(), 1U);
}

TEST_F(SiblingJobs, ShareOneRequestWithoutSeeds) {
  be_ready({4, kWaitsForAll});
  jobs_.start(JobId{1}, chat("why?", {.siblings = 2}));
  jobs_.start(JobId{2}, chat("why?", {.siblings = 2}));
  EXPECT_NE(ended(1).text(), ended(2).text());
  EXPECT_EQ(completions(), 1U);
}

TEST_F(SiblingJobs, KeepTheirSeedsIfTheseAreNotConsecutive) {
  be_ready({4, kWaitsForAll});
  start({1, 2, 9}, 3);
  EXPECT_EQ(ended(2).text(), "seed 2");
  EXPECT_EQ(ended(9).text(), "seed 9");
  EXPECT_EQ(completions(), 2U);
}

TEST_F(SiblingJobs, AreNotMixedWithThoseOfAnotherPrompt) {
  be_ready({4, kWaitsForAll});
  start({1}, 2, "why?");
  start({2, 3}, 2, "how?");
  EXPECT_EQ(ended(2).text(), "seed 2");
  EXPECT_EQ(ended(3).text(), "seed 3");
  EXPECT_FALSE(sink_.jobs[JobId{1}].ended());
}

TEST_F(SiblingJobs, DoNotWaitForMoreThanThereAreSlots) {
  be_ready({2, kWaitsForAll});
  start({1, 2}, 6);
  EXPECT_EQ(ended(2).text(), "seed 2");
  EXPECT_EQ(completions(), 1U);
}

TEST_F(SiblingJobs, GoOnWithoutOneThatNeverArrives) {
  be_ready({.slots = 4});
  start({1, 2}, 3);
  EXPECT_EQ(ended(1).text(), "seed 1");
  EXPECT_EQ(ended(2).text(), "seed 2");
}

TEST_F(SiblingJobs, AreSeparateRequestsForAServerThatSharesNothing) {
  be_ready({});
  start({1, 2}, 2);
  EXPECT_EQ(ended(1).text(), "seed 1");
  EXPECT_EQ(ended(2).text(), "seed 2");
  EXPECT_EQ(completions(), 2U);
  EXPECT_FALSE(server_.last("POST /v1/chat/")->says("n_cmpl"));
}

TEST_F(SiblingJobs, OneThatIsCancelledWhileItWaitsIsLeftOut) {
  be_ready({4, kWaitsForAll});
  start({1, 2}, 3);
  io_.poll();
  jobs_.cancel(JobId{1});
  EXPECT_EQ(failure_of(1), FailureKind::Cancelled);
  start({3}, 3);
  EXPECT_EQ(ended(3).text(), "seed 3");
  EXPECT_TRUE(server_.last("POST /v1/chat/")->says(R"("n_cmpl":2)"));
}

TEST_F(SiblingJobs, ACancelledOneLeavesTheOthersAndEndsWithTheLastOfThem) {
  be_ready({4, kWaitsForAll});
  start({1, 2}, 2, "endless");
  run_until([&] { return completions() == 1; });
  jobs_.cancel(JobId{1});
  EXPECT_EQ(failure_of(2), std::nullopt);
  EXPECT_EQ(ended(2).text(), "seed 2");
  EXPECT_EQ(failure_of(1), FailureKind::Cancelled);
  EXPECT_EQ(ended(1).text(), "");
}

TEST_F(SiblingJobs, AFinishedOneDoesNotWaitForTheOthers) {
  be_ready({4, kWaitsForAll});
  start({1, 2}, 2, "endless");
  EXPECT_EQ(failure_of(2), std::nullopt);
  EXPECT_FALSE(sink_.jobs[JobId{1}].ended());
}

TEST_F(SiblingJobs, CancellingAllClosesTheirConnection) {
  be_ready({4, kWaitsForAll});
  start({1, 2}, 2, "silent");
  run_until([&] { return completions() == 1; });
  jobs_.cancel(JobId{1});
  jobs_.cancel(JobId{2});
  EXPECT_EQ(failure_of(1), FailureKind::Cancelled);
  EXPECT_EQ(failure_of(2), FailureKind::Cancelled);
  run_until([&] { return server_.hang_ups() > 0; });
}

TEST_F(SiblingJobs, AllGetARefusal) {
  be_ready({4, kWaitsForAll});
  start({1, 2}, 2, "refused");
  EXPECT_EQ(failure_of(1), FailureKind::BadRequest);
  EXPECT_EQ(failure_of(2), FailureKind::BadRequest);
}

TEST_F(SiblingJobs, AnErrorFailsOnlyTheUnfinishedOnes) {
  be_ready({4, kWaitsForAll});
  start({1, 2}, 2, "broken");
  ASSERT_NE(ended(1).failure(), nullptr);
  EXPECT_NE(ended(1).failure()->message.find("it broke"), std::string::npos);
  EXPECT_EQ(failure_of(2), std::nullopt);
}

TEST_F(SiblingJobs, AllFailWhenTheServerDies) {
  be_ready({4, kWaitsForAll});
  start({1, 2}, 2, "silent");
  run_until([&] { return completions() == 1; });
  jobs_.died("killed");
  EXPECT_EQ(failure_of(1), FailureKind::EngineFailed);
  EXPECT_EQ(failure_of(2), FailureKind::EngineFailed);
}

TEST_F(SiblingJobs, ALoneOneStartsOverWhenTheServerIsBack) {
  be_ready({4, kWaitsForAll});
  start({1}, 2);
  io_.poll();
  jobs_.died("killed");
  be_ready({.slots = 4});
  EXPECT_EQ(ended(1).text(), "seed 1");
}

}  // namespace
}  // namespace murmur::engine
