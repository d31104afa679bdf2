#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <memory>
#include <string>
#include <vector>

#include "server/http/room.h"
#include "server/http/test_support.h"

// At a server's limits: which connections are closed, and what well-behaved clients get.
namespace murmur::http::testing {
namespace {

constexpr std::string_view kHead = "POST /v1/chat/completions HTTP/1.1\r\nHost: localhost\r\n";

class Crowd : public ServerTest {
 protected:
  /// Connects, sends `bytes`, and waits until the server has read them.
  std::unique_ptr<Client> arrive(std::string_view bytes, const char* from = "127.0.0.1") {
    auto client = std::make_unique<Client>(io_, server_->port(), from);
    client->send(bytes);
    settle();
    return client;
  }
  /// Runs the server until nothing happens any more.
  void settle() {
    do { io_.restart(); } while (io_.run_one_for(1ms) > 0);
  }
  /// Expects that an ordinary client is answered.
  void expect_service(const char* from = "127.0.0.1") {
    service_.sink = nullptr;
    Client client = connect(from);
    client.send(post(chat("tiny")));
    ASSERT_TRUE(eventually([&] { return service_.sink != nullptr || client.has_received(); }));
    ASSERT_NE(service_.sink, nullptr) << client.read_response().body;
    service_.sink->on_end(prompt::GenerationEnd{});
    EXPECT_EQ(client.read_response().status, 200U);
  }
};

TEST_F(Crowd, ABodyThatIsOnlyAnnouncedUsesNoMemory) {
  serve();
  std::vector<std::unique_ptr<Client>> silent;
  for (int i = 0; i < 150; ++i) {
    silent.push_back(arrive(std::string(kHead) + "Transfer-Encoding: chunked\r\n\r\n"));
    silent.push_back(arrive(std::string(kHead) + "Content-Length: 4194304\r\n\r\n"));
  }
  expect_service();
  EXPECT_EQ(server_->connections(), 301U);
}

TEST_F(Crowd, AStalledBodyGets503WhenBodiesTogetherAreTooLarge) {
  limits_.body_bytes = 1000;
  limits_.held_bytes_in_all = 1500;
  serve();
  const std::string most =
      std::string(kHead) + "Content-Length: 1000\r\n\r\n{" + std::string(900, ' ');
  const auto halted = arrive(most);
  const auto next = arrive(most);
  const Seen seen = halted->read_response();
  EXPECT_EQ(seen.status, 503U);
  EXPECT_EQ(code_of(seen), "busy");
  EXPECT_EQ(seen.headers.at("retry-after"), "1");
  next->send(std::string(99, ' '));
  EXPECT_EQ(next->read_response().status, 400U);  // it came whole, and is not JSON
}

TEST_F(Crowd, ClientsThatDoNotReadAreClosedAndOneThatWaitsForItsAnswerIsNot) {
  limits_.connections = 3;
  service_.current_metrics = std::string(1U << 20U, '#');
  serve();
  const auto waits = arrive(post(chat("murmur", R"(,"stream":true)")));
  ReplySink& answer = *service_.sink;
  answer.on_piece({.text = "Blue"});
  EXPECT_NE(waits->read_until("Blue"), "");
  const auto first = arrive(get("/metrics"));
  const auto second = arrive(get("/metrics"));
  for (int i = 0; i < 5; ++i) { expect_service(); }
  EXPECT_TRUE(first->sees_close());
  answer.on_piece({.text = "green"});
  answer.on_end(prompt::GenerationEnd{});
  EXPECT_NE(waits->read_until("green"), "");
  EXPECT_NE(waits->read_until("[DONE]"), "");
}

TEST_F(Crowd, UnreadAnswersTakeOnlyTheirShareOfMemory) {
  limits_.held_bytes_in_all = 3U << 20U;
  service_.current_metrics = std::string(1U << 20U, '#');
  serve();
  std::vector<std::unique_ptr<Client>> clients;
  for (int i = 0; i < 10; ++i) { clients.push_back(arrive(get("/metrics"))); }
  EXPECT_EQ(server_->connections(), 2U);
  EXPECT_EQ(clients.back()->read_response().body.size(), 1U << 20U);  // the latest is complete
}

TEST_F(Crowd, TheAddressWithMostConnectionsLosesTheOneThatHasSentForLongest) {
  limits_.connections = 4;
  serve();
  const auto neighbour = arrive("GET /health HTT", "127.0.0.2");
  const auto first = arrive("GET /health HTT");
  const auto second = arrive("GET /health HTT");
  const auto third = arrive("GET /health HTT");
  expect_service("127.0.0.3");
  EXPECT_TRUE(first->sees_close());
  for (const auto* other : {&neighbour, &second, &third}) {
    (*other)->send("P/1.1\r\nHost: localhost\r\n\r\n");
    EXPECT_EQ((*other)->read_response().status, 200U);
  }
}

TEST_F(Crowd, ANewClientDoesNotCountAsIdle) {
  limits_.connections = 2;
  serve();
  const auto slow = arrive("GET /health HTT");
  const auto fresh = arrive("");
  const auto next = arrive("");
  EXPECT_TRUE(slow->sees_close());
  fresh->send(get("/health"));
  EXPECT_EQ(fresh->read_response().status, 200U);
}

TEST_F(Crowd, AnIdleConnectionIsClosedBeforeOneThatWasActiveLater) {
  limits_.connections = 3;
  serve();
  const auto first = arrive(get("/health"));
  const auto second = arrive(get("/health"));
  const auto slow = arrive("GET /health HTT");
  expect_service();
  EXPECT_EQ(first->read_response().status, 200U);
  EXPECT_TRUE(first->sees_close());
  slow->send("P/1.1\r\nHost: localhost\r\n\r\n");
  EXPECT_EQ(slow->read_response().status, 200U);
}

TEST_F(Crowd, AnIdleClientThatIsClosedCanStillReadItsAnswer) {
  limits_.connections = 1;
  service_.current_metrics = std::string(40U << 10U, '#');  // fits into the kernel's buffers
  serve();
  const auto reads_late = arrive(get("/metrics"));
  expect_service();
  EXPECT_EQ(reads_late->read_response().body, service_.current_metrics);
  EXPECT_TRUE(reads_late->sees_close());
}

TEST_F(Crowd, IfAllClientsWaitForTheNodeANewConnectionGets503) {
  limits_.connections = 1;
  serve();
  const auto waits = arrive(post(chat("tiny")));
  Client late = connect();
  const Seen seen = late.read_response();
  EXPECT_EQ(seen.status, 503U);
  EXPECT_EQ(code_of(seen), "too_many_connections");
  EXPECT_EQ(seen.headers.at("retry-after"), "1");
  EXPECT_TRUE(late.sees_close());
  service_.sink->on_end(prompt::GenerationEnd{});
  EXPECT_EQ(waits->read_response().status, 200U);
}

TEST(ConnectionUsage, ATrickleIsNotProgress) {
  std::size_t held_in_all = 0;
  ConnectionUsage usage(net::ClientNetwork{}, held_in_all);
  const auto start = usage.claim().moved_at;
  while (Clock::now() == start) {}
  for (int i = 0; i < 1000; ++i) { usage.moved(1); }
  EXPECT_EQ(usage.claim().moved_at, start);
  usage.moved(16U << 10U);
  EXPECT_GT(usage.claim().moved_at, start);
}

TEST(ConnectionUsage, HeldBytesCountUntilThePhaseOrTheConnectionEnds) {
  std::size_t held_in_all = 0;
  {
    ConnectionUsage first(net::ClientNetwork{}, held_in_all);
    ConnectionUsage second(net::ClientNetwork{}, held_in_all);
    first.hold(10);
    second.hold(5);
    first.hold(12);
    EXPECT_EQ(held_in_all, 17U);
    first.enter(Phase::Gone);
    first.hold(3);
    EXPECT_EQ(held_in_all, 5U);
  }
  EXPECT_EQ(held_in_all, 0U);
}

TEST_F(Crowd, ANewClientDoesNotWaitForATurnOfEveryConnectionBeforeIt) {
  serve();
  std::vector<Client> clients;
  for (int i = 0; i < 40; ++i) { clients.push_back(connect()); }
  while (server_->connections() == 0 && io_.run_one_for(5s) > 0) {}
  EXPECT_EQ(server_->connections(), clients.size());
}

}  // namespace
}  // namespace murmur::http::testing
