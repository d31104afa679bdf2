#include "daemon/driver/node_driver.h"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <string>
#include <vector>

#include "api/chat/chat_request.h"

namespace murmur::daemon {
namespace {

/// Remembers its orders, and generates only when the test does.
class ListeningEngine final : public engine::Engine {
 public:
  void start(JobId job, std::shared_ptr<const prompt::Generation> /*generation*/) override {
    started.push_back(job);
  }
  void cancel(JobId job) override { cancelled.push_back(job); }
  void query(engine::Query /*query*/, OnReply /*on_reply*/) override {}

  std::vector<JobId> started;
  std::vector<JobId> cancelled;
};

class ListeningClient final : public http::ReplySink {
 public:
  void on_piece(const prompt::Delta& delta) override {
    text += delta.text;
    after_piece();
  }
  void on_end(const std::variant<prompt::GenerationEnd, Failure>& /*end*/,
              const moa::RunTrace* /*trace*/) override {
    ++ends;
  }

  std::string text;
  int ends = 0;
  std::function<void()> after_piece = [] {};
};

/// A node without a cluster, whose engine works on one request.
class BusyNode : public testing::Test {
 protected:
  BusyNode() {
    driver_.engine().attach(engine_);
    driver_.engine().on_engine_ready({.model = "tiny", .context_tokens = 512});
    request_ = driver_.clients().submit_plain(
        {.request = std::make_shared<const openai::PlainRequest>(), .bytes = 10}, client_);
  }
  void generate(std::string text) {
    driver_.engine().on_generated(engine_.started.at(0), {.text = std::move(text), .tokens = 1});
  }
  void end_job() { driver_.engine().on_job_ended(engine_.started.at(0), prompt::GenerationEnd{}); }

  boost::asio::io_context io_;
  ListeningEngine engine_;
  ListeningClient client_;
  NodeDriver driver_{io_.get_executor(), {.self = {NodeId{1}, "attic"}}, moa::Plan{}, nullptr};
  RequestId request_;
};

TEST_F(BusyNode, PassesTheEnginesTextToTheClient) {
  generate("Par");
  generate("is");
  EXPECT_EQ(driver_.clients().idle_for(), Duration::zero());
  end_job();
  EXPECT_EQ(client_.text, "Paris");
  EXPECT_EQ(client_.ends, 1);
}

TEST_F(BusyNode, AClientMayHangUpDuringAStep) {
  client_.after_piece = [&] {
    driver_.clients().abandon(request_);
    EXPECT_TRUE(engine_.cancelled.empty());  // the input waits for the end of this step
  };
  generate("Par");
  EXPECT_EQ(engine_.cancelled, engine_.started);
  generate("is");
  end_job();
  EXPECT_EQ(client_.text, "Par");
  EXPECT_EQ(client_.ends, 0);
}

TEST_F(BusyNode, IsDrainedWhenItsLastRequestHasEnded) {
  bool drained = false;
  driver_.drain([&] { drained = true; });
  io_.poll();
  EXPECT_TRUE(driver_.clients().status().draining);
  EXPECT_FALSE(drained);
  end_job();
  io_.restart();
  io_.poll();
  EXPECT_TRUE(drained);
}

TEST_F(BusyNode, RefusesToAdministerAClusterAndSaysHowToJoinOne) {
  const Result<std::string> admitted = driver_.cluster_service().admit("123456");
  ASSERT_FALSE(admitted);
  EXPECT_NE(admitted.error().message.find("murmur up or murmur join"), std::string::npos);
  EXPECT_FALSE(driver_.cluster_service().view().gossips);
  EXPECT_EQ(driver_.cluster_service().view().self, "attic");
}

}  // namespace
}  // namespace murmur::daemon
