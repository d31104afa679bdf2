#include "engine/engine_jobs.h"

#include <gtest/gtest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <string>

#include "engine/fake_server.h"
#include "engine/recording_sink.h"

// EngineJobs with a server that dies: which requests are tried again, and which are not.

namespace murmur::engine {
namespace {

namespace asio = boost::asio;
using testing::FakeReply;
using testing::FakeRequest;
using testing::FakeServer;

constexpr auto kJobsPatience = std::chrono::seconds(20);  // only a failing test waits that long
constexpr const char* kDeadly = R"({"messages":[],"grammar":"deadly"})";

/// Never answers a "deadly" request, nor then the query for busy slots; answers everything else.
FakeReply serve(const FakeRequest& request) {
  if (request.says("\"tools\"")) {  // like llama-server with log-probabilities
    if (request.says("\"stream\":true")) {
      return testing::reply(
          "400 Bad Request",
          R"({"error":{"message":"logprobs is not supported with tools + stream"}})");
    }
    return testing::ok(
        R"({"object":"chat.completion","choices":[{"index":0,"finish_reason":"stop",)"
        R"("message":{"role":"assistant","content":"9"},"logprobs":{"content":[]}}],)"
        R"("usage":{"prompt_tokens":7,"completion_tokens":2}})");
  }
  if (request.is("GET /props ") || request.is("POST /tokenize ")) { return testing::ok("{}"); }
  if (request.says("deadly") || request.is("GET /slots ")) { return {.bytes = "", .hangs = true}; }
  return testing::events(
      {R"({"choices":[{"delta":{"content":"Hi"},"finish_reason":"stop"}]})", "[DONE]"});
}

class EngineJobsTest : public ::testing::Test {
 protected:
  EngineJobsTest() { be_ready(); }
  ~EngineJobsTest() override {
    jobs_.stop("the test is over");
    bool drained = false;
    asio::co_spawn(io_, jobs_.drained(), [&](const std::exception_ptr&) { drained = true; });
    run_until([&] { return drained; });
  }

  void be_ready() {
    ServerTraits traits;
    traits.counting = Counting::Estimate;
    jobs_.became_ready({.model = "m", .context_tokens = 1024}, traits);
  }

  void run_until(const std::function<bool()>& is_true) {
    const auto give_up_at = std::chrono::steady_clock::now() + kJobsPatience;
    while (!is_true() && std::chrono::steady_clock::now() < give_up_at) {
      io_.restart();
      io_.run_one_for(std::chrono::milliseconds(100));
    }
    EXPECT_TRUE(is_true());
  }

  /// Calls `ask`, lets the server die once it has the request, and brings it back.
  void die_over(const std::function<void()>& ask) {
    const std::size_t before = server_.requests().size();
    ask();
    run_until([&] { return server_.requests().size() > before; });
    jobs_.died("killed");
    server_.die();
    server_.come_back();
  }
  void start(std::uint64_t job, const char* body) { jobs_.start(JobId{job}, plain(body)); }

  const RecordingSink::JobRecord& run(std::uint64_t job, const char* body) {
    jobs_.start(JobId{job}, plain(body));
    run_until([&] { return sink_.jobs[JobId{job}].ended(); });
    return sink_.jobs[JobId{job}];
  }

