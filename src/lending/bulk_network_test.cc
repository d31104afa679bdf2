#include "lending/bulk_network.h"

#include <array>
#include <atomic>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <future>
#include <thread>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "base/say.h"
#include "lending/bulk_connection.h"
#include "lending/bulk_test_support.h"
#include "lending/frames.h"

namespace murmur::lending {
namespace {

using namespace std::string_literals;

using namespace testing;  // NOLINT(google-build-using-namespace): the helpers of these tests

/// Silence is a loss after 1.5 s, which a busy machine does not cause.
constexpr BulkLimits kQuickPings{.ping_every = 50ms, .silent_pings = 30};
constexpr Duration kLongerThanSilence = 2s;

asio::awaitable<void> pause_for(Duration time) {
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer timer(executor, time);
  co_await timer.async_wait(net::kNoThrow);
}

/// Answers with the request and the client's name, sends the bytes, and ends with the reason.
asio::awaitable<void> send_and_end(std::string bytes, Sentence reason, BulkStream stream,
                                   boost::json::object request) {
  request["client"] = stream.peer_name();
  stream.answer(request);
  const Result<void> sent = co_await stream.send(bytes);
  if (sent) { stream.end(reason); }
}

asio::awaitable<void> keep_open(std::atomic<int>* open, BulkStream stream,
                                boost::json::object request) {
  stream.answer(request);
  ++*open;
  co_await stream.ended();
  --*open;
}

asio::awaitable<void> count_sent(std::atomic<std::size_t>* total, std::size_t size,
                                 BulkStream stream, boost::json::object request) {
  stream.answer(request);
  const std::string piece(4096, 'w');
  while (*total < size) {
    const Result<void> sent = co_await stream.send(piece);
    if (!sent) { co_return; }
    *total += piece.size();
  }
  stream.end();
}

struct Fetched {
  boost::json::object answer;
  std::string bytes;
  std::string error;
  bool is_coded = false;
};

asio::awaitable<void> read_all(BulkStream& stream, Fetched& into) {
  for (;;) {
    const Result<std::string_view> piece = co_await stream.receive();
    if (!piece) {
      into.error = piece.error().message;
      into.is_coded = piece.error().message.coded() != nullptr;
    }
    if (!piece || piece->empty()) { co_return; }
    into.bytes += *piece;
  }
}

/// Calls the service "test", waits, calls `before_reading`, and reads to the end.
asio::awaitable<Fetched> fetch(BulkNetwork& network, Member from, Duration wait,
                               std::function<void()> before_reading) {
  Fetched fetched;
  boost::json::object request;
  request["wish"] = 7;
  auto call = co_await network.call(std::move(from), "test", std::move(request));
  if (!call) {
    fetched.error = call.error().message;
    co_return fetched;
  }
  fetched.answer = call->answer;
  co_await pause_for(wait);
  if (before_reading) { before_reading(); }
  co_await read_all(call->stream, fetched);
  co_return fetched;
}

Fetched anna_fetches(TwoMembers& two, Member from, std::function<void()> before_reading = {},
                     Duration wait = 0s) {
  BulkNetwork& network = two.anna.network();
  return two.finish_on(network.executor(),
                       fetch(network, std::move(from), wait, std::move(before_reading)));
}

TEST(BulkNetwork, CarriesTheRequestTheAnswerAndAllBytes) {
  TwoMembers two;
  const std::string bytes = numbered_bytes(3 * SendWindow::kBytesMax + 17);
  two.bert.network().serve("test", std::bind_front(send_and_end, bytes, Sentence()));
  const Fetched fetched = anna_fetches(two, two.bert.member());
  EXPECT_EQ(fetched.error, "");
  EXPECT_TRUE(fetched.answer == (boost::json::object{{"wish", 7}, {"client", "anna"}}));
  EXPECT_TRUE(fetched.bytes == bytes);
}

TEST(BulkNetwork, AReasonArrivesAfterTheBytesAndKeepsItsCode) {
  TwoMembers two;
  two.bert.network().serve("test",
                           std::bind_front(send_and_end, "half", say("lender_off", "bert")));
  const Fetched fetched = anna_fetches(two, two.bert.member());
  EXPECT_EQ(fetched.bytes, "half");
  EXPECT_EQ(fetched.error, "lending is switched off on bert");
  EXPECT_TRUE(fetched.is_coded);
}

TEST(BulkNetwork, AReaderThatPausesStopsTheSenderButIsNotLost) {
  std::atomic<std::size_t> sent = 0;
  TwoMembers two(kQuickPings);
  constexpr std::size_t kAll = 4 * SendWindow::kBytesMax;
  two.bert.network().serve("test", std::bind_front(count_sent, &sent, kAll));
  std::size_t sent_unread = 0;
  const Fetched fetched = anna_fetches(
      two, two.bert.member(), [&] { sent_unread = sent; }, kLongerThanSilence);
  EXPECT_LE(sent_unread, SendWindow::kBytesMax);
  EXPECT_EQ(fetched.error, "");
  EXPECT_EQ(fetched.bytes.size(), kAll);
}

TEST(BulkNetwork, AMemberThatSleepsIsLost) {
  std::atomic<int> open = 0;
  std::promise<void> wake;
  TwoMembers two(kQuickPings);
  two.bert.network().serve("test", std::bind_front(keep_open, &open));
  const auto put_to_sleep = [&] {
    asio::post(two.bert.network().executor(), [&] { wake.get_future().wait(); });
  };
  EXPECT_EQ(anna_fetches(two, two.bert.member(), put_to_sleep).error, "bert does not answer");
  wake.set_value();
  two.run_until([&] { return open == 0; });
}

/// Timers of one thread fire in order, so its connections check for silence before this wakes.
asio::awaitable<void> wake_after_some_pings(std::promise<void> wake) {
  co_await pause_for(4 * kQuickPings.ping_every);
  wake.set_value();
}

TEST(BulkNetwork, ATimeInWhichBothSleptIsNoSilence) {
  std::atomic<int> open = 0;
  std::promise<void> asleep;
  const std::future<void> bert_sleeps = asleep.get_future();
  TwoMembers two(kQuickPings);
  BulkNetwork& bert = two.bert.network();
  bert.serve("test", std::bind_front(keep_open, &open));
  const auto sleep_and_remove = [&] {
    std::promise<void> wake;
    asio::post(bert.executor(), [&asleep, &bert, woken = wake.get_future()] {
      asleep.set_value();
      woken.wait();
      bert.trust({});
    });
    bert_sleeps.wait();
    std::this_thread::sleep_for(kLongerThanSilence);
    two.anna.network().spawn(wake_after_some_pings(std::move(wake)));  // anna wakes to silence
  };
  EXPECT_EQ(anna_fetches(two, two.bert.member(), sleep_and_remove).error,
            "the connection to bert broke off");
}

/// Copies 400 bytes in 50 ms, so a TLS record takes longer than the allowed silence.
asio::awaitable<void> trickle(std::shared_ptr<tcp::socket> from, std::shared_ptr<tcp::socket> to) {
  std::array<char, 400> piece{};
  for (;;) {
    const auto [ec, n] = co_await from->async_read_some(asio::buffer(piece), net::kNoThrow);
    if (ec) { co_return; }
    co_await asio::async_write(*to, asio::buffer(piece.data(), n), net::kNoThrow);
    co_await pause_for(50ms);
  }
}

TEST(BulkNetwork, ASlowLinkIsNoSilence) {
  TwoMembers two(kQuickPings);
  const std::string bytes = numbered_bytes(kDataBytesMax + 100);
  two.bert.network().serve("test", std::bind_front(send_and_end, bytes, Sentence()));
  tcp::acceptor link(two.io, {asio::ip::address_v4::loopback(), 0});
  net::TaskGroup tasks(two.io.get_executor(), net::stop_for_bug);
  link.async_accept([&](const net::error_code& /*ec*/, tcp::socket accepted) {
    const auto client = std::make_shared<tcp::socket>(std::move(accepted));
    const auto server = std::make_shared<tcp::socket>(two.io);
    server->connect({asio::ip::address_v4::loopback(), two.bert.member().endpoint.port});
    tasks.spawn(trickle(client, server));
    tasks.spawn(trickle(server, client));
  });
  Member distant = two.bert.member();
  distant.endpoint.port = link.local_endpoint().port();
  const Fetched fetched = anna_fetches(two, distant);
  EXPECT_EQ(fetched.error, "");
  EXPECT_TRUE(fetched.bytes == bytes);
}

TEST(BulkNetwork, BothSidesMustKnowTheOthersIdentity) {
  TwoMembers two;
  TestNode carl(two.io, "carl", {});
  carl.network().serve("test", std::bind_front(send_and_end, "secret", Sentence()));
  EXPECT_EQ(anna_fetches(two, carl.member()).error, "carl is not a member of the cluster");

  two.anna.trust(carl);
  EXPECT_EQ(anna_fetches(two, carl.member()).error,
            "cannot connect to carl: it does not accept this node's identity");

  carl.trust(two.anna);
  Member moved = two.bert.member();
  moved.endpoint = carl.member().endpoint;
  EXPECT_EQ(anna_fetches(two, moved).error,
            "cannot connect to bert: the peer's identity is not the one it announced");
  EXPECT_EQ(anna_fetches(two, carl.member()).bytes, "secret");
}

TEST(BulkNetwork, ARemovedMemberIsCutOff) {
  std::atomic<int> open = 0;
  TwoMembers two;
  two.bert.network().serve("test", std::bind_front(keep_open, &open));
  const auto remove_bert = [&] { two.anna.network().trust({}); };
  EXPECT_EQ(anna_fetches(two, two.bert.member(), remove_bert).error,
            "bert is not a member of the cluster");
  two.run_until([&] { return open == 0; });
}

TEST(BulkNetwork, AMoveKeepsConnectionsWhoseAddressRemains) {
  TwoMembers two;
  const std::string bytes = numbered_bytes(2 * SendWindow::kBytesMax);
  two.bert.network().serve("test", std::bind_front(send_and_end, bytes, Sentence()));
  const auto move = [&] { two.bert.network().close_stranded(); };
  EXPECT_TRUE(anna_fetches(two, two.bert.member(), move).bytes == bytes);
}

asio::awaitable<void> never_answer(BulkStream stream, boost::json::object /*request*/) {
  co_await stream.ended();
}

TEST(BulkNetwork, AMemberThatLivesButNeverAnswersIsGivenUp) {
  TwoMembers two({.handshake = 1s});
  two.bert.network().serve("test", never_answer);
  EXPECT_EQ(anna_fetches(two, two.bert.member()).error, "bert does not answer");
}

TEST(BulkNetwork, AnUnknownServiceIsRefused) {
  TwoMembers two;
  EXPECT_EQ(anna_fetches(two, two.bert.member()).error,
            "bert runs a version of Murmur that cannot do this; upgrade it");
}

TEST(BulkNetwork, AMemberGetsOnlySoManyConnectionsAndTheStopEndsThem) {
  std::atomic<int> open = 0;
  TwoMembers two({.connections_per_member = 1});
  BulkNetwork& anna = two.anna.network();
  two.bert.network().serve("test", std::bind_front(keep_open, &open));
  asio::co_spawn(anna.executor(), fetch(anna, two.bert.member(), 0s, {}),
                 [](const std::exception_ptr& /*escaped*/, const Fetched& /*fetched*/) {});
  two.run_until([&] { return open == 1; });
  EXPECT_EQ(anna_fetches(two, two.bert.member()).error,
            "bert has too many transfers under way; try again later");
  two.bert.network().stop();
  EXPECT_EQ(open, 0);
}

/// Returns a client that has sent these bytes and then waits. It counts its end in `closed`.
std::shared_ptr<tcp::socket> stalled_client(TwoMembers& two, std::string_view start, int& closed) {
  auto client = std::make_shared<tcp::socket>(two.io);
  client->connect({asio::ip::address_v4::loopback(), two.bert.member().endpoint.port});
  asio::write(*client, asio::buffer(start));
  client->async_wait(tcp::socket::wait_read, [&closed](const net::error_code&) { ++closed; });
  return client;
}

TEST(BulkNetwork, StalledHandshakesMakeRoomForAMember) {
  TwoMembers two({.handshake = 1h, .handshakes = 2});
  two.bert.network().serve("test", std::bind_front(send_and_end, "served", Sentence()));
  int closed = 0;
  std::vector<std::shared_ptr<tcp::socket>> clients(5);
  for (auto& client : clients) { client = stalled_client(two, net::kBulkMagic, closed); }
  two.run_until([&] { return closed == 3; });
  EXPECT_EQ(anna_fetches(two, two.bert.member()).bytes, "served");
}

TEST(BulkNetwork, AStalledHandshakeAndAWrongMagicAreClosed) {
  TwoMembers two({.handshake = 50ms});
  int closed = 0;
  const auto stalled = stalled_client(two, net::kBulkMagic, closed);
  const auto wrong = stalled_client(two, "\xFFMB9", closed);
  two.run_until([&] { return closed == 2; });
}

TEST(Frames, AFrameIsTakenOnlyWhenItIsWhole) {
  std::string bytes;
  append_frame(bytes, FrameType::Credit, credit_payload(0x01020304));
  EXPECT_EQ(bytes, "\3\0\4\1\2\3\4"s);
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    std::string_view start(bytes.data(), size);
    EXPECT_FALSE(take_frame(start));
  }
  std::string_view whole = bytes;
  EXPECT_EQ(read_credit(take_frame(whole).value_or(Frame()).payload), 0x01020304U);
  EXPECT_TRUE(whole.empty());
  EXPECT_FALSE(read_credit("abc"));
}

TEST(BulkMessages, AnyEndWithAPayloadIsAnErrorThatIsSafeToLog) {
  EXPECT_EQ(read_end("", "bert"), "");
  EXPECT_EQ(read_end("not JSON", "bert"), "the connection to bert broke off");
  EXPECT_EQ(read_end(R"({"reason":"a\nb"})", "bert"), "a?b");
  EXPECT_LE(end_payload(Sentence(std::string(100'000, '"'))).size(), kPayloadBytesMax);
  EXPECT_FALSE(parse_object("[]"));
}

TEST(SendWindow, FillsALinkButNotItsQueue) {
  for (const double bytes_per_s : {2e6, 12e6, 100e6}) {
    constexpr double kEmptyS = 0.01;
    SendWindow window;
    window.observe(from_seconds(kEmptyS), false);
    double round_trip_s = 0;
    for (int round = 0; round < 20; ++round) {
      round_trip_s = std::max(kEmptyS, static_cast<double>(window.room()) / bytes_per_s);
      window.observe(from_seconds(round_trip_s), true);
    }
    EXPECT_GT(round_trip_s, kEmptyS) << bytes_per_s;
    EXPECT_LT(round_trip_s, 0.051) << bytes_per_s;
  }
}

TEST(SendWindow, RecoversAfterThePathHasBecomeLonger) {
  SendWindow window;
  window.observe(from_seconds(0.01), false);
  for (int round = 0; round < 400; ++round) { window.observe(from_seconds(0.1), true); }
  EXPECT_EQ(window.room(), SendWindow::kBytesMax);
}

TEST(SendWindow, RefusesACreditForBytesThatWereNotSent) {
  SendWindow window;
  window.sent(10);
  EXPECT_FALSE(window.confirm(11));
  EXPECT_TRUE(window.confirm(10));
}

}  // namespace
}  // namespace murmur::lending
