#include "server/kept/held_answers.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "server/http/test_support.h"

namespace murmur::http::testing {
namespace {

class Holding : public ServerTest {
 protected:
  void serve_with(HoldLimits limits) {
    held_ = std::make_unique<HeldAnswers>(AnswerPlace{io_.get_executor(), service_}, limits);
    config_.families = {held_.get()};
    serve();
  }

  /// Asks, lets the node write `text`, and hangs up.
  void begin(char name, const std::string& text) {
    const std::size_t before = service_.prompts;
    Client client = connect();
    client.send(post(chat("murmur", R"(,"stream":true)"),
                     "Murmur-Hold: " + std::string(16, name) + "\r\n"));
    ASSERT_TRUE(eventually([&] { return service_.prompts > before; }));
    service_.sink->on_piece({.text = text});
    ASSERT_NE(client.read_until(text), "");
  }

  void finish() { service_.sink->on_end(prompt::GenerationEnd{}, nullptr); }

  bool holds(char name) {
    Client client = connect();
    client.send(get("/murmur/answers/" + std::string(16, name)));
    return client.read_until("\r\n").starts_with("HTTP/1.1 200");
  }

 private:
  std::unique_ptr<HeldAnswers> held_;
};

TEST_F(Holding, TheTimeRunsOnlyAfterTheAnswersEnd) {
  serve_with({.time = std::chrono::milliseconds(1)});
  begin('a', "Blue");
  begin('b', "Green");
  finish();
  EXPECT_TRUE(eventually([&] { return !holds('b'); }));
  EXPECT_TRUE(holds('a'));
  EXPECT_TRUE(service_.abandoned.empty());
}

TEST_F(Holding, TheAnswerThatEndedFirstMakesRoom) {
  serve_with({.answers = 3});
  begin('a', "Blue");
  for (const char name : {'c', 'b', 'd'}) {
    begin(name, "Green");
    finish();
  }
  EXPECT_FALSE(holds('c'));
  for (const char name : {'a', 'b', 'd'}) { EXPECT_TRUE(holds(name)) << name; }
}

TEST_F(Holding, AnAnswerThatOutgrowsTheMemoryIsCancelled) {
  serve_with({.bytes = 4000});
  begin('a', "Blue");
  begin('b', "Green");
  service_.sink->on_piece({.text = std::string(4000, 'x')});
  EXPECT_TRUE(eventually([&] { return service_.abandoned.size() == 1; }));
  EXPECT_FALSE(holds('b'));
  EXPECT_TRUE(holds('a'));
}

}  // namespace
}  // namespace murmur::http::testing