  asio::io_context io_;
  FakeServer server_{io_, serve};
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

TEST_F(EngineJobsTest, TheServerOfAModelWithoutToolsDoesNotGetThem) {
  ServerTraits traits;
  traits.counting = Counting::Estimate;
  jobs_.became_ready({.model = "m", .context_tokens = 1024, .lacks_tools = true}, traits);
  const auto* const done = run(1, R"({"messages":[],"tools":[{},{}],"tool_choice":"auto"})").done();
  ASSERT_NE(done, nullptr);
  EXPECT_EQ(done->truncated, prompt::Truncated{.tools = 2});
  EXPECT_FALSE(done->prompt_cut);
  EXPECT_FALSE(server_.requests().back().says("tool"));
}

TEST_F(EngineJobsTest, ARequestThatKilledTheServerTwiceIsNotTriedAgain) {
  die_over([&] { start(1, kDeadly); });
  die_over([&] { be_ready(); });  // the job had sent nothing yet, so it starts over by itself
  run_until([&] { return sink_.jobs[JobId{1}].ended(); });
  EXPECT_EQ(sink_.jobs[JobId{1}].failure()->kind, FailureKind::EngineFailed);
  be_ready();
  const std::size_t before = server_.requests().size();
  const auto& again = run(2, kDeadly);
  ASSERT_NE(again.failure(), nullptr);
  EXPECT_EQ(again.failure()->kind, FailureKind::BadRequest);
  EXPECT_EQ(server_.requests().size(), before);
  EXPECT_NE(run(3, R"({"messages":[]})").done(), nullptr);
}

TEST_F(EngineJobsTest, AQueryThatKilledTheServerTwiceIsNotTriedAgain) {
  std::vector<FailureKind> ends;
  const auto ask = [&] {
    jobs_.query({"POST", "/apply-template", std::make_shared<const std::string>(kDeadly)},
                [&](const auto& reply) { ends.push_back(std::get<Failure>(reply).kind); });
  };
  for (std::size_t time = 1; time <= 2; ++time) {
    die_over(ask);
    run_until([&] { return ends.size() == time; });
    be_ready();
  }
  ask();
  run_until([&] { return ends.size() == 3; });
  EXPECT_EQ(ends, (std::vector{FailureKind::EngineFailed, FailureKind::EngineFailed,
                               FailureKind::BadRequest}));
}

TEST_F(EngineJobsTest, AQueryThatWasAnsweredBetweenTwoDeathsIsTriedAgain) {
  std::vector<bool> answered;
  const auto ask = [&] {
    jobs_.query({"POST", "/tokenize", std::make_shared<const std::string>("{}")},
                [&](const auto& reply) {
                  answered.push_back(std::holds_alternative<openai::EngineReply>(reply));
                });
  };
  for (std::size_t time = 1; time <= 2; ++time) {
    die_over(ask);
    run_until([&] { return answered.size() == 2 * time - 1; });
    be_ready();
    ask();
    run_until([&] { return answered.size() == 2 * time; });
  }
  EXPECT_EQ(answered, (std::vector{false, true, false, true}));
}

/// Pages that watch a node send it all the time, also while another request kills the engine.
TEST_F(EngineJobsTest, AQueryForTheServersStateIsNeverBlamed) {
  std::vector<bool> answered;
  const auto ask = [&] {
    jobs_.query({"GET", "/props"}, [&](const auto& reply) {
      answered.push_back(std::holds_alternative<openai::EngineReply>(reply));
    });
  };
  for (std::size_t time = 1; time <= 2; ++time) {
    die_over(ask);
    run_until([&] { return answered.size() == time; });
    be_ready();
  }
  ask();
  run_until([&] { return answered.size() == 3; });
  EXPECT_EQ(answered, (std::vector{false, false, true}));
}

TEST_F(EngineJobsTest, AnAnswerThatTheServerDoesNotStreamIsRequestedInOnePiece) {
  const auto& job = run(1, R"({"messages":[],"tools":[{}],"logprobs":true,"stream":false})");
  ASSERT_NE(job.done(), nullptr);
  EXPECT_EQ(job.done()->usage.completion_tokens, 2U);
  ASSERT_EQ(job.deltas.size(), 1U);
  EXPECT_NE(job.deltas[0].event->find(R"("delta":{"role":"assistant","content":"9"})"),
            std::string::npos);
  const FakeRequest* const asked = server_.last("POST /v1/chat/completions ");
  EXPECT_TRUE(asked->says(R"("stream":false)"));
  EXPECT_FALSE(asked->says("stream_options"));
}

TEST_F(EngineJobsTest, ARequestThatRanBesideTheCulpritOnceIsTriedAgain) {
  die_over([&] {
    start(1, R"({"messages":["deadly?"]})");
    start(2, kDeadly);
  });
  be_ready();
  // Neither starts over, because they would die together again.
  EXPECT_NE(sink_.jobs[JobId{1}].failure(), nullptr);
  EXPECT_NE(sink_.jobs[JobId{2}].failure(), nullptr);
  die_over([&] { start(3, kDeadly); });
  be_ready();
  EXPECT_EQ(run(4, kDeadly).failure()->kind, FailureKind::BadRequest);
  const std::size_t before = server_.requests().size();
  start(5, R"({"messages":["deadly?"]})");
  run_until([&] { return server_.requests().size() > before; });
}

TEST_F(EngineJobsTest, ARequestThatBlocksTheServerIsToBlameEvenIfItsClientHungUp) {
  for (std::uint64_t job = 1; job <= 2; ++job) {
    die_over([&] {
      const auto is_last = [&](const char* wanted) {
        return !server_.requests().empty() && server_.requests().back().is(wanted);
      };
      start(job, kDeadly);
      run_until([&] { return is_last("POST /v1/chat/completions "); });
      jobs_.cancel(JobId{job});
      run_until([&] { return is_last("GET /slots "); });
      EXPECT_NE(jobs_.awaited(), Awaited::Nothing);  // so a watch for silence can kill it
    });
    run_until([&] { return sink_.jobs[JobId{job}].ended(); });
    be_ready();
  }
  EXPECT_EQ(run(3, kDeadly).failure()->kind, FailureKind::BadRequest);
}

TEST_F(EngineJobsTest, AnotherSeedDoesNotMakeADeadlyRequestNew) {
  for (const char* seed : {"1", "2"}) {
    die_over([&] {
      start(1, (R"({"messages":[],"grammar":"deadly","seed":)" + std::string(seed) + "}").c_str());
    });
    jobs_.stop("so that the job does not start over");
    be_ready();
    sink_.jobs.erase(JobId{1});
  }
  EXPECT_EQ(run(2, kDeadly).failure()->kind, FailureKind::BadRequest);
}

TEST_F(EngineJobsTest, LosingAServerThatDidNotDieBlamesNoRequest) {
  start(1, kDeadly);
  for (int time = 1; time <= 3; ++time) {
    run_until([&] { return server_.last("POST ") != nullptr; });
    jobs_.was_lost("the network is down");
    be_ready();
  }
  run_until([&] { return sink_.jobs[JobId{1}].ended(); });
  const std::size_t before = server_.requests().size();
  start(2, kDeadly);
  run_until([&] { return server_.requests().size() > before; });
}

constexpr std::uint64_t kCulprit = 1;
constexpr std::uint64_t kNeighbour = 2;

TEST(DeathRecord, ARequestThatRanAtTwoDeathsIsGuilty) {
  DeathRecord record;
  record.note_death({kCulprit, kNeighbour});
  EXPECT_FALSE(record.is_guilty(kCulprit));
  record.note_death({kCulprit});
  EXPECT_TRUE(record.is_guilty(kCulprit));
  EXPECT_FALSE(record.is_guilty(kNeighbour));
}

TEST(DeathRecord, ARequestThatCompletedInBetweenIsNot) {
  DeathRecord record;
  record.note_death({kCulprit, kNeighbour});
  record.clear(kNeighbour);
  record.note_death({kCulprit, kNeighbour});
  EXPECT_TRUE(record.is_guilty(kCulprit));
  EXPECT_FALSE(record.is_guilty(kNeighbour));
}

TEST(DeathRecord, ARequestThatRanTwiceAtOneDeathIsNot) {
  DeathRecord record;
  record.note_death({kCulprit, kCulprit});
  EXPECT_FALSE(record.is_guilty(kCulprit));
  record.note_death({kCulprit});
  EXPECT_TRUE(record.is_guilty(kCulprit));
}

TEST(DeathRecord, ForgetsTheOldestSuspects) {
  DeathRecord record;
  record.note_death({kCulprit});
  record.note_death({kCulprit});
  for (std::uint64_t other = 0; other < DeathRecord::kSuspectsMax - 1; ++other) {
    record.note_death({100 + other});
  }
  EXPECT_TRUE(record.is_guilty(kCulprit));
  record.note_death({99});
  EXPECT_FALSE(record.is_guilty(kCulprit));
}

}  // namespace
}  // namespace murmur::engine
