// LlamaReranker with the real server. The environment is that of engine_test.cc. Any model gives
// some score, so a small language model stands in for a reranker.

#include <gtest/gtest.h>
#include <unistd.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <csignal>
#include <cstdlib>
#include <fstream>

#include "engine/llama_reranker.h"

namespace murmur::engine {
namespace {

std::string setting(const char* variable) {
  const char* const value = std::getenv(variable);  // NOLINT(concurrency-mt-unsafe): one thread
  return value == nullptr ? "" : value;
}

/// Returns the child of this thread; 0 if it has none.
pid_t server_process() {
  pid_t child = 0;
  std::ifstream("/proc/thread-self/children") >> child;
  return child;
}

class RerankerTest : public testing::Test {
 public:
  void launch(Duration idle_max = std::chrono::hours(1)) {
    reranker_ = std::make_unique<LlamaReranker>(
        io_.get_executor(), RerankerConfig{1, idle_max, setting("MURMUR_TEST_ENGINE")});
  }
  void ask(std::vector<std::string> texts, const std::string& file = "tiny-1.gguf") {
    const std::size_t before = answers.size();
    reranker_->rank({setting("MURMUR_TEST_MODELS") + "/" + file, "who?", std::move(texts)},
                    [this](auto scores) { answers.push_back(std::move(scores)); });
    EXPECT_EQ(answers.size(), before);
  }
  void run_until(const std::function<bool()>& condition) {
    io_.restart();
    while (!condition()) { ASSERT_GT(io_.run_one_for(std::chrono::seconds(200)), 0U); }
  }
  void await_answers(std::size_t count) {
    run_until([&] { return answers.size() >= count; });
  }
  void TearDown() override {
    bool stopped = false;
    boost::asio::co_spawn(io_, reranker_->stop(), [&](const auto&) { stopped = true; });
    run_until([&] { return stopped; });
    EXPECT_EQ(server_process(), 0);
  }

  std::vector<Result<std::vector<double>>> answers;

 private:
  boost::asio::io_context io_;
  std::unique_ptr<LlamaReranker> reranker_;
};

TEST_F(RerankerTest, ScoresTextsOfAnyLengthWithOneServerThatItStartsOnFirstUse) {
  launch();
  EXPECT_EQ(server_process(), 0);
  std::vector<std::string> texts(20, "a few words");
  texts[3] = std::string(100'000, 'x');
  texts[9] = "not UTF-8: \xff";
  ask(texts);
  await_answers(1);
  ASSERT_TRUE(answers[0]) << answers[0].error().message;
  EXPECT_EQ(answers[0]->size(), texts.size());
  const pid_t server = server_process();
  EXPECT_NE(server, 0);
  ask({"more"});
  await_answers(2);
  EXPECT_EQ(server_process(), server);
}

TEST_F(RerankerTest, StopsAnIdleServerAndStartsItAgain) {
  launch(Duration::zero());
  for (std::size_t count = 1; count <= 2; ++count) {
    ask({"a text"});
    await_answers(count);
    EXPECT_TRUE(answers.back());
    run_until([] { return server_process() == 0; });
  }
}

TEST_F(RerankerTest, GoesOnAfterAMissingModelAndAfterTheServersDeath) {
  launch();
  ask({"a text"}, "missing.gguf");
  ask({"a text"});
  await_answers(2);
  ASSERT_FALSE(answers[0]);
  EXPECT_NE(answers[0].error().message.find("no such file"), std::string::npos);
  ASSERT_NE(server_process(), 0);
  ::kill(server_process(), SIGKILL);
  ask({"may meet the dead server"});
  ask({"a text"});
  await_answers(4);
  EXPECT_TRUE(answers[3]);
}

TEST_F(RerankerTest, RefusesTooManyRankingsAndAnswersAllAtItsStop) {
  launch();
  for (std::size_t i = 0; i <= LlamaReranker::kWaitingMax; ++i) { ask({"a text"}); }
  await_answers(1);
  ASSERT_FALSE(answers[0]);
  EXPECT_EQ(answers[0].error().message, "too many questions are waiting for it");
  run_until([] { return server_process() != 0; });
  TearDown();
  EXPECT_EQ(answers.size(), LlamaReranker::kWaitingMax + 1);
}

}  // namespace
}  // namespace murmur::engine
